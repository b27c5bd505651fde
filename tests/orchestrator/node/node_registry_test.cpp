// Which version a group can use.
#include "node/node_registry.hpp"

#include "catch.hpp"

using namespace orchestrator;

namespace {

using Nodes = std::map<std::string, state::GroupNode>;

group::GroupStatus group_of(const std::vector<group::GroupMember>& members) {
  group::GroupStatus status;
  status.members = members;
  return status;
}

Nodes knowing(const std::map<std::string, std::uint64_t>& versions) {
  Nodes nodes;
  for (const auto& [name, version] : versions) {
    nodes.emplace(name, state::GroupNode{name, "", "", "", version});
  }
  return nodes;
}

constexpr auto voter = group::GroupMember::Kind::voter;
constexpr auto learner = group::GroupMember::Kind::learner;

}  // namespace

TEST_CASE("a group can use the version that all of its members know") {
  const auto two = group_of({{"a", "", voter, true}, {"b", "", voter, true}});
  CHECK(common_version(two, knowing({{"a", 3}, {"b", 3}})) == 3);
  CHECK(common_version(two, knowing({{"a", 4}, {"b", 3}})) == 3);
  CHECK(common_version(two, knowing({{"a", 3}, {"b", 3}, {"gone", 2}})) == 3);
}

TEST_CASE("a member that has not said what it knows, or is away, keeps the group where it is") {
  const auto two = group_of({{"a", "", voter, true}, {"b", "", voter, true}});
  CHECK_FALSE(common_version(two, knowing({{"a", 3}})));
  const auto away = group_of({{"a", "", voter, true}, {"b", "", voter, false}});
  CHECK_FALSE(common_version(away, knowing({{"a", 3}, {"b", 3}})));
  const auto joining = group_of({{"a", "", voter, true}, {"b", "", learner, true}});
  CHECK(common_version(joining, knowing({{"a", 3}, {"b", 2}})) == 2);
  CHECK_FALSE(common_version(group_of({}), knowing({{"a", 3}})));
}
