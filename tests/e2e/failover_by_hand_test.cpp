// People promote a replica by hand: which cluster keeps the alias, and whom Consul names, also when the old master is
// back.
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/consul.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::RunningServer;
using sandbox::Server;

const e2e::Settings every_master_is_shop{{"ClusterNameToAlias", R"({".*": "shop"})"}};

void promote(Server& replica) {
  replica.execute("STOP SLAVE");
  replica.execute("RESET SLAVE ALL");
  replica.execute("SET GLOBAL read_only = 0");
}

void repoint(Server& replica, const Server& master) {
  const auto account = sandbox::replication_account();
  replica.execute("STOP SLAVE");
  replica.execute("CHANGE MASTER TO MASTER_HOST='" + master.host() + "', MASTER_PORT=" + std::to_string(master.port()) +
                  ", MASTER_USER='" + account.name + "', MASTER_PASSWORD='" + account.password +
                  "', MASTER_CONNECT_RETRY=1, MASTER_USE_GTID=slave_pos");
  replica.execute("START SLAVE");
}

// A master with two replicas, and Consul.
struct World {
  World() : consul(sandbox::found_or_skip(sandbox::find_consul())), topology(e2e::mariadb_star(3)) {}

  [[nodiscard]] e2e::Settings with_consul(e2e::Settings settings) const {
    settings.emplace("ConsulAddress", e2e::quoted(consul.address()));
    return settings;
  }
  [[nodiscard]] std::string published() const {
    return sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/mysql/master/shop?raw"}).body;
  }
  [[nodiscard]] bool publishes(const Server& server) const {
    return support::wait_until([&] { return published() == server.endpoint(); }, 20s);
  }
  // For three rounds of publishing.
  [[nodiscard]] bool goes_on_publishing(const Server& server) const {
    return !support::wait_until([&] { return published() != server.endpoint(); }, 3s);
  }

  sandbox::ConsulAgent consul;
  sandbox::Topology topology;
  Server& old_master = topology.master();
  Server& promoted = topology.at("node2");
  Server& other = topology.at("node3");
};

bool reaches(const RunningServer& server, const Server& of) {
  return support::wait_until([&] { return contains(server.instance(of), R"("IsLastCheckValid":true)"); }, 40s);
}

// Whatever takes an alias means the cluster of this master, and the other one has only its name.
void check_alias_means(const RunningServer& server, const Server& master, const Server& rival) {
  CHECK(server.answer({"-c", "which-cluster-master", "-alias", "shop"}) == master.endpoint() + "\n");
  CHECK(contains(server.answer({"-c", "topology", "-alias", "shop"}), master.endpoint()));
  CHECK_FALSE(contains(server.answer({"-c", "topology", "-alias", "shop"}), rival.endpoint()));
  CHECK(contains(server.answer({"-c", "submit-masters-to-kv-stores", "-alias", "shop"}), master.endpoint()));
  CHECK(contains(server.get("cluster-info/alias/shop").body, R"("ClusterName":")" + master.endpoint()));
  CHECK_FALSE(contains(server.get("cluster/alias/shop").body, R"("Port":)" + std::to_string(rival.port()) + "}"));
  CHECK(server.answer({"-c", "which-cluster-master", "-alias", rival.endpoint()}) == rival.endpoint() + "\n");
}

}  // namespace

TEST_CASE("after a failover by hand alias and key stay with the new master when the old one is back") {
  World world;
  std::string way;
  e2e::Settings settings;
  SECTION("the alias comes from a pattern") {
    settings = every_master_is_shop;
  }
  SECTION("the alias was given by a person") {
    way = "set-cluster-alias";
  }
  RunningServer server(world.with_consul(settings));
  server.start();
  REQUIRE(server.discover(world.old_master, 3));
  if (!way.empty()) {
    REQUIRE(contains(server.get("set-cluster-alias/" + world.old_master.endpoint() + "?alias=shop").body, R"("OK")"));
  }
  REQUIRE(world.publishes(world.old_master));

  world.old_master.kill();
  promote(world.promoted);
  CHECK(world.publishes(world.promoted));  // though the other one still waits for the dead master
  repoint(world.other, world.promoted);
  CHECK(world.goes_on_publishing(world.promoted));

  world.old_master.start();
  REQUIRE(reaches(server, world.old_master));
  CHECK(world.goes_on_publishing(world.promoted));
  check_alias_means(server, world.promoted, world.old_master);
  CHECK(server.logs("shop: " + world.old_master.endpoint() + " is writable, too"));

  CHECK(server.stop() == 0);
  server.start();
  REQUIRE(reaches(server, world.old_master));
  const bool goes_on = world.goes_on_publishing(world.promoted);
  INFO(server.log());
  CHECK(goes_on);
  check_alias_means(server, world.promoted, world.old_master);
}

TEST_CASE("while the master is up, it stays published until the last replica has moved and it is stopped") {
  World world;
  RunningServer server(world.with_consul(every_master_is_shop));
  server.start();
  REQUIRE(server.discover(world.old_master, 3));
  REQUIRE(world.publishes(world.old_master));
  promote(world.promoted);
  repoint(world.other, world.promoted);
  CHECK(world.goes_on_publishing(world.old_master));
  world.old_master.kill();
  CHECK(world.publishes(world.promoted));
}

TEST_CASE("a co-master that becomes writable does not take the key, not even after a restart of the server") {
  World world;
  repoint(world.old_master, world.promoted);
  SECTION("which has fewer replicas") {}
  SECTION("which has more replicas") {
    repoint(world.other, world.promoted);
  }
  RunningServer server(world.with_consul(every_master_is_shop));
  server.start();
  REQUIRE(server.discover(world.old_master, 3));
  REQUIRE(world.publishes(world.old_master));
  world.promoted.execute("SET GLOBAL read_only = 0");
  CHECK(world.goes_on_publishing(world.old_master));
  CHECK(server.logs("shop: " + world.promoted.endpoint() + " is writable, too"));
  CHECK(server.stop() == 0);
  server.start();
  REQUIRE(reaches(server, world.promoted));
  CHECK(world.goes_on_publishing(world.old_master));
  world.old_master.execute("SET GLOBAL read_only = 1");
  CHECK(world.publishes(world.promoted));
}

TEST_CASE("the next leader of a group publishes the same master") {
  World world;
  e2e::GroupOfServers group(3, world.with_consul(every_master_is_shop));
  group.start();
  const auto first = group.leader();
  REQUIRE(group[first].discover(world.old_master, 3));
  REQUIRE(world.publishes(world.old_master));
  world.old_master.kill();
  promote(world.promoted);
  repoint(world.other, world.promoted);
  REQUIRE(world.publishes(world.promoted));
  world.old_master.start();
  REQUIRE(reaches(group[first], world.old_master));
  group[first].kill();
  const auto second = group.leader();
  REQUIRE(reaches(group[second], world.old_master));
  CHECK(world.goes_on_publishing(world.promoted));
  check_alias_means(group[second], world.promoted, world.old_master);
}
