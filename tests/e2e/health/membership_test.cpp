// The real membership shows everywhere, and the advice works as given.
#include <filesystem>
#include <string>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "reports.hpp"

using Catch::Matchers::Contains;
using e2e::contains;
using health::eventually;

TEST_CASE("a follower names a dead voter that RaftNodes no longer lists, and the command that removes it") {
  e2e::GroupOfServers group(3);
  group.start();
  const auto dead = group.follower();
  const auto other = (dead + 1) % 3;
  REQUIRE(health::serves(group[other], "orchestrator_raft_failure_tolerance 1"));
  REQUIRE(group[other].stop() == 0);
  const auto first = (dead + 2) % 3;
  const auto listed = "[" + e2e::quoted(group.raft_address(first)) + "," + e2e::quoted(group.raft_address(other)) + "]";
  group[other].configure({{"RaftNodes", listed}});
  group[other].start();
  REQUIRE(group.has_members(3));
  REQUIRE(group.let_lead(first));
  auto& follower = group[other];
  group[dead].kill();

  const auto silent = "the leader has not heard from voter node" + std::to_string(dead);
  CHECK(health::serves(follower, R"(orchestrator_raft_findings{kind="silent-member"} 1)"));
  CHECK(health::serves(follower, R"(orchestrator_raft_findings{kind="unlisted-voter"} 1)"));
  CHECK(health::serves(follower, "orchestrator_raft_failure_tolerance 0"));
  CHECK_THAT(follower.get("v3/group/report").body, Contains(silent));
  const auto status = follower.client({"-c", "raft-status"});
  CHECK(status.exit_status == 1);
  CHECK_THAT(status.output, Contains(silent) && Contains("survives 0 more failures"));
  const auto examined = health::doctor(follower);
  CHECK(examined.exit_status == 1);
  CHECK_THAT(examined.output, Contains("error   peer " + group.raft_address(dead)));
  REQUIRE_THAT(examined.output, Contains("error   group: " + silent));
  CHECK(health::logs(follower, "group: " + silent));

  const auto begin = examined.output.find("orchestrator-client ");
  const auto command = examined.output.substr(begin, examined.output.find('\n', begin) - begin);
  const auto programs = std::filesystem::path(e2e::program("orchestrator-client")).parent_path().string();
  const auto removal = e2e::run({.command = {"/bin/sh", "-c", command}, .environment = {{"PATH", programs}}});
  CHECK(removal.output == group.raft_address(dead) + "\n");
  CHECK(eventually([&] { return contains(follower.get("raft-status").body, R"("Findings":[])"); }));
  CHECK(health::doctor(follower).exit_status == 0);
  CHECK(health::logs(follower, "group: resolved: silent-member"));
}

TEST_CASE("a node with a group of its own joins by the advice of raft-add-peer") {
  e2e::GroupOfServers group(2);
  group.start();
  const auto stray = group.add_stranger();
  group[stray].configure({{"RaftJoin", "[]"}});
  group[stray].start();
  REQUIRE(eventually([&] { return group[stray].get("leader-check").status == 200; }));
  const auto advice = group[0].client({"-c", "raft-add-peer", "-H", group.raft_address(stray)}).errors;
  REQUIRE_THAT(advice, Contains("move its RaftDataDir away") && Contains("RaftJoin set to ["));
  const auto list = advice.substr(advice.find('['), advice.find(']') - advice.find('[') + 1);

  REQUIRE(group[stray].stop() == 0);
  group[stray].configure({{"RaftJoin", list}});
  std::filesystem::rename(group.raft_directory(stray), group[stray].directory() / "former");
  group[stray].start();
  CHECK(group.has_members(3));
  CHECK(group[0].client({"-c", "raft-add-peer", "-H", group.raft_address(stray)}).exit_status == 0);
}

TEST_CASE("doctor says which checks it leaves out, and logs in to make the others") {
  e2e::RunningServer server(
      {{"AuthenticationMethod", R"("basic")"}, {"HTTPAuthUser", R"("admin")"}, {"HTTPAuthPassword", R"("secret")"}});
  CHECK_THAT(health::doctor(server).output, Contains("warning group, clock, stores and clusters: not checked"));
  const sandbox::Process process(health::command_of(server));
  REQUIRE(eventually([&] { return health::page(server, "/health/leader").status == 200; }));
  CHECK_THAT(health::doctor(server).output, Contains("ok      quorum") && !Contains("not checked"));
  server.configure({{"HTTPAuthPassword", R"("other")"}});
  CHECK_THAT(health::doctor(server).output, Contains("other credentials") && Contains("not checked"));
}
