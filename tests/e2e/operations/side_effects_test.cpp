// What a failover or a move must not leave unnoticed.
#include <vector>

#include "catch.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/replication.hpp"
#include "sandbox/topology.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

TEST_CASE("a failover reports a sole replica that has no free connection") {
  e2e::SupervisedCluster shop({.servers = 2});
  std::vector<sandbox::SqlConnection> clients;
  for (int i = 0; i < 12; ++i) clients.push_back(shop[1].connect(sandbox::root_account()));
  // A row lock holds the recovery up until it has its session.
  clients.front().execute("START TRANSACTION");
  clients.front().execute("INSERT INTO app.written VALUES (1)");
  shop[0].execute("INSERT INTO app.written VALUES (1)");
  const auto end = shop[0].query("SELECT @@gtid_binlog_pos").scalar();
  const auto shows = [&](const char* column, const std::string& value) {
    return support::wait_until([&] { return sandbox::replication_status(shop[1]).text(column) == value; }, 20s);
  };
  REQUIRE(shows("Gtid_IO_Pos", end));
  shop[0].kill();
  REQUIRE(shows("Slave_IO_Running", "No"));
  shop[1].execute("SET GLOBAL max_connections = 10");
  clients.front().execute("ROLLBACK");
  REQUIRE(shop.publishes(1));
  CHECK(support::wait_until([&] { return e2e::contains(shop.server().log(), "without a free connection"); }, 20s));
}

TEST_CASE("the other channel of a semi-sync replica runs again after its first one was stopped") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  const bool is_mysql = flavour == sandbox::Flavour::mysql;
  e2e::SupervisedCluster shop({.flavour = flavour, .semi_sync = sandbox::SemiSync::on});
  auto layout = sandbox::star(1);
  layout.flavour = flavour;
  layout.settings = {is_mysql ? "server-id=5\nplugin-load-add=semisync_source.so" : "gtid-domain-id=5"};
  sandbox::Topology outside(layout);
  sandbox::start_replication(shop[2], outside.master(), {.channel = "outside"});
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(shop[2]); }, 20s));

  CHECK_THAT(shop.server().client({"-c", "stop-replica", "-i", shop[2].endpoint()}).errors,
             Contains("share one semi-sync state"));
  outside.master().execute("CREATE DATABASE from_outside");
  const auto has_stopped = [&] {
    return is_mysql ? shop[2].query("SHOW REPLICA STATUS FOR CHANNEL 'outside'").text("Replica_IO_Running") == "No"
                    : shop[2].query("SHOW SLAVE 'outside' STATUS").text("Slave_IO_Running") == "No";
  };
  REQUIRE(support::wait_until(has_stopped, 20s));
  CHECK_THAT(shop.order("start-replica", {2}), Catch::StartsWith(R"({"Code":"OK")"));
  CHECK(support::wait_until([&] { return !shop[2].query("SHOW DATABASES LIKE 'from_outside'").empty(); }, 20s));
}

}  // namespace
