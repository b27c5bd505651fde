// No command lets a server that lacks the last commits take writes, except with --accept-data-loss.
#include "failover/watched_cluster.hpp"

namespace {

using Catch::Matchers::Contains;

struct Shop : e2e::WatchedCluster {
  explicit Shop(sandbox::Flavour flavour) : WatchedCluster({.flavour = flavour}) {
    start({{"InstancePollSeconds", "1"}});
  }

  void discover(std::size_t number) { REQUIRE(shows({"discover", servers[number].endpoint()}, 0, "")); }

  void kill(std::size_t number) {
    servers[number].kill();
    REQUIRE(shows({"instance", "--json", servers[number].endpoint()}, 0, R"("IsLastCheckValid":false)"));
  }

  void start_read_only(std::size_t number) {
    std::ofstream(servers[number].directory() / "my.cnf", std::ios::app) << "\n[mysqld]\nread_only=ON\n";
    servers[number].start();
    discover(number);
  }

  void check_refusal(const std::string& command, std::size_t number) {
    const auto run = node.client({command, "-i", servers[number].endpoint(), "--force", "--dry-run"});
    INFO(command << " of server " << number);
    CHECK(run.exit_status != 0);
    CHECK_THAT(run.output + run.errors, Contains("lacks transactions") && Contains("--accept-data-loss"));
  }
};

void check_replaced_side(sandbox::Flavour flavour) {
  Shop shop(flavour);
  shop.kill(2);
  shop.kill(0);
  REQUIRE(shop.master() == 1);
  REQUIRE(shop.shows({"audit-recovery"}, 0, "BOUNDED"));
  shop.servers[1].execute("CREATE DATABASE later");
  shop.discover(1);
  REQUIRE(shop.node.client({"disable-global-recoveries"}).exit_status == 0);
  shop.kill(1);
  shop.check_refusal("force-master-failover", 0);
  shop.start_read_only(2);
  shop.check_refusal("set-writeable", 2);
  shop.check_refusal("recover", 0);

  shop.start_read_only(1);
  shop.check_refusal("set-writeable", 2);
  shop.check_refusal("recover", 0);

  shop.start_read_only(0);
  for (const auto* command : {"set-writeable", "graceful-master-takeover-auto", "force-master-failover"}) {
    shop.check_refusal(command, 0);
  }
  CHECK(
      shop.node.client({"set-writeable", shop.servers[0].endpoint(), "--accept-data-loss", "--dry-run"}).exit_status ==
      0);
  CHECK(shop.node.client({"set-writeable", shop.servers[1].endpoint()}).exit_status == 0);
  CHECK(shop.master() == 1);
}

void check_lagging_replica(sandbox::Flavour flavour) {
  Shop shop(flavour);
  REQUIRE(shop.node.client({"disable-global-recoveries"}).exit_status == 0);
  shop.servers[2].execute("STOP REPLICA");
  shop.servers[0].execute("CREATE DATABASE later");
  REQUIRE(support::wait_until([&] { return !shop.servers[1].query("SHOW DATABASES LIKE 'later'").empty(); },
                              e2e::patience));
  CHECK(shop.node.client({"set-writeable", shop.servers[2].endpoint(), "--dry-run"}).exit_status == 0);
  shop.kill(0);
  shop.check_refusal("set-writeable", 2);
  CHECK(shop.node.client({"set-writeable", shop.servers[1].endpoint()}).exit_status == 0);
}

}  // namespace

TEST_CASE("An old master and its replicas stay read-only while they lack commits of the successor", "[stale]") {
  check_replaced_side(sandbox::Flavour::mariadb);
}

TEST_CASE("A replica of a dead master stays read-only while a sibling has more", "[stale]") {
  check_lagging_replica(sandbox::Flavour::mariadb);
}

TEST_CASE("Servers that lack commits stay read-only on MySQL", "[.][mysql][stale]") {
  check_replaced_side(sandbox::Flavour::mysql);
  check_lagging_replica(sandbox::Flavour::mysql);
}
