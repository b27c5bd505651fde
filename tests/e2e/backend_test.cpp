// The state in a database of a MariaDB server of the node's own.
#include <string>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::contains;
using e2e::quoted;
using e2e::RunningServer;
using e2e::Settings;

sandbox::Topology servers(std::size_t count) {
  return sandbox::Topology(e2e::mariadb_star(count));
}

}  // namespace

TEST_CASE("a server keeps its state in MariaDB, over restarts of both") {
  auto backend = servers(1);
  auto topology = servers(2);
  e2e::make_backend_account(backend.master(), "ALL ON orchestrator.*");
  RunningServer server(e2e::backend_settings(backend.master()));
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  static_cast<void>(server.answer({"-c", "discover", "-i", topology.master().endpoint()}));
  REQUIRE(server.stop() == 0);
  CHECK_FALSE(contains(server.log(), "kept secret"));

  server.start();
  CHECK(support::wait_until([&] { return contains(server.log(), "2 instances known"); }, 10s));
  CHECK(contains(server.get("health").body, "mysql://keeper@" + backend.master().endpoint() + "/orchestrator"));

  backend.master().stop();
  const auto forget = "forget/" + topology.at("node2").host() + "/" + std::to_string(topology.at("node2").port());
  CHECK(server.get(forget).status != 200);
  CHECK(support::wait_until([&] { return server.get("health").status == 500; }, 20s));
  const auto tree = server.get("topology/" + topology.master().host() + "/" + std::to_string(topology.master().port()));
  CHECK(contains(tree.body, topology.master().endpoint()));
  backend.master().start();
  CHECK(support::wait_until([&] { return server.get("health").status == 200; }, 60s));
  CHECK(server.answer({"-c", "discover", "-i", topology.master().endpoint()}) == topology.master().endpoint() + "\n");

  // The sandbox's servers do not sync: what this one had committed may be gone with it. The node's own log has it.
  backend.master().kill();
  CHECK(server.get("discover/" + topology.at("node2").host() + "/" + std::to_string(topology.at("node2").port()))
            .status != 200);
  backend.master().start();
  const auto well = [&] { return server.get("health").status == 200; };
  CHECK(support::wait_until([&] { return !server.running() || well(); }, 60s));
  if (!server.running()) {
    CHECK(server.logs("has lost what it had committed"));
    server.start();
  }
  CHECK(support::wait_until(well, 60s));
  CHECK(support::wait_until([&] { return contains(server.instance(topology.master()), R"("IsLastCheckValid":true)"); },
                            20s));
  CHECK(server.stop() == 0);
}

TEST_CASE("a backend that gives too few privileges is refused with the statement that gives them") {
  auto backend = servers(1);
  e2e::make_backend_account(backend.master(), "SELECT ON orchestrator.*");
  RunningServer server(e2e::backend_settings(backend.master()));
  CHECK_THROWS_WITH(server.start(), Catch::Contains("GRANT") && Catch::Contains("orchestrator"));
}

TEST_CASE("a node whose log is gone refuses to go on from a state that it cannot explain") {
  auto topology = servers(2);
  RunningServer server;
  server.start();
  REQUIRE(server.discover(topology.master(), 2));
  static_cast<void>(server.answer({"-c", "discover", "-i", topology.master().endpoint()}));
  REQUIRE(server.stop() == 0);
  std::filesystem::remove_all(server.state_file().string() + ".raft");
  CHECK_THROWS_WITH(server.start(), Catch::Contains("has no log of it"));
}

TEST_CASE("members of a group may have different backends") {
  auto backend = servers(1);
  auto topology = servers(2);
  e2e::make_backend_account(backend.master(), "ALL ON orchestrator.*");
  e2e::GroupOfServers group(3);
  group[1].configure(e2e::backend_settings(backend.master()));
  group[2].configure({{"SQLite3DataFile", quoted(":memory:")}});
  group.start();
  REQUIRE(group[group.leader()].discover(topology.master(), 2));
  static_cast<void>(group[group.leader()].answer({"-c", "discover", "-i", topology.master().endpoint()}));
  for (std::size_t number = 0; number < group.size(); ++number) {
    CAPTURE(number);
    const auto leader = group.leader();
    group[leader].kill();
    const auto is_known = [&] {
      return contains(group.client({"-c", "which-replicas", "-i", topology.master().endpoint()}).output,
                      topology.at("node2").endpoint());
    };
    CHECK(support::wait_until(is_known, 20s));
    group[leader].start();
    REQUIRE(group.has_members(3));
    REQUIRE(group.let_lead(number));
    CHECK(support::wait_until(is_known, 20s));
  }
}
