// Two co-masters with semi-sync and no further replica, of which one is lost.
#include "catch.hpp"
#include "operations/supervised_cluster.hpp"
#include "sandbox/replication.hpp"
#include "sandbox/topology.hpp"

namespace {

using namespace std::chrono_literals;
using sandbox::Flavour;

void lose_passive_partner(Flavour flavour) {
  const std::string role = flavour == Flavour::mysql ? "rpl_semi_sync_source" : "rpl_semi_sync_master";
  e2e::SupervisedCluster shop({.flavour = flavour, .servers = 2, .semi_sync = sandbox::SemiSync::on});
  REQUIRE_THAT(shop.order("make-co-master", {1}), Catch::StartsWith(R"({"Code":"OK")"));
  shop[0].execute("SET GLOBAL " + role + "_timeout = 3600000");
  const e2e::Client client(shop.consul, "shop");
  REQUIRE(client.makes_progress(5, 30s));

  shop[1].kill();
  const auto has_ended = [&] {
    return e2e::contains(shop.server().get("audit-recovery").body, "DeadCoMaster") &&
           shop.server().get("audit-recovery?activeOnly=true").body.starts_with("[]");
  };
  const bool is_recovered = support::wait_until(has_ended, 60s, 50ms);
  INFO(shop.server().log());
  REQUIRE(is_recovered);
  CHECK(shop.is_writable(0));
  CHECK(shop.cluster().waits_for_replicas(0));
  CHECK(shop.server().logs("its commits wait"));

  shop.cluster().start(1);
  CHECK(client.makes_progress(5, 30s));
  CHECK(shop.has_rows_of(client, 1));
  CHECK(shop[0].query("SHOW GLOBAL STATUS LIKE '" + role + "_no_tx'").text("Value") == "0");
}

TEST_CASE("the writable co-master keeps semi-sync when its read-only partner is lost") {
  lose_passive_partner(Flavour::mariadb);
}

TEST_CASE("a replaced co-master that returns with commits of its own is detached until an operator decides") {
  e2e::SupervisedCluster shop({.servers = 2});
  REQUIRE_THAT(shop.order("make-co-master", {1}), Catch::StartsWith(R"({"Code":"OK")"));
  shop[0].execute("CREATE DATABASE on_both");
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop[1], shop[0]); }, 30s));
  shop[1].execute("STOP SLAVE IO_THREAD");
  shop[0].execute("CREATE DATABASE only_here");
  shop[0].freeze();
  shop[1].execute("START SLAVE IO_THREAD");
  REQUIRE(shop.publishes(1));
  REQUIRE(support::wait_until([&] { return sandbox::replication_status(shop[1]).empty(); }, 30s));

  REQUIRE_THAT(shop.order("begin-maintenance", {0}, "/dba/test"), Catch::StartsWith(R"({"Code":"OK")"));
  shop[0].thaw();
  const auto logs = [&](const std::string& text) {
    return support::wait_until([&] { return e2e::contains(shop.server().log(), text); }, 20s);
  };
  CHECK(logs("It will be detached when its maintenance ends"));
  CHECK(sandbox::replication_runs(shop[0]));
  REQUIRE_THAT(shop.order("end-maintenance", {0}), Catch::StartsWith(R"({"Code":"OK")"));
  const bool is_reported = logs("It is detached");
  INFO(shop.server().log());
  CHECK(is_reported);
  CHECK_THAT(sandbox::replication_status(shop[0]).text("Master_Host"), Catch::StartsWith("//"));
  CHECK_THAT(shop.server().get("downtimed").body, Catch::Contains("lost-in-recovery"));

  REQUIRE_THAT(shop.order("reattach-replica-master-host", {0}), Catch::StartsWith(R"({"Code":"OK")"));
  CHECK(logs("replicates from its cluster again"));
  CHECK(sandbox::replication_runs(shop[0]));
}

