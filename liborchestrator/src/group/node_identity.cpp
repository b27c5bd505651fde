// Compares the identities of nodes, and sends them.
#include "group/node_identity.hpp"

#include <algorithm>
#include <utility>

#include "consensus/node.hpp"
#include "net/try.hpp"
#include "state/bytes.hpp"

namespace orchestrator::group {

using namespace consensus;

namespace {

// The requests of libconsensus begin with their version, the byte 1.
constexpr std::string_view identity_header = "identity";

std::vector<std::string> known_ids(const NodeIdentity& node) {
  std::vector<std::string> ids{node.id.name()};
  for (const Member& member : node.configuration.members()) ids.push_back(member.id.name());
  return ids;
}

bool overlap(const std::vector<std::string>& left, const std::vector<std::string>& right) {
  return std::ranges::find_first_of(left, right) != left.end();
}

bool has_replaced(const GroupRecord& group, const NodeIdentity& node) {
  return overlap(group.former_groups, {node.group.id}) || overlap(group.former_members, known_ids(node));
}

}  // namespace

Relation relation_of(const NodeIdentity& other, const NodeIdentity& self) {
  if (other.configuration.voters.empty() || self.configuration.voters.empty()) return Relation::none;
  const bool has_same_id = !self.group.id.empty() && self.group.id == other.group.id;
  if (has_same_id || overlap(known_ids(other), known_ids(self))) return Relation::same_group;
  if (has_replaced(other.group, self)) return Relation::successor;
  return has_replaced(self.group, other) ? Relation::predecessor : Relation::foreign;
}

bool knows_of(const NodeIdentity& other, const NodeIdentity& self) {
  return overlap(known_ids(other), known_ids(self)) || overlap(other.group.former_members, known_ids(self));
}

NodeIdentity without_secrets(NodeIdentity identity) {
  const auto hide = [](NodeId& id) { id = NodeId(std::string(member_name(id))); };
  hide(identity.id);
  hide(identity.leader);
  for (Member& voter : identity.configuration.voters) hide(voter.id);
  identity.configuration.learners.clear();
  identity.group.former_members.clear();
  identity.group.removed_members.clear();
  identity.api_key.clear();
  return identity;
}

std::string encode(const NodeIdentity& identity) {
  std::string bytes(identity_header);
  state::append_text(bytes, identity.id.name());
  state::append_text(bytes, identity.address);
  state::append_text(bytes, encode(identity.group));
  const Payload configuration = identity.configuration.voters.empty() ? Payload() : encode(identity.configuration);
  state::append_text(bytes, configuration.view());
  state::append_text(bytes, identity.leader.name());
  state::append_number(bytes, identity.is_configuration_committed ? 1 : 0);
  state::append_number(bytes, identity.last_term.value());
  state::append_number(bytes, identity.last_index.value());
  state::append_text(bytes, identity.api_key);
  return bytes;
}

std::optional<NodeIdentity> decode_identity(std::string_view bytes) {
  if (!bytes.starts_with(identity_header)) return std::nullopt;
  state::ByteReader reader(bytes.substr(identity_header.size()));
  NodeIdentity identity;
  identity.id = NodeId(std::string(reader.text()));
  identity.address = reader.text();
  auto group = decode_group_record(reader.text());
  if (!group) return std::nullopt;
  identity.group = std::move(*group);
  if (const std::string_view members = reader.text(); !members.empty()) {
    auto configuration = decode_configuration(members);
    if (!configuration) return std::nullopt;
    identity.configuration = std::move(*configuration);
  }
  identity.leader = NodeId(std::string(reader.text()));
  identity.is_configuration_committed = reader.number() != 0;
  identity.last_term = Term(reader.number());
  identity.last_index = Index(reader.number());
  if (!reader.ok()) return std::nullopt;
  identity.api_key = reader.text();  // 0.7 sends none
  return identity;
}

boost::asio::awaitable<Result<NodeIdentity>> exchange_identities(Transport& transport, std::string address,
                                                                 NodeIdentity self, Duration timeout) {
  std::string request = encode(self);
  CO_TRY_ASSIGN(const auto answer, co_await transport.request(std::move(address), std::move(request), timeout));
  std::optional<NodeIdentity> identity = decode_identity(answer);
  if (!identity) co_return make_error(Errc::malformed, "the identity of a node");
  co_return std::move(*identity);
}

}  // namespace orchestrator::group
