// Follows the remedies that the programs print, and the commands of the runbook, word for word.
#include <fstream>
#include <iterator>
#include <sstream>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "reports.hpp"
#include "sandbox/consul.hpp"
#include "sandbox/topology.hpp"

namespace {

using Catch::Matchers::Contains;
using health::eventually;
using health::serves;

// What follows `before` in the text, up to the first of `ends`.
std::string text_after(const std::string& text, const std::string& before, const char* ends) {
  REQUIRE_THAT(text, Contains(before));
  const auto begin = text.find(before) + before.size();
  return text.substr(begin, text.find_first_of(ends, begin) - begin);
}

e2e::Settings with_account(e2e::Settings settings = {}) {
  const auto account = sandbox::replication_account();
  settings.emplace("ReplicationCredentialsQuery",
                   e2e::quoted("SELECT '" + account.name + "', '" + account.password + "'"));
  return settings;
}

e2e::Settings protected_shop(e2e::Settings settings = {}) {
  settings.emplace("ClusterNameToAlias", R"({".*": "shop"})");
  settings.emplace("RecoverMasterClusterFilters", R"(["alias=shop"])");
  return with_account(std::move(settings));
}

struct AdvisedCluster {
  explicit AdvisedCluster(const e2e::Settings& settings, const sandbox::Layout& layout = e2e::mariadb_star(3))
      : servers(layout), server(settings) {
    server.configure({{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                      {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                      {"AuditToBackendDB", "true"}});
    servers[0].execute("CREATE DATABASE advice");
    servers[0].execute("CREATE TABLE advice.t (id INT PRIMARY KEY)");
    server.start();
    REQUIRE(server.discover(servers[0], layout.nodes.size()));
    placeholders = {{"NAME", "shop"},
                    {"db1:3306", servers[0].endpoint()},
                    {"OLD", servers[0].endpoint()},
                    {"HOST", servers[1].endpoint()}};
  }

  [[nodiscard]] e2e::ProgramRun attempt(const std::string& command) const {
    if (command == "doctor") return health::doctor(server);
    std::vector<std::string> arguments;
    std::istringstream words(command);
    for (std::string word; words >> word;)
      arguments.push_back(placeholders.contains(word) ? placeholders.at(word) : word);
    return server.client(arguments);
  }
  void run(const std::string& command) const {
    const auto result = attempt(command);
    CAPTURE(command, result.output, result.errors);
    REQUIRE(result.exit_status == 0);
  }
  // Waits for the text, and returns the output from there on.
  std::string await(const std::string& command, const std::string& text) {
    std::string output;
    eventually([&] {
      output = attempt(command).output;
      return e2e::contains(output, text);
    });
    return text + text_after(output, text, "");
  }
  void await_no(const std::string& text) const {
    CAPTURE(text);
    REQUIRE(eventually([&] {
      const auto output = attempt("failover-readiness").output;
      return !output.empty() && !e2e::contains(output, text);
    }));
  }
  void follow(const std::string& advice) const { run(text_after(advice, "orchestrator-client ", ",;\n")); }
  void restart(const e2e::Settings& settings) {
    REQUIRE(server.stop() == 0);
    server.configure(settings);
    server.start();
  }
  [[nodiscard]] bool takes_writes(std::size_t index) {
    return servers[index].query("SELECT @@read_only + 0").scalar() == "0";
  }

  sandbox::Topology servers;
  e2e::RunningServer server;
  std::map<std::string, std::string> placeholders;
};

// The command, which this section of the runbook must have.
std::string from_runbook(const std::string& section, std::string command) {
  std::ifstream file(OUTAGE_RUNBOOK);
  const auto rest = text_after({std::istreambuf_iterator<char>(file), {}}, "\n## " + section + "\n", "");
  REQUIRE_THAT(rest.substr(0, rest.find("\n## ")), Contains(command));
  return command;
}

}  // namespace

TEST_CASE("a read-only master is critical everywhere, and the remedy ends the outage") {
  AdvisedCluster shop(protected_shop(), e2e::mariadb_star(2));
  shop.servers[0].execute("SET GLOBAL read_only = 1");
  REQUIRE(serves(shop.server, R"(orchestrator_cluster_problems{aspect="writes",cluster="shop",level="critical"} 1)"));
  CHECK(serves(shop.server, R"(orchestrator_cluster_health{cluster="shop"} 3)"));
  CHECK(shop.attempt("doctor").exit_status == 1);
  CHECK(shop.attempt("failover-readiness").exit_status == 1);
  for (const auto* command : {"failover-readiness", "doctor", "explain -alias shop"}) {
    shop.servers[0].execute("SET GLOBAL read_only = 1");
    shop.await(command, "ealth: critical; takes writes: no");
    shop.follow(shop.await(command, "its master is read-only"));
    CHECK(shop.takes_writes(0));
    shop.await(command, "ealth: notice; takes writes: yes");
  }
}

TEST_CASE("the suggested filter and account survive a change of master") {
  AdvisedCluster shop({}, e2e::mariadb_star(2));
  const auto advice = shop.await("failover-readiness", "RecoverMasterClusterFilters does not name");
  shop.follow(advice);
  CHECK(text_after(advice, "add \"", "\"") == "alias=NAME");
  shop.await("failover-readiness", "can switch over: no");
  CHECK(shop.attempt("graceful-master-takeover-auto -alias shop").exit_status != 0);
  CHECK_THAT(shop.await("doctor", "no replication account"), Contains("ReplicationCredentialsQuery"));
  shop.restart(with_account({{"RecoverMasterClusterFilters", R"(["alias=shop"])"}}));
  shop.await("failover-readiness", "can switch over: yes");
  shop.run("graceful-master-takeover-auto -alias shop");
  shop.await("failover-readiness", "shop (" + shop.servers[1].endpoint() + "): ready");
  shop.servers[1].kill();
  CHECK(eventually([&] { return shop.takes_writes(0); }));
}

TEST_CASE("lost protection alerts until it is acknowledged or restored, across restarts", "[.][remedies]") {
  const std::string alert = R"(orchestrator_cluster_problems{aspect="protection",cluster="shop",level="critical"} 1)";
  AdvisedCluster shop(protected_shop(), e2e::mariadb_star(2));
  REQUIRE(serves(shop.server, R"(orchestrator_failover_readiness{state="ready"} 1)"));
  shop.restart({{"RecoverMasterClusterFilters", R"(["alias=other"])"}});
  REQUIRE(health::logs(shop.server, "cluster shop: automatic failover is lost: RecoverMasterClusterFilters"));
  shop.restart({});
  CHECK(serves(shop.server, alert));
  CHECK(shop.attempt("doctor").exit_status == 1);
  CHECK(shop.server.get("ack-lost-protection/shop?comment=x&dry-run=true").status != 200);
  shop.follow(shop.await("doctor", "to accept the loss"));
  CHECK(serves(shop.server, R"(orchestrator_failover_readiness{state="not-ready"} 0)"));
  shop.restart({});
  shop.await("failover-readiness", "health: notice; takes writes: yes; can fail over: no");
  shop.restart(protected_shop());
  REQUIRE(health::logs(shop.server, "cluster shop: automatic failover is restored"));
  for (const auto* type : {"protection-lost", "ack-lost-protection", "protection-restored"}) {
    CHECK(e2e::occurrences(shop.server.get("audit").body, e2e::quoted(type)) == 1);
  }
  shop.servers[1].kill();
  shop.run("forget -i HOST");
  CHECK(serves(shop.server, alert));
  shop.servers[0].kill();
  CHECK(serves(shop.server, R"(orchestrator_cluster_problems{aspect="writes",cluster="shop",level="critical"} 1)"));
}

TEST_CASE("the commands and statements that readiness prints remove their points", "[.][remedies]") {
  auto layout = e2e::mariadb_star(3);
  layout.semi_sync = sandbox::SemiSync::on;
  layout.nodes[0].settings = {"log-slave-updates=OFF"};
  AdvisedCluster shop(protected_shop({{"DetectPromotionRuleQuery", R"("SELECT rule FROM missing.t")"}}), layout);
  shop.await("failover-readiness", "DetectPromotionRuleQuery fails");
  const std::map<std::string, std::string> commands{{"disable-global-recoveries", "recoveries are disabled"},
                                                    {"begin-downtime -i OLD -r test", "is downtimed by"},
                                                    {"begin-maintenance -i OLD -r test", "is in maintenance by"},
                                                    {"stop-replica -i HOST", "does not receive"},
                                                    {"disable-gtid -i HOST", "does not replicate by GTID"},
                                                    {"set-writeable -i HOST --force", "read_only is off"}};
  for (const auto& [cause, problem] : commands) {
    shop.run(cause);
    shop.follow(shop.await("failover-readiness", problem));
    shop.await_no(problem);
  }
  const std::map<std::string, std::string> variables{{"sync_binlog", "0"},
                                                     {"innodb_flush_log_at_trx_commit", "2"},
                                                     {"rpl_semi_sync_master_timeout", "100"},
                                                     {"rpl_semi_sync_master_wait_no_slave", "OFF"},
                                                     {"rpl_semi_sync_master_wait_point", "AFTER_COMMIT"}};
  for (const auto& variable : variables) {
    shop.servers[0].execute("SET GLOBAL " + variable.first + " = " + variable.second);
    const auto problem = shop.servers[0].endpoint() + ": " + variable.first + " is ";
    shop.servers[0].execute(text_after(shop.await("failover-readiness", problem), " -> ", ",\n"));
    shop.await_no(problem);
  }
  shop.servers[2].kill();
  shop.await("failover-readiness", "downtime it to leave it below");
  CHECK(shop.attempt("graceful-master-takeover-auto -alias shop --dry-run").exit_status != 0);
  shop.run("begin-downtime " + shop.servers[2].endpoint() + " -r dead");
  shop.await("failover-readiness", "can switch over: yes");
  shop.follow(shop.await("failover-readiness", "log_slave_updates is off"));
  CHECK(shop.takes_writes(1));
  CHECK_FALSE(shop.takes_writes(0));
}

TEST_CASE("the remedies for stores end their errors", "[.][remedies]") {
  sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  AdvisedCluster shop(protected_shop({{"ConsulAddress", e2e::quoted(consul.address())}}));
  shop.await("kv-status", ", in step");
  shop.await("failover-readiness", "endpoints correct: yes");
  // Another writer names a living master, which orchestrator does not replace by itself.
  sandbox::Topology other(e2e::mariadb_star(1));
  const auto address = consul.address();
  const auto port = static_cast<std::uint16_t>(std::stoi(address.substr(address.rfind(':') + 1)));
  sandbox::HttpRequest put{.host = "127.0.0.1", .port = port, .target = "/v1/kv/mysql/master/shop"};
  put.method = "PUT";
  put.body = other[0].endpoint();
  REQUIRE(shop.server.stop() == 0);
  REQUIRE(sandbox::http_request(put).status == 200);
  shop.server.start();
  shop.await("failover-readiness", "endpoints correct: no");
  shop.follow(text_after(shop.await("doctor", "is out of sync"), "\n", "\n"));
  shop.run("kv-status");
  shop.restart({{"ConsulAddress", R"("")"}});
  shop.await("failover-readiness", "endpoints correct: unknown");
  shop.run(text_after(shop.await("kv-status", "is not configured"), "or run ", "\n"));
  shop.await("failover-readiness", "health: notice");
}

TEST_CASE("the runbook leads from a broken replica and a dead master back to a ready cluster", "[.][remedies]") {
  sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  AdvisedCluster shop(
      protected_shop({{"ConsulAddress", e2e::quoted(consul.address())}, {"PreFailoverProcesses", R"(["false"])"}}));
  REQUIRE(shop.servers.wait_caught_up(shop.servers[0], std::chrono::seconds(20)));
  shop.servers[1].execute("SET STATEMENT sql_log_bin = 0 FOR INSERT advice.t VALUES (1)");
  shop.servers[0].execute("INSERT advice.t VALUES (1)");
  shop.await("explain -alias shop", "SQL error 1062");
  shop.servers[1].execute("SET sql_log_bin = 0");
  shop.servers[1].execute(text_after(shop.attempt("skip-query -i HOST").errors, "needed: ", ";"));
  shop.run(from_runbook("Replication is broken", "skip-query HOST"));
  shop.run(from_runbook("Replication is broken", "start-replica HOST"));
  shop.servers[0].execute("INSERT advice.t VALUES (2)");
  shop.servers[0].execute("SET GLOBAL read_only = 1");
  shop.await("explain -alias shop", "its master is read-only");
  shop.run(from_runbook("The master takes no writes", "set-writeable db1:3306"));
  shop.await("explain -alias shop", "Health: notice");
  REQUIRE(shop.servers.wait_caught_up(shop.servers[0], std::chrono::seconds(20)));

  shop.run("disable-global-recoveries");
  shop.servers[0].kill();
  shop.await("explain -alias shop", "To recover by hand");
  shop.run(from_runbook("No recovery started", "recover db1:3306 --dry-run"));
  CHECK(shop.attempt(from_runbook("No recovery started", "recover db1:3306")).exit_status != 0);
  const auto failed = shop.await(from_runbook("The recovery failed", "audit-recovery shop"), "not recovered");
  shop.await("audit-recovery-steps" + text_after(failed, "audit-recovery-steps", "\n"), "PreFailoverProcesses");
  shop.run(from_runbook("The recovery failed", "recover-lite") + " -i OLD");
  const auto successor = shop.servers[shop.takes_writes(1) ? 1 : 2].endpoint();
  shop.await(from_runbook("Clients use the old master", "kv-status shop"), "shop: " + successor);
  shop.run(from_runbook("Clients use the old master", "which-lost-in-recovery shop"));

  shop.servers[0].start();
  shop.await("failover-readiness -alias shop", "may write to two masters");
  shop.run(from_runbook("Two masters", "set-read-only OLD"));
  CHECK_FALSE(shop.takes_writes(0));
  shop.await(from_runbook("Two masters", "which-cluster-master shop"), successor);
  shop.run(from_runbook("Two masters", "rejoin OLD --dry-run"));

  shop.run(from_runbook("Afterwards", "rejoin OLD"));
  shop.run(from_runbook("Afterwards", "ack-cluster-recoveries shop -r \"REASON\""));
  shop.follow(shop.await(from_runbook("Afterwards", "status shop"), "recoveries are disabled"));
  shop.await("failover-readiness -alias shop", "health: notice");
}
