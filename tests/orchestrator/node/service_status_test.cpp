// The line that systemctl status shows.
#include "node/service_status.hpp"

#include "catch.hpp"

using namespace orchestrator;
using api::GroupRole;

TEST_CASE("The status names role, leader, address and trouble") {
  api::GroupStatus group;
  const auto status = [&](std::string_view trouble = "") { return service_status(group, "http://:3000", trouble); };
  CHECK(status() == "leader; serves on http://:3000");
  group.peers = {"a:10008", "b:10008", "c:10008"};
  CHECK(status() == "leader of 3 nodes; serves on http://:3000");
  group.role = GroupRole::follower;
  group.leader = "b:10008";
  CHECK(status() == "follower of b:10008; serves on http://:3000");
  group.role = GroupRole::candidate;
  CHECK(status("not part of a quorum") ==
        "candidate, there is no leader; serves on http://:3000; not healthy: not part of a quorum");
  group.active_node.emplace().hostname = "db-tools-2";
  CHECK(status() == "standby: db-tools-2 has the state's database; serves on http://:3000");
}
