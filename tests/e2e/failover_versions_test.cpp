// A failover and a rejoin on each version of MySQL and MariaDB that the other tests do not use.
#include <algorithm>
#include <chrono>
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

// A master and its replicas with semi-sync, one server for each version.
sandbox::Layout layout_of(sandbox::Flavour flavour, const Versions& versions) {
  auto layout = sandbox::star(versions.size());
  layout.flavour = flavour;
  layout.semi_sync = sandbox::SemiSync::on;
  // A killed server has all that it committed only if it flushes each commit.
  layout.settings = {"innodb-flush-log-at-trx-commit=1", "sync-binlog=1"};
  // Each server has both roles, so the first transaction that a replica applies waits this long.
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  layout.settings.emplace_back(is_mysql ? "rpl-semi-sync-source-timeout=500" : "rpl-semi-sync-master-timeout=500");
  for (std::size_t i = 0; i < versions.size(); ++i) {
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

// The first replica that accepts the row; nullptr if none does in time.
sandbox::Server* wait_for_new_master(sandbox::Topology& servers, int id) {
  auto found = servers.servers().end();
  const bool is_found = support::wait_until(
      [&] {
        found = std::find_if(servers.servers().begin() + 1, servers.servers().end(),
                             [id](const sandbox::Server& replica) { return inserts(replica, id); });
        return found != servers.servers().end();
      },
      30s);
  return is_found ? &*found : nullptr;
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
  auto* const new_master = wait_for_new_master(servers, 2);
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
}

}  // namespace

TEST_CASE("a killed master of MySQL 5.7, 8.0 or 8.4 is replaced, and rejoins when it returns") {
  const std::string version = GENERATE("5.7.20", "8.0.33", "8.4.2");
  expect_failover_and_rejoin(sandbox::Flavour::mysql, Versions(3, version));
}

TEST_CASE("a killed master of MariaDB 10.5 or 11.8 is replaced, and rejoins when it returns") {
  const std::string version = GENERATE("10.5", "11.8");
  expect_failover_and_rejoin(sandbox::Flavour::mariadb, Versions(3, version));
}

// Only the older replica can be followed by all others.
TEST_CASE("in the middle of an upgrade, every server follows the new master", "[.][mixed-versions]") {
  const auto versions = GENERATE(Versions{"5.7.20", "8.0.33", "5.7.20"}, Versions{"8.0.33", "8.4.2", "8.0.33"},
                                 Versions{"8.4.2", "9", "8.4.2"});
  expect_failover_and_rejoin(sandbox::Flavour::mysql, versions);
}
