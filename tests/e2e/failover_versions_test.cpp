// A killed master, its return and a silent master, on each supported series of MySQL and MariaDB.
#include <algorithm>
#include <chrono>
#include <csignal>
#include <string>
#include <vector>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Versions = std::vector<std::string>;

constexpr auto installed_mariadb = "";

// A master and its replicas with semi-sync, one server for each version.
sandbox::Layout layout_of(sandbox::Flavour flavour, const Versions& versions) {
  auto layout = sandbox::star(versions.size());
  layout.flavour = flavour;
  layout.timers = sandbox::server_default_timers;
  layout.semi_sync = sandbox::SemiSync::on;
  // A killed server has all that it committed only if it flushes each commit.
  layout.settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"};
  // Each server has both roles, so the first transaction that a replica applies waits this long.
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  layout.settings.emplace_back(is_mysql ? "rpl-semi-sync-source-timeout=500" : "rpl-semi-sync-master-timeout=500");
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (versions[i] == installed_mariadb) continue;
    layout.nodes[i].programs =
        sandbox::found_or_skip(is_mysql ? sandbox::find_mysql(versions[i]) : sandbox::find_mariadb(versions[i]));
  }
  return layout;
}

e2e::Settings recovering() {
  const auto account = sandbox::recovery_account();
  const auto replication = sandbox::replication_account();
  return {{"MySQLTopologyUser", e2e::quoted(account.name)},
          {"MySQLTopologyPassword", e2e::quoted(account.password)},
          {"RecoverMasterClusterFilters", R"(["*"])"},
          {"AutoRejoinDeposedMaster", "true"},
          {"ReplicationCredentialsQuery",
           e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")}};
}

bool inserts(const sandbox::Server& server, int id) {
  try {
    server.connect(sandbox::application_account()).execute("INSERT INTO app.t VALUES (" + std::to_string(id) + ")");
    return true;
  } catch (const sandbox::SqlError&) {
    return false;
  }
}

// False while a failover or a fence ends the server's sessions.
bool follows(sandbox::Server& replica, sandbox::Server& master) {
  try {
    return sandbox::replication_runs(replica) && sandbox::caught_up(replica, master);
  } catch (const sandbox::SqlError&) {
    return false;
  }
}

// The first other server that accepts the row; nullptr if none does in time.
sandbox::Server* wait_for_successor(sandbox::Topology& servers, const sandbox::Server& lost, int id,
                                    std::chrono::seconds limit = 25s) {
  const auto accepts = [&](const sandbox::Server& each) { return &each != &lost && inserts(each, id); };
  auto found = servers.servers().end();
  const bool is_found = support::wait_until(
      [&] { return (found = std::ranges::find_if(servers.servers(), accepts)) != servers.servers().end(); }, limit,
      50ms);
  return is_found ? &*found : nullptr;
}

// Within less than the minute after which the replicas would notice.
void expect_silent_master_replaced(sandbox::Topology& servers, sandbox::Server& master, e2e::RunningServer& node) {
  const auto is_protected = [&] {
    return node.client({"ack-all-recoveries", "-r", "seen"}).exit_status == 0 &&
           e2e::contains(node.client({"which-replicas", master.endpoint()}).output, servers[0].endpoint());
  };
  REQUIRE(support::wait_until(is_protected, 30s, 100ms));
  master.freeze();
  auto* const successor = wait_for_successor(servers, master, 4);
  INFO(node.log());
  REQUIRE(successor != nullptr);
  CHECK(successor->query("SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t").scalar() == "1,2,4");
  CHECK(successor->query("SELECT @@slave_net_timeout").scalar() == "60");
}

void expect_failover_and_rejoin(sandbox::Flavour flavour, const Versions& versions) {
  CAPTURE(versions);
  sandbox::Topology servers(layout_of(flavour, versions));
  auto& old_master = servers.master();
  for (std::size_t i = 0; i < versions.size(); ++i) {
    REQUIRE(servers[i].query("SELECT @@version").scalar().starts_with(versions[i]));
  }
  old_master.execute("CREATE DATABASE app");
  old_master.execute("CREATE TABLE app.t (id INT PRIMARY KEY)");
  REQUIRE(inserts(old_master, 1));
  REQUIRE(servers.wait_caught_up(old_master, 20s));
  e2e::RunningServer server(recovering());
  server.start();
  REQUIRE(server.discover(old_master, versions.size()));

  old_master.kill();
  auto* const new_master = wait_for_successor(servers, old_master, 2);
  INFO(server.log());
  REQUIRE(new_master != nullptr);

  old_master.start();
  for (auto& replica : servers.servers()) {
    if (&replica == new_master) continue;
    const bool is_following = support::wait_until([&] { return follows(replica, *new_master); }, 30s);
    INFO(replica.name() << "\n" << server.log());
    REQUIRE(is_following);
    CHECK(replica.query("SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t").scalar() == "1,2");
    CHECK_FALSE(inserts(replica, 3));
  }
  expect_silent_master_replaced(servers, *new_master, server);
}

}  // namespace

TEST_CASE("a killed and a silent master of each MySQL series are replaced") {
  const std::string version = GENERATE("5.7.20", "8.0.33", "8.4.2", "9");
  expect_failover_and_rejoin(sandbox::Flavour::mysql, Versions(3, version));
}

TEST_CASE("a killed and a silent master of each MariaDB series are replaced") {
  const std::string version = GENERATE(as<std::string>(), "10.5", installed_mariadb, "11.8");
  expect_failover_and_rejoin(sandbox::Flavour::mariadb, Versions(3, version));
}

TEST_CASE("a failover outlasts a connection attempt that MariaDB 11.8 cannot interrupt", "[.][reconnecting]") {
  const bool is_requested = GENERATE(false, true);
  CAPTURE(is_requested);
  sandbox::Topology servers(layout_of(sandbox::Flavour::mariadb, Versions(3, "11.8")));
  servers[0].execute("CREATE DATABASE app");
  servers[0].execute("CREATE TABLE app.t (id INT PRIMARY KEY)");
  REQUIRE(servers.wait_caught_up(servers[0], 20s));
  e2e::RunningServer node(recovering());
  if (is_requested) node.configure({{"RecoverMasterClusterFilters", "[]"}});
  node.start();
  REQUIRE(node.discover(servers[0], 3));
  node.freeze();
  for (const std::size_t each : {1U, 2U}) servers[each].execute("STOP SLAVE IO_THREAD");
  servers[0].freeze();
  for (const std::size_t each : {1U, 2U}) servers[each].execute("START SLAVE IO_THREAD");
  node.signal(SIGCONT);
  if (is_requested) static_cast<void>(node.client({"force-master-failover", servers[0].endpoint(), "--force"}));
  auto* const successor = wait_for_successor(servers, servers[0], 1, 80s);
  INFO(node.log());
  REQUIRE(successor != nullptr);
  auto& sibling = servers[successor == &servers[1] ? 2 : 1];
  CHECK(support::wait_until([&] { return follows(sibling, *successor); }, 30s));
  CHECK(sibling.query("SELECT @@slave_net_timeout").scalar() == "60");
}

// Only the older replica can be followed by all others.
TEST_CASE("in the middle of an upgrade, every server follows the new master", "[.][mixed-versions]") {
  const auto versions = GENERATE(Versions{"5.7.20", "8.0.33", "5.7.20"}, Versions{"8.0.33", "8.4.2", "8.0.33"},
                                 Versions{"8.4.2", "9", "8.4.2"});
  expect_failover_and_rejoin(sandbox::Flavour::mysql, versions);
}
