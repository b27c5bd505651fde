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

  void check_refusal(const std::string& command, std::size_t number, const std::string& reason = "lacks transactions") {
    std::vector<std::string> line{command, "-i", servers[number].endpoint(), "--force", "--dry-run"};
    for (; line.size() >= 4; line.pop_back()) {
      const auto run = node.client(line);
      INFO(command << " of server " << number << " with " << line.back());
      CHECK(run.exit_status != 0);
      CHECK_THAT(run.output + run.errors, Contains(reason) && Contains("--accept-data-loss"));
    }
  }

  [[nodiscard]] bool allows_opening(std::size_t number) {
    return node.client({"set-writeable", servers[number].endpoint(), "--dry-run"}).exit_status == 0;
  }

  // Only the master and server 1 get the last transaction.
  void leave_last_server_behind() {
    REQUIRE(node.client({"disable-global-recoveries"}).exit_status == 0);
    servers[2].execute("STOP REPLICA");
    servers[0].execute("CREATE DATABASE later");
    REQUIRE(
        support::wait_until([&] { return !servers[1].query("SHOW DATABASES LIKE 'later'").empty(); }, e2e::patience));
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
  // The leader records a new cluster's master within two seconds, and nothing shows that.
  const auto uptime = [&] { return std::stoi(shop.servers[0].query("SHOW STATUS LIKE 'Uptime'").text("Value")); };
  REQUIRE(support::wait_until([&, then = uptime()] { return uptime() >= then + 4; }, e2e::patience));
  shop.leave_last_server_behind();
  CHECK_FALSE(shop.allows_opening(2));  // the master takes writes
  shop.kill(0);
  shop.check_refusal("set-writeable", 2);
  shop.check_refusal("set-writeable", 1, "is still a replica");

  shop.start_read_only(0);
  shop.check_refusal("set-writeable", 2, "lacks transactions of the read-only master");
  REQUIRE(shop.node.client({"reset-replica", shop.servers[2].endpoint()}).exit_status == 0);
  shop.check_refusal("set-writeable", 2, "lacks transactions of the read-only master");

  shop.kill(0);
  shop.servers[1].execute("STOP REPLICA");
  shop.servers[1].execute("SET GLOBAL read_only = OFF");
  const auto second = shop.node.client({"set-writeable", shop.servers[2].endpoint(), "--accept-data-loss"});
  CHECK_THAT(second.errors, Contains(shop.servers[1].endpoint() + " takes writes too") && Contains("second-writer"));

  shop.servers[1].execute("SET GLOBAL read_only = ON");
  shop.servers[1].execute("RESET REPLICA ALL");
  shop.discover(1);
  shop.check_refusal("set-writeable", 2);
  CHECK(shop.node.client({"set-writeable", shop.servers[1].endpoint()}).exit_status == 0);
  CHECK(shop.master() == 1);
}

}  // namespace

TEST_CASE("An old master and its replicas stay read-only while they lack commits of the successor", "[stale]") {
  check_replaced_side(sandbox::Flavour::mariadb);
}

TEST_CASE("A master that has lost transactions does not hand over to a replica that lacks them too", "[stale]") {
  Shop shop(sandbox::Flavour::mariadb);
  auto& master = shop.servers[0];
  const auto earlier = master.query("SELECT @@gtid_binlog_state").scalar();
  shop.leave_last_server_behind();
  shop.servers[1].execute("STOP REPLICA");
  master.execute("SET GLOBAL read_only = ON");
  master.execute("RESET MASTER");
  master.execute("SET GLOBAL gtid_binlog_state = '" + earlier + "'");
  shop.servers[2].execute("START REPLICA");
  const auto run = shop.node.client({"switchover", "shop", shop.servers[2].endpoint(), "--force"});
  CHECK_THAT(run.errors, Contains("has lost transactions") && Contains("--accept-data-loss"));
  CHECK(shop.servers[2].query("SELECT @@read_only").scalar() == "1");
}

TEST_CASE("A present or former replica stays read-only while a server of its cluster has more", "[stale]") {
  check_lagging_replica(sandbox::Flavour::mariadb);
}

TEST_CASE("Servers that lack commits stay read-only on MySQL", "[.][mysql][stale]") {
  check_replaced_side(sandbox::Flavour::mysql);
  check_lagging_replica(sandbox::Flavour::mysql);
}
