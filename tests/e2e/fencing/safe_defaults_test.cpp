// What a cluster gets that is only named by RecoverMasterClusterFilters, as in a configuration of the Go program.
#include <fstream>

#include "failover/watched_cluster.hpp"
#include "managed_cluster.hpp"
#include "routine/newcomer.hpp"

namespace fencing {
namespace {

using Catch::Matchers::Contains;
using e2e::WatchedCluster;
using Role = e2e::DatabaseCluster::Role;

std::string account_on(sandbox::Server& master) {
  const auto& user = sandbox::recovery_account().name;
  return "'" + user + "'@'" + master.query("SELECT Host FROM mysql.user WHERE User = '" + user + "'").scalar() + "'";
}

void grant(sandbox::Server& master, const std::string& privilege) {
  master.execute("GRANT " + privilege + " TO " + account_on(master));
}

bool starts_fenced(sandbox::Server& server) {
  return !server.query("SELECT 1 FROM performance_schema.persisted_variables WHERE VARIABLE_NAME = 'super_read_only'")
              .empty();
}

TEST_CASE("A failover waits rather than discard commits that the node has seen") {
  WatchedCluster shop({.servers = 2});
  shop.start();
  REQUIRE(shop.shows({"status"}, 0, "asynchronous  yes"));
  shop.servers[1].kill();
  shop.servers[0].execute("INSERT INTO app.written VALUES (1)");
  const auto uptime = [&] { return std::stoi(shop.servers[0].query("SHOW STATUS LIKE 'Uptime'").text("Value")); };
  REQUIRE(support::wait_until([&, then = uptime()] { return uptime() >= then + 4; }, deadline));
  shop.servers[0].kill();
  shop.servers.start(1);
  REQUIRE(shop.logs("is not replaced (no-successor)"));
  CHECK(shop.shows({"status"}, 2, "--accept-data-loss"));
  CHECK(has_read_only(shop.servers[1], "1"));
  const auto accepted = shop.node.client({"recover", shop.servers[0].endpoint(), "--accept-data-loss"});
  INFO(accepted.errors << shop.node.log());
  CHECK(accepted.exit_status == 0);
  CHECK(becomes_writable(shop.servers[1]));
}

TEST_CASE("A silent master that may still commit is replaced only by an operator") {
  WatchedCluster shop({.servers = 2});
  shop.start({{"PreferConsistencyClusterFilters", "null"}});
  CHECK(shop.logs("a master whose host is lost is not replaced automatically"));
  REQUIRE(shop.shows({"status"}, 1, "no (lost host)"));
  SECTION("it is frozen") {
    shop.servers[0].freeze();
    REQUIRE(shop.logs("it is silent but may still accept writes"));
    CHECK(shop.shows({"status"}, 2, "force-master-failover shop"));
    CHECK(has_read_only(shop.servers[1], "1"));
    shop.servers[0].kill();
    CHECK(becomes_writable(shop.servers[1]));
  }
  SECTION("protect chooses wait") {
    REQUIRE(shop.node.client({"protect", "shop"}).exit_status == 0);
    CHECK(shop.shows({"status"}, 0, "semi-sync  yes"));
  }
}

TEST_CASE("An old master without GTIDs or markers rejoins if its successor had applied all of its log") {
  e2e::Newcomer user(sandbox::Flavour::mysql);
  auto& shop = user.cluster;
  shop.servers[2].kill();
  shop.servers[1].execute("SET GLOBAL read_only = ON");
  shop.node.configure(WatchedCluster::with_recovery({}));
  shop.node.start();
  REQUIRE(shop.node.discover(shop.servers[0], 2));
  REQUIRE(shop.shows({"failover-readiness"}, 0, ""));
  const auto failover = shop.node.client({"force-master-failover", shop.servers[0].endpoint()});
  INFO(failover.errors);
  REQUIRE(failover.exit_status == 0);
  shop.servers[1].execute("INSERT INTO app.written VALUES (1)");
  const auto rejoin = shop.node.client({"rejoin", shop.servers[0].endpoint()});
  INFO(rejoin.errors);
  REQUIRE(rejoin.exit_status == 0);
  CHECK(support::wait_until([&] { return !shop.servers[0].query("SELECT 1 FROM app.written").empty(); }, deadline));
}

TEST_CASE("A replica takes writes only with --allow second-writer") {
  WatchedCluster shop({.servers = 2});
  auto& replica = shop.servers[1];
  shop.start();
  SECTION("set-writeable") {
    CHECK_THAT(shop.node.client({"set-writeable", replica.endpoint()}).errors, Contains("--allow second-writer"));
    CHECK(has_read_only(replica, "1"));
    CHECK(shop.node.client({"set-writeable", replica.endpoint(), "--allow", "second-writer"}).exit_status == 0);
    CHECK(has_read_only(replica, "0"));
  }
  SECTION("a restart") {
    shop.servers.set_role_at_start(1, Role::master);
    replica.restart();
    CHECK(becomes_read_only(replica));
  }
}

TEST_CASE("The fence ends the sessions in which a promotion may still be pending") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  WatchedCluster shop({.flavour = flavour, .servers = 2});
  auto& master = shop.servers[0];
  shop.start();
  REQUIRE(shop.shows({"status"}, 0, "asynchronous  yes"));
  master.kill();
  REQUIRE(shop.logs("has taken the place of"));
  REQUIRE(shop.node.stop() == 0);
  shop.servers.set_role_at_start(0, Role::replica);
  shop.servers.start(0);
  master.execute(flavour == sandbox::Flavour::mysql ? "SET GLOBAL super_read_only = ON" : "SET GLOBAL read_only = ON");
  auto earlier = master.connect(sandbox::recovery_account());
  earlier.execute("DO GET_LOCK(CONCAT('orchestrator-', CONNECTION_ID()), 0)");  // as every control session does
  auto other = master.connect(sandbox::root_account());
  const auto listing =
      "SELECT 1 FROM information_schema.processlist WHERE ID = " + earlier.query("SELECT CONNECTION_ID()").scalar();
  shop.node.start();
  CHECK(support::wait_until([&] { return other.query(listing).empty(); }, deadline));
}

TEST_CASE("An old master is fenced while recoveries are disabled") {
  WatchedCluster shop({.servers = 2, .shows_option_file = true});
  shop.start();
  CHECK(shop.shows({"status"}, 1, "add read_only=ON to its option file"));
  shop.servers[0].kill();
  REQUIRE(shop.logs("has taken the place of"));
  REQUIRE(shop.node.client({"disable-global-recoveries"}).exit_status == 0);
  shop.servers.start(0);
  CHECK(becomes_read_only(shop.servers[0]));
}

TEST_CASE("A MySQL master starts with super_read_only, and is reopened unless it has been replaced") {
  WatchedCluster shop({.flavour = sandbox::Flavour::mysql, .servers = 2, .shows_option_file = true});
  auto& master = shop.servers[0];
  grant(master, "PERSIST_RO_VARIABLES_ADMIN ON *.*");
  shop.start();
  REQUIRE(support::wait_until([&] { return starts_fenced(master) && starts_fenced(shop.servers[1]); }, deadline));

  REQUIRE(shop.node.client({"begin-downtime", master.endpoint(), "-r", "restart"}).exit_status == 0);
  master.restart();
  REQUIRE(becomes_writable(master));
  REQUIRE(shop.node.client({"end-downtime", master.endpoint()}).exit_status == 0);
  shop.servers[1].execute("STOP REPLICA");
  shop.servers[1].execute("START REPLICA");
  REQUIRE(shop.shows({"status"}, 0, "asynchronous  yes"));

  master.kill();
  REQUIRE(becomes_writable(shop.servers[1]));
  REQUIRE(shop.logs("has taken the place of"));
  REQUIRE(shop.node.stop() == 0);
  shop.servers.start(0);
  CHECK(master.query("SELECT @@super_read_only").scalar() == "1");
}

TEST_CASE("A MySQL master on which super_read_only would not outlast a restart gets time to return") {
  const bool loads_persisted = GENERATE(true, false);
  WatchedCluster shop({.flavour = sandbox::Flavour::mysql,
                       .servers = 2,
                       .settings = {loads_persisted ? "persisted-globals-load=ON" : "persisted-globals-load=OFF"},
                       .shows_option_file = true});
  auto& master = shop.servers[0];
  grant(master, "SUPER, PERSIST_RO_VARIABLES_ADMIN ON *.*");
  if (loads_persisted) {
    master.execute("REVOKE SYSTEM_VARIABLES_ADMIN ON *.* FROM " + account_on(master));
  }
  shop.start();
  REQUIRE(shop.logs("would be at risk"));  // the same round stores how each member starts
  master.stop();
  const bool waits = shop.logs("so it gets 30 s to return");
  INFO(shop.node.log());
  CHECK(waits);
  CHECK(has_read_only(shop.servers[1], "1"));
}

TEST_CASE("An old master without GTIDs rejoins by markers, unless it has more than its successor") {
  e2e::Newcomer user(sandbox::Flavour::mysql);
  auto& shop = user.cluster;
  auto& master = shop.servers[0];
  grant(master, "DROP ON _pseudo_gtid_.*");
  shop.servers[2].kill();
  shop.servers[1].execute("SET GLOBAL read_only = ON");
  shop.node.configure(WatchedCluster::with_recovery({{"AutoPseudoGTID", "true"}}));
  shop.node.start();
  REQUIRE(shop.node.discover(master, 2));
  REQUIRE(shop.shows({"last-pseudo-gtid", shop.servers[1].endpoint()}, 0, "_pseudo_gtid_"));
  master.execute("INSERT INTO app.written VALUES (1)");
  REQUIRE(support::wait_until([&] { return !shop.servers[1].query("SELECT 1 FROM app.written").empty(); }, deadline));
  master.kill();
  REQUIRE(shop.logs("has taken the place of"));
  shop.servers[1].execute("INSERT INTO app.written VALUES (2)");

  REQUIRE(shop.node.stop() == 0);
  std::ofstream(master.directory() / "my.cnf", std::ios::app) << "gtid-mode=OFF\n";
  shop.servers.start(0);
  const bool has_more = GENERATE(false, true);
  if (has_more) master.execute("INSERT INTO app.written VALUES (3)");
  shop.node.start();
  REQUIRE(becomes_read_only(master));
  const auto rejoin = shop.node.client({"rejoin", master.endpoint()});
  INFO(rejoin.errors);
  if (has_more) {
    CHECK_THAT(rejoin.errors, Contains("may have extra transactions"));
    CHECK(master.query("SHOW REPLICA STATUS").empty());
  } else {
    REQUIRE(rejoin.exit_status == 0);
    CHECK(support::wait_until([&] { return master.query("SELECT SUM(number) FROM app.written").scalar() == "3"; },
                              deadline));
  }
}

TEST_CASE("The command that status names protects the cluster with the node's own file") {
  const auto flavour = GENERATE(sandbox::Flavour::mariadb, sandbox::Flavour::mysql);
  e2e::Newcomer user(flavour);
  auto& shop = user.cluster;
  for (const std::size_t replica : {1U, 2U}) shop.servers[replica].execute("SET GLOBAL read_only = ON");
  shop.start();
  const auto master = shop.servers[0].endpoint();
  const auto file = shop.node.configuration_file().string();
  REQUIRE(shop.shows({"status"}, 0, "-> orchestrator setup " + master + " --config " + file + " --apply"));
  const auto applied = user.administer({"setup", master, "--config", file, "--apply", "--observe", "0"});
  INFO(applied.output << applied.errors);
  REQUIRE(applied.exit_status == 0);
  CHECK(shop.shows({"status", "shop"}, 0, "Durability wait"));
  CHECK(shop.shows({"status"}, 0, "semi-sync  yes"));
  CHECK_THAT(shop.node.client({"status"}).output, !Contains("no Durability"));
}

}  // namespace
}  // namespace fencing
