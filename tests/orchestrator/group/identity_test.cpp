// Who belongs to which group, and the decisions that follow from it.
#include "catch.hpp"
#include "group/membership_rules.hpp"
#include "group/old_group_check.hpp"

namespace identity_test {

using namespace orchestrator::group;
using namespace std::chrono_literals;
using consensus::Errc;
using consensus::make_error;
using consensus::NodeId;

namespace {

// The first id is the node's own. A member's address is its name.
NodeIdentity node(const std::vector<std::string>& voters, const std::string& group_id = "") {
  NodeIdentity identity;
  identity.id = NodeId(voters.front());
  identity.address = consensus::member_name(identity.id);
  identity.group.id = group_id;
  for (const auto& id : voters) identity.configuration.voters.push_back({NodeId(id), id.substr(0, 1)});
  std::ranges::sort(identity.configuration.voters);
  return identity;
}

std::vector<GroupMember> voters(int heard, milliseconds silence) {
  std::vector<GroupMember> members(static_cast<std::size_t>(heard), {"heard", "", GroupMember::Kind::voter, true});
  members.push_back({"silent", "", GroupMember::Kind::voter, false, {}, silence});
  return members;
}

bool mentions(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("Groups are told apart by member ids and group ids, never by names") {
  const auto self = node({"a/1", "b/1"});
  CHECK(relation_of(node({"b/1", "a/1"}), self) == Relation::same_group);
  CHECK(relation_of(node({"b/1", "c/1"}), self) == Relation::same_group);
  CHECK(relation_of(node({"b/2", "a/2"}), self) == Relation::foreign);
  CHECK(relation_of(node({"x/1"}, "g"), node({"a/1"}, "g")) == Relation::same_group);
  CHECK(relation_of(node({"a/2"}, "h"), node({"a/1"}, "g")) == Relation::foreign);
  CHECK(relation_of({}, self) == Relation::none);
  CHECK(relation_of(self, {}) == Relation::none);
}

TEST_CASE("A refounded group is the successor of old members, also of those that it never knew") {
  auto refounded = node({"a/2"}, "new");
  refounded.group.former_groups = {"old"};
  refounded.group.former_members = {"a/1", "b/1"};
  CHECK(relation_of(refounded, node({"b/1", "a/1"})) == Relation::successor);
  CHECK(relation_of(refounded, node({"c/1", "b/1"})) == Relation::successor);
  CHECK(relation_of(refounded, node({"d/1"}, "old")) == Relation::successor);
  CHECK(relation_of(node({"b/1", "a/1"}), refounded) == Relation::predecessor);
  CHECK(relation_of(refounded, node({"b/3", "a/3"})) == Relation::foreign);
}

TEST_CASE("An identity survives its encoding, may be extended, and is refused when cut short") {
  auto identity = node({"a/1", "b/1"}, "g");
  identity.group = {"g", {"f"}, {"a/0"}, {"a"}, {"c/1"}, 3};
  identity.leader = NodeId("b/1");
  identity.is_configuration_committed = true;
  identity.last_term = consensus::Term(2);
  identity.last_index = consensus::Index(1ULL << 51U);
  const auto bytes = encode(identity);
  CHECK(decode_identity(bytes) == identity);
  CHECK(decode_identity(bytes + "more") == identity);
  const auto size_in_0_7 = bytes.size() - 1;  // without the length of the empty key
  CHECK(decode_identity(bytes.substr(0, size_in_0_7)) == identity);
  for (std::size_t size = 0; size < size_in_0_7; ++size) CHECK_FALSE(decode_identity(bytes.substr(0, size)));
}

TEST_CASE("Only a sole voter gives way to another group, and of two sole voters only one") {
  const ConfiguredAddresses listed{.nodes = {"a", "b"}, .join = {}};
  CHECK(must_give_way(node({"a/1"}), node({"b/1", "c/1"}), "b", listed));
  CHECK(must_give_way(node({"b/1"}), node({"a/1"}), "a", listed));
  CHECK_FALSE(must_give_way(node({"a/1"}), node({"b/1"}), "b", listed));
  CHECK(must_give_way(node({"a/1"}), node({"b/1"}), "b", {.nodes = {}, .join = {"b"}}));
  CHECK_FALSE(must_give_way(node({"a/1", "d/1"}), node({"b/1", "c/1"}), "b", {.nodes = {}, .join = {"b"}}));
}

TEST_CASE("A silent voter is removed only after the set time and with a replacement") {
  CHECK(replaced_voter(voters(3, 10s), {10s, 3, 3}) == "silent");
  CHECK(replaced_voter(voters(3, 10s), {10s, 4, 3}) == "silent");  // the replacement came first
  CHECK(replaced_voter(voters(3, 10s), {10s, 3, 0}) == "silent");
  CHECK_FALSE(replaced_voter(voters(3, 9s), {10s, 3, 3}));
  CHECK_FALSE(replaced_voter(voters(3, 10s), {0s, 3, 3}));
  CHECK_FALSE(replaced_voter(voters(2, 10s), {10s, 3, 0}));
  CHECK_FALSE(replaced_voter(voters(3, 10s), {10s, 4, 4}));
  CHECK_FALSE(replaced_voter(voters(4, 10s), {10s, 5, 3}));  // the group has grown through RaftJoin
  CHECK_FALSE(replaced_voter(voters(4, 10s), {10s, 0, 0}));
}

TEST_CASE("Refounding is refused while a quorum may be alive or another survivor is ahead") {
  const auto survivor = node({"a/1", "b/1", "c/1", "d/1", "e/1"});
  auto other = node({"b/1", "a/1", "c/1", "d/1", "e/1"});
  const auto dead = make_error(Errc::connection_failed, "refused");
  CHECK(refound_blocker(survivor, {{"b", other}, {"c", dead}, {"d", node({"d/2", "e/2"})}}).empty());
  for (const Errc code : {Errc::incompatible, Errc::tls_failed, Errc::outcome_unknown}) {
    CHECK(mentions(refound_blocker(survivor, {{"b", other}, {"c", make_error(code, "")}}), "a quorum is alive"));
  }
  other.last_index = consensus::Index(9);
  CHECK(mentions(refound_blocker(survivor, {{"b", other}}), "b has a newer log"));
  other.leader = NodeId("c/1");
  CHECK(mentions(refound_blocker(survivor, {{"b", other}}), "has a leader"));
}

}  // namespace identity_test
