// Members that move, meet another group, or are replaced.
#include <filesystem>

#include "group_checks.hpp"

namespace groups {

TEST_CASE("A group whose addresses all change elects a leader and keeps its state") {
  e2e::GroupOfServers group(3);
  group.start();
  mark_state(group);
  group.kill_all();
  group.move_all();
  group.start();
  CHECK(has_mark(group));
  for (std::size_t number = 0; number < group.size(); ++number) {
    const auto is_listed = [&] { return e2e::contains(group[0].get("raft-peers").body, group.raft_address(number)); };
    CHECK(support::wait_until(is_listed, deadline));
  }
  group[group.leader()].kill();
  CHECK(has_mark(group));
}

TEST_CASE("A node without a leader leaves another group with the same node names alone") {
  e2e::GroupOfServers ours(2);
  e2e::GroupOfServers theirs(2);
  ours.start();
  theirs.start();
  mark_state(ours);
  const auto members = theirs[0].get("raft-peers").body;
  ours.kill_all();
  ours[0].configure({{"RaftJoin", "[" + e2e::quoted(theirs.raft_address(1)) + "]"}});
  ours[0].start();
  CHECK(logs(ours[0], "RaftJoin names " + theirs.raft_address(1) + ", but node node1 there belongs to another group"));
  CHECK_FALSE(acts(ours[0]));
  CHECK(theirs[0].get("raft-peers").body == members);
  CHECK_FALSE(has_mark(theirs));
  ours[1].start();
  CHECK(has_mark(ours));
}

TEST_CASE("A group of one that is told to join stops acting, and joins by the remedy in its log") {
  e2e::GroupOfServers group(2);
  group.start();
  mark_state(group);
  const auto lone = group.add();
  group[lone].configure({{"RaftJoin", "[]"}});
  group[lone].start();
  REQUIRE(group.leads_among({lone}));
  REQUIRE(group[lone].stop() == 0);
  const auto member = e2e::quoted(group.raft_address(0));
  const bool by_join = GENERATE(true, false);
  group[lone].configure(
      by_join ? e2e::Settings{{"RaftJoin", "[" + member + "]"}}
              : e2e::Settings{{"RaftNodes", "[" + member + "," + e2e::quoted(group.raft_address(lone)) + "]"}});
  group[lone].start();
  REQUIRE(logs(group[lone], "move RaftDataDir (" + group.raft_directory(lone).string() + ") away"));
  CHECK_FALSE(support::wait_until([&] { return acts(group[lone]); }, std::chrono::milliseconds(300)));
  CHECK(group[lone].get("health").status != 200);

  REQUIRE(group[lone].stop() == 0);
  std::filesystem::rename(group.raft_directory(lone), group[lone].directory() / "old");
  group[lone].configure({{"RaftJoin", "[" + member + "]"}});
  group[lone].start();
  CHECK(group.has_members(3));
  CHECK(has_mark(group));
}

TEST_CASE("The leader removes a silent voter once its replacement votes, and it joins again when it returns") {
  const e2e::Settings removing{{"RaftRemoveSilentVoterSeconds", "1"}};
  e2e::GroupOfServers group(3, removing);
  group.start();
  auto& leader = group[group.leader()];
  const auto silent = group.follower();
  const auto is_member = [&] { return e2e::contains(leader.get("raft-peers").body, group.raft_address(silent)); };
  group[silent].kill();
  CHECK_FALSE(support::wait_until([&] { return !is_member(); }, std::chrono::milliseconds(2200)));
  group[group.add(removing)].start();
  REQUIRE(support::wait_until([&] { return !is_member(); }, deadline));
  CHECK(logs(leader, "removed voter node" + std::to_string(silent)));
  group[silent].start();
  CHECK(group.has_members(4));
  CHECK(logs(group[silent], "its old log is kept in"));
}

}  // namespace groups
