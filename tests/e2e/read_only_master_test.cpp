// RecoverNonWriteableMaster with the whole server: a master that nobody can write to takes writes again.
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::occurrences;
using e2e::quoted;

e2e::Settings opening(e2e::Settings more = {}) {
  more.merge(e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                           {"MySQLTopologyUser", quoted(sandbox::recovery_account().name)},
                           {"MySQLTopologyPassword", quoted(sandbox::recovery_account().password)},
                           {"RecoverNonWriteableMaster", "true"}});
  return more;
}

bool takes_writes(sandbox::Server& server) {
  return server.query("SELECT @@global.read_only").scalar() == "0";
}

}  // namespace

TEST_CASE("A master that restarts with read_only in its option file takes writes again, and is not replaced") {
  auto layout = e2e::mariadb_star(3);
  layout.settings = {"read-only=ON"};
  sandbox::Topology servers(layout);
  servers.master().execute("SET GLOBAL read_only = 0");
  e2e::RunningServer server(opening());
  server.start();
  REQUIRE(server.discover(servers.master(), 3));
  servers.master().kill();
  servers.master().start();
  CHECK(support::wait_until([&] { return takes_writes(servers.master()); }, 15s));
  INFO(server.log());
  REQUIRE(support::wait_until(
      [&] { return contains(server.log(), servers.master().endpoint() + " takes writes again"); }, 10s));
  const auto recoveries = server.get("audit-recovery").body;
  CHECK(occurrences(recoveries, R"("UID":)") == 1);
  CHECK(contains(recoveries, R"("Type":"NonWriteableMasterRecovery")"));
  CHECK_FALSE(takes_writes(servers[1]));
  CHECK_FALSE(takes_writes(servers[2]));
}

TEST_CASE("A downtimed master stays read-only until an operator has it opened, and can still fail over") {
  sandbox::Topology servers(e2e::mariadb_star(3));
  e2e::RunningServer server(opening({{"RecoverMasterClusterFilters", R"(["*"])"}}));
  server.start();
  REQUIRE(server.discover(servers.master(), 3));
  const auto master = servers.master().endpoint();
  static_cast<void>(server.answer(
      {"-c", "begin-downtime", "-i", master, "-o", "ann", "-r", "moving the master by hand", "-u", "1h"}));
  servers.master().execute("SET GLOBAL read_only = 1");
  const auto is_found = [&] { return contains(server.answer({"-c", "replication-analysis"}), "NoWriteableMaster"); };
  REQUIRE(support::wait_until(is_found, 15s));
  CHECK_FALSE(takes_writes(servers.master()));
  CHECK(contains(server.answer({"-c", "recover", "-i", master}), master));
  CHECK(takes_writes(servers.master()));
  static_cast<void>(server.answer({"-c", "end-downtime", "-i", master}));

  servers.master().kill();
  INFO(server.log());
  CHECK(support::wait_until([&] { return takes_writes(servers[1]) || takes_writes(servers[2]); }, 15s));
}

TEST_CASE("A master stays read-only if a replica was promoted by hand while no node ran, until an operator chooses") {
  auto layout = e2e::mariadb_star(3);
  layout.settings = {"read-only=ON", "sync-binlog=1", "innodb-flush-log-at-trx-commit=1"};
  layout.semi_sync = sandbox::SemiSync::on;
  sandbox::Topology servers(layout);
  servers.master().execute("SET GLOBAL read_only = 0");
  servers.master().execute("CREATE DATABASE shop");
  e2e::RunningServer server(opening(
      {{"RecoverMasterClusterFilters", R"(["*"])"}, {"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}}));
  server.start();
  REQUIRE(server.discover(servers.master(), 3));
  REQUIRE(support::wait_until([&] { return contains(server.client({"status"}).output, "semi-sync  yes"); }, 30s));

  server.kill();
  servers[0].kill();
  servers[1].execute("STOP REPLICA");
  servers[1].execute("RESET REPLICA ALL");
  servers[1].execute("SET GLOBAL rpl_semi_sync_master_enabled = OFF, GLOBAL read_only = OFF");
  servers[1].execute("CREATE TABLE shop.newer (id INT PRIMARY KEY)");
  servers[1].kill();
  servers[0].start();
  servers[1].start();
  server.start();
  const auto problem = servers[1].endpoint() + " may have replaced " + servers[0].endpoint();
  const bool has_decided =
      support::wait_until([&] { return contains(server.log(), problem) || takes_writes(servers[0]); }, 30s);
  INFO(server.log());
  REQUIRE(has_decided);
  REQUIRE_FALSE(takes_writes(servers[0]));
  CHECK_THAT(server.client({"set-writeable", servers[0].endpoint()}).errors, Catch::Contains(problem));
  CHECK_FALSE(takes_writes(servers[0]));

  const auto chosen = server.client({"set-writeable", servers[1].endpoint(), "--accept-data-loss"});
  INFO(chosen.errors);
  CHECK(takes_writes(servers[1]));
  CHECK_FALSE(takes_writes(servers[0]));
}
