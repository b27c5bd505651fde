// What is reported of a group, for each thing that can be wrong with it.
#include "api/group_findings.hpp"

#include <string>

#include "api/group_json.hpp"
#include "catch.hpp"

using Catch::Matchers::Contains;
using Catch::Matchers::EndsWith;
using namespace orchestrator::api;

namespace {

// orc1 leads and reports.
GroupStatus healthy_group(int voters) {
  GroupStatus group;
  group.name = "orc1";
  group.advertise = group.leader = "host1:10008";
  group.leader_uri = "http://host1:3000";
  group.has_leader_view = true;
  for (int number = 1; number <= voters; ++number) {
    const auto host = "host" + std::to_string(number);
    group.members.push_back({"orc" + std::to_string(number), host + ":10008", true, true});
    group.members.back().uri = "http://" + host + ":3000";
    group.configured_nodes.push_back(host + ":10008");
  }
  return group;
}

std::string outline(const GroupStatus& group) {
  std::string lines;
  for (const auto& finding : examine_group(group).findings) {
    lines.append(to_string(finding.severity)).append(" ").append(to_string(finding.kind));
    lines += " " + finding.address + "\n";
  }
  return lines;
}

}  // namespace

TEST_CASE("the failure tolerance counts the voters in contact against the quorum of all voters") {
  const auto [voters, silent, tolerance] = GENERATE(table<int, std::size_t, std::size_t>(
      {{1, 0, 0}, {2, 0, 0}, {3, 0, 1}, {3, 1, 0}, {3, 2, 0}, {4, 0, 1}, {4, 1, 0}, {5, 0, 2}, {5, 1, 1}}));
  auto group = healthy_group(voters);
  for (std::size_t at = 1; at <= silent; ++at) group.members[at].is_heard = false;
  group.members.push_back({"learner", "host9:10008", false, true});
  const auto report = examine_group(group);
  CHECK(report.failure_tolerance == tolerance);
  CHECK(report.findings.size() == silent);
}

TEST_CASE("a voter with a full disk is no spare, and a majority of them ends all recoveries") {
  auto group = healthy_group(3);
  group.members[1].is_low_on_space = true;
  CHECK(examine_group(group).failure_tolerance == 0);
  CHECK(outline(group) == "warning low-space host2:10008\n");
  group.members[2].is_low_on_space = true;
  CHECK(outline(group) == "error no-quorum \nwarning low-space host2:10008\nwarning low-space host3:10008\n");
  CHECK_THAT(examine_group(group).findings.front().message, Contains("orc2 (host2:10008) and orc3"));
}

TEST_CASE("a replaced voter is silent and unlisted, and the command is safe for a shell") {
  auto group = healthy_group(4);
  group.members[2].address = "[::3]:10008";
  group.members[2].is_heard = false;
  group.members[2].http_error = "Connection refused";
  group.leader_prefix = "/orc";
  CHECK(outline(group) ==
        "error silent-member [::3]:10008\nwarning unlisted-voter [::3]:10008\nwarning not-a-member host3:10008\n");
  CHECK_THAT(examine_group(group).findings.front().remedy,
             EndsWith("orchestrator-client raft-remove-peer '[::3]:10008' -U http://host1:3000/orc/api"));
}

TEST_CASE("a follower without the leader's view calls nobody silent") {
  auto group = healthy_group(3);
  group.has_leader_view = false;
  group.members[2].is_heard = false;
  CHECK(outline(group).empty());
  CHECK_FALSE(examine_group(group).failure_tolerance);
  group.leader.clear();
  REQUIRE(outline(group) == "error no-leader \n");
  CHECK_THAT(examine_group(group).findings.front().message, Contains("needs 2") && Contains("orc3 (host3:10008)"));
}

TEST_CASE("broken forwarding is an error for the leader and a warning for the others") {
  auto group = healthy_group(3);
  group.members[1].http_error = "Connection refused";
  CHECK(outline(group) == "warning forwarding host2:10008\n");
  group = healthy_group(3);
  group.members[2].uri = group.members[0].uri;
  CHECK(outline(group) == "error forwarding host1:10008\nwarning forwarding host3:10008\n");
  group.members[2].is_heard = false;  // its replacement may have taken over the URL
  CHECK(outline(group) == "error silent-member host3:10008\n");
}

TEST_CASE("of two groups, the node that is alone is told to give up its state") {
  auto group = healthy_group(3);
  group.configured_nodes.emplace_back("host4:10008");
  group.foreign_nodes = {{"orc4", "host4:10008"}};
  REQUIRE(outline(group) == "error second-group host4:10008\n");
  CHECK_THAT(examine_group(group).findings.front().remedy, Contains("if host4:10008 should join this group"));
  auto alone = healthy_group(1);
  alone.leader.clear();
  alone.foreign_nodes = group.foreign_nodes;
  REQUIRE(outline(alone) == "error second-group host4:10008\n");
  CHECK_THAT(examine_group(alone).findings.front().remedy, Contains("if this node should join that group"));
}

TEST_CASE("a node that joined without RaftNodes, or that has no Raft, has nothing to disagree with") {
  auto group = healthy_group(3);
  group.configured_nodes.clear();
  CHECK(outline(group).empty());
  CHECK(examine_group(group_of_one("", "", "")).findings.empty());
}

TEST_CASE("a member reads another's status back, and nothing else") {
  auto group = healthy_group(2);
  group.members[1].is_heard = false;
  group.members[1].lag = 7;
  group.members[1].silent_for = std::chrono::seconds(9);
  group.members[1].http_error = "\"quoted\"";
  const auto read = parse_group_status(group_status_json(group)).value_or(GroupStatus{});
  CHECK(members_json(read) == members_json(group));
  CHECK(read.members.at(1).silent_for == std::chrono::seconds(9));
  CHECK(read.members.at(1).http_error == "\"quoted\"");
  for (const auto* text : {"", "<html>", "[]", R"({"RaftAdvertise":7})"}) CHECK_FALSE(parse_group_status(text));
  CHECK(parse_group_status(R"({"RaftAdvertise":"a:1","Members":[1,{"Lag":"x"}]})"));
}