TEST_CASE("a replaced co-master that returns in maintenance loses its semi-sync role afterwards") {
  e2e::SupervisedCluster shop({.servers = 2});
  REQUIRE_THAT(shop.order("make-co-master", {1}), Catch::StartsWith(R"({"Code":"OK")"));
  shop[0].execute("CREATE DATABASE on_both");
  REQUIRE(support::wait_until([&] { return sandbox::caught_up(shop[1], shop[0]); }, 30s));
  shop[0].execute("SET GLOBAL rpl_semi_sync_master_enabled = 1");
  shop[0].freeze();
  REQUIRE(shop.publishes(1));
  REQUIRE(support::wait_until([&] { return sandbox::replication_status(shop[1]).empty(); }, 30s));

  REQUIRE_THAT(shop.order("begin-maintenance", {0}, "/dba/test"), Catch::StartsWith(R"({"Code":"OK")"));
  shop[0].thaw();
  const auto logs = [&](const std::string& text) {
    return support::wait_until([&] { return e2e::contains(shop.server().log(), text); }, 20s);
  };
  const auto is_source = [&] { return shop[0].query("SELECT @@rpl_semi_sync_master_enabled").scalar() == "1"; };
  CHECK(logs("Semi-sync will be disabled there when its maintenance ends"));
  CHECK(is_source());
  REQUIRE_THAT(shop.order("end-maintenance", {0}), Catch::StartsWith(R"({"Code":"OK")"));
  CHECK(logs("replicates from its cluster again"));
  INFO(shop.server().log());
  CHECK_FALSE(is_source());
}

TEST_CASE("a diverged old master that an operator has attached stays attached") {
  e2e::SupervisedCluster shop({.servers = 2});
  REQUIRE_THAT(shop.order("force-master-failover", {0}), Catch::StartsWith(R"({"Code":"OK")"));
  auto& server = shop.server();
  REQUIRE(server.stop() == 0);
  const auto account = sandbox::replication_account();
  shop[0].execute("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
  shop[0].execute("SET STATEMENT gtid_domain_id = 7 FOR CREATE DATABASE only_here");
  shop[0].execute("CHANGE MASTER TO MASTER_HOST = '" + shop[1].host() +
                  "', MASTER_PORT = " + std::to_string(shop[1].port()) + ", MASTER_USER = '" + account.name +
                  "', MASTER_PASSWORD = '" + account.password + "', MASTER_USE_GTID = slave_pos");
  shop[0].execute("START SLAVE");
  REQUIRE(support::wait_until([&] { return sandbox::replication_runs(shop[0]); }, 30s));
  server.start();
  CHECK(support::wait_until([&] { return e2e::contains(server.log(), "replicates from its cluster again"); }, 20s));
  CHECK(sandbox::replication_runs(shop[0]));
}

TEST_CASE("a replaced co-master without GTIDs rejoins by end-downtime, not by an expired downtime",
          "[.takeover-mysql]") {
  auto layout = sandbox::co_masters(2);
  layout.flavour = Flavour::mysql;
  layout.programs = sandbox::found_or_skip(sandbox::find_database(Flavour::mysql));
  layout.positioning = sandbox::Positioning::file_position;
  layout.settings = {"gtid-mode=OFF"};
  sandbox::Topology servers(layout);
  e2e::RunningServer server(e2e::Settings{{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                                          {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                                          {"RecoverMasterClusterFilters", R"(["*"])"}});
  server.start();
  REQUIRE(server.discover(servers[0], 2));
  const auto old_master = servers[0].endpoint();
  const auto shows = [&](const std::string& path, const std::string& text) {
    return support::wait_until([&] { return e2e::contains(path.empty() ? server.log() : server.get(path).body, text); },
                               30s);
  };
  servers[0].freeze();
  REQUIRE(shows("downtimed", "lost-in-recovery"));
  servers[0].thaw();
  REQUIRE(shows("", "has no GTIDs to compare"));

  REQUIRE(server.client({"-c", "begin-downtime", "-i", old_master, "-r", "short", "-u", "2s"}).exit_status == 0);
  CHECK(shows("downtimed", "lost-in-recovery"));
  CHECK_THAT(server.log(), !Catch::Contains("replicates from its cluster again"));
  // The watch must have seen the new downtime before it ends.
  CHECK(support::wait_until(
      [&] {
        static_cast<void>(server.client({"-c", "end-downtime", "-i", old_master}));
        return e2e::contains(server.log(), "replicates from its cluster again");
      },
      30s, 2s));
}

TEST_CASE("the writable co-master keeps semi-sync on MySQL too", "[.takeover-mysql]") {
  lose_passive_partner(Flavour::mysql);
}

}  // namespace
