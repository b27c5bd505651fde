// The replication account on MariaDB, which does not show its password.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/replication.hpp"

TEST_CASE("without a replication account the old master is left stopped, and the printed remedy starts it") {
  e2e::SupervisedCluster shop({.servers = 2}, {{"ReplicationCredentialsQuery", e2e::quoted("")}});
  auto& node = shop.server();
  const auto old_master = shop[0].endpoint();
  const auto refused = node.client({"-c", "graceful-master-takeover-auto", "-i", old_master});
  CHECK(refused.exit_status == 1);
  CHECK_THAT(refused.errors, Catch::Contains("ReplicationUser") && Catch::Contains("--force"));

  const auto done = node.client({"-c", "graceful-master-takeover", "-i", old_master, "--strict"});
  INFO(done.errors);
  REQUIRE(done.exit_status == 0);
  CHECK_THAT(done.errors, Catch::Contains("change-master-credentials"));
  CHECK(shop.is_writable(1));

  REQUIRE(node.stop() == 0);
  node.configure({{"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                  {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)}});
  node.start();
  REQUIRE(node.discover(shop[1], 2));
  for (const auto* command : {"change-master-credentials", "start-replica"}) {
    CHECK_NOTHROW(node.answer({"-c", command, "-i", old_master}));
  }
  shop[1].execute("CREATE DATABASE afterwards");
  CHECK(support::wait_until([&] { return sandbox::caught_up(shop[0], shop[1]); }, std::chrono::seconds(20)));
}

namespace {

e2e::Settings with_replication_user(const std::string& user, const std::string& query = "") {
  return {{"ReplicationCredentialsQuery", e2e::quoted(query)},
          {"ReplicationUser", e2e::quoted(user)},
          {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)}};
}

std::string source_user(sandbox::Server& replica) {
  return sandbox::replication_status(replica).text("Master_User");
}

}  // namespace

TEST_CASE("a ReplicationCredentialsQuery that hangs does not prevent a failover") {
  e2e::SupervisedCluster shop({}, {{"ReplicationCredentialsQuery", e2e::quoted("SELECT 'repl', SLEEP(600)")}});
  shop[0].kill();
  const bool is_replaced =
      support::wait_until([&] { return shop.is_writable(1) || shop.is_writable(2); }, std::chrono::seconds(40));
  INFO(shop.server().log());
  CHECK(is_replaced);
  CHECK_THAT(shop.server().log(), !Catch::Contains("is not replaced"));
}

TEST_CASE("a failover passes over a replica that refuses the replication account") {
  const auto account = sandbox::replication_account().name;
  e2e::SupervisedCluster shop({}, with_replication_user(account));
  REQUIRE_THAT(shop.order("register-candidate", {1}, "/prefer"), Catch::StartsWith(R"({"Code":"OK")"));
  shop[1].execute("SET STATEMENT sql_log_bin = 0 FOR ALTER USER " + account + " IDENTIFIED BY 'changed'");
  shop[0].kill();
  REQUIRE(shop.publishes(2));
  CHECK(support::wait_until([&] { return sandbox::replication_runs(shop[1]); }, std::chrono::seconds(20)));
}

TEST_CASE("ReplicationUser stands in for a failing query, and for an account that a rebuild destroys") {
  const auto account = sandbox::replication_account();
  auto settings = with_replication_user("other", "SELECT user, password FROM missing.account");
  settings.emplace("RebuildProcesses", R"(["true"])");
  e2e::SupervisedCluster shop({}, settings);
  shop[0].execute("CREATE USER other IDENTIFIED BY '" + account.password + "'");
  shop[0].execute("GRANT REPLICATION SLAVE ON *.* TO other");
  for (const std::size_t each : {1U, 2U}) {
    REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop[each], shop[0]); }, std::chrono::seconds(20)));
  }
  auto& node = shop.server();
  CHECK_THAT(shop.order("graceful-master-takeover-auto", {0, 1}, "?dry-run=true"),
             Catch::Contains("ReplicationCredentialsQuery fails with error") && Catch::Contains("'other'"));

  REQUIRE(node.stop() == 0);
  node.configure({{"ReplicationCredentialsQuery", e2e::quoted("")}});
  node.start();
  REQUIRE(node.discover(shop[0], 3));
  CHECK_THAT(shop.order("rebuild", {2}, "?dry-run=true"), Catch::StartsWith(R"({"Code":"OK")"));

  // A master that has the account of its cluster keeps it.
  shop[0].execute("CHANGE MASTER TO MASTER_HOST = '" + shop[1].host() +
                  "', MASTER_PORT = " + std::to_string(shop[1].port()) + ", MASTER_USER = '" + account.name +
                  "', MASTER_PASSWORD = '" + account.password + "'");
  REQUIRE_THAT(shop.order("graceful-master-takeover-auto", {0, 1}), Catch::StartsWith(R"({"Code":"OK")"));
  CHECK(source_user(shop[0]) == account.name);
}
