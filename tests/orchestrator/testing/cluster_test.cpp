// What the author of a tool relies on in a simulated cluster.
#include "logged_cluster.hpp"

namespace orchestrator::testing {

TEST_CASE("A simulated cluster fails over, and its old master rejoins") {
  const auto vendor = GENERATE(Vendor::mysql, Vendor::mariadb);
  const auto servers = GENERATE(std::size_t{2}, std::size_t{3}, std::size_t{5});
  CAPTURE(vendor, servers);
  Cluster cluster(logged({.vendor = vendor, .servers = servers}));
  auto health = must(cluster.control().health(Cluster::alias)).at(0);
  INFO(health.summary << (health.problems.empty() ? "" : health.problems.front().problem));
  CHECK(health.level <= ClusterHealth::Level::notice);
  CHECK(health.can_fail_over == ClusterHealth::Answer::yes);
  CHECK(health.members.size() == servers);

  cluster.kill(cluster.server(1));
  CHECK_FALSE(cluster.writable_server());  // no time has passed
  cluster.advance(5s);
  const auto successor = cluster.writable_server();
  REQUIRE(successor);
  CHECK(must(cluster.control().recoveries()).at(0).successor == successor);

  cluster.start(cluster.server(1));
  cluster.advance(1min);
  health = must(cluster.control().health(Cluster::alias)).at(0);
  CHECK(health.master == successor);
  CHECK(std::ranges::count(health.members, successor, &topology::supervisor::MemberStatus::source) ==
        static_cast<int>(servers) - 1);
}

TEST_CASE("The node's time passes on request, and the caller's stays real") {
  Cluster cluster(logged());
  const auto begun = std::chrono::steady_clock::now();
  must(cluster.control().begin_downtime(cluster.server(2), "test", "disk", 10min));
  const auto is_downtimed = [&] {
    return std::ranges::any_of(must(cluster.control().topology()), &InstanceSummary::is_downtimed);
  };
  cluster.advance(9min);
  CHECK(is_downtimed());
  cluster.advance(2min);
  CHECK_FALSE(is_downtimed());
  CHECK(std::chrono::steady_clock::now() < begun + 5min);
}

TEST_CASE("Two simulated clusters do not affect each other") {
  Cluster one(logged());
  Cluster other(logged({.vendor = Vendor::mariadb}));
  one.kill(one.server(1));
  one.advance(5s);
  other.advance(5s);
  CHECK(one.writable_server() != one.server(1));
  CHECK(other.writable_server() == other.server(1));
}

TEST_CASE("A simulated cluster names what it does not have") {
  CHECK_THROWS_AS(Cluster({.servers = 6}), std::invalid_argument);
  Cluster cluster(logged());
  CHECK_THROWS_WITH(cluster.kill({"db4", 3306}), "db4:3306 is not a server of the simulated cluster");
  CHECK(error_of(cluster.control().discover({"mysql.example.com", 3306})).code != ControlErrc::outcome_unknown);
  CHECK(cluster.writable_server() == cluster.server(1));
}

}  // namespace orchestrator::testing
