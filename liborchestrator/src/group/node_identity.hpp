// What two nodes tell each other to find out whether they belong to the same group.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "consensus/configuration.hpp"
#include "consensus/transport.hpp"
#include "group/group_record.hpp"

namespace orchestrator::group {

struct NodeIdentity {
  consensus::NodeId id;
  std::string address;
  GroupRecord group;
  consensus::Configuration configuration;  // without voters: the node has no group
  consensus::NodeId leader;                // empty while none is known
  bool is_configuration_committed = false;
  consensus::Term last_term;  // of its log
  consensus::Index last_index;
  std::string api_key{};  // see GroupOptions

  friend bool operator==(const NodeIdentity&, const NodeIdentity&) = default;
};

// What another node is to this one.
enum class Relation {
  none,         // one of the two has no group
  same_group,   // also if one of the two has been removed from it
  successor,    // its group was refounded or restored from this node's
  predecessor,  // the reverse
  foreign,
};

// Names prove nothing. A member id contains the random incarnation of a log, so two configurations that share an id
// belong to one group, even one that has no group id yet.
[[nodiscard]] Relation relation_of(const NodeIdentity& other, const NodeIdentity& self);

// Whether the other node names the id of this one or of one of its members, which it cannot have guessed.
[[nodiscard]] bool knows_of(const NodeIdentity& other, const NodeIdentity& self);
// For a stranger: names instead of ids, and no key. The group's id still tells the relation.
[[nodiscard]] NodeIdentity without_secrets(NodeIdentity identity);

// Request and answer have the same form, which no request of libconsensus has. Later releases may append fields.
[[nodiscard]] std::string encode(const NodeIdentity& identity);
[[nodiscard]] std::optional<NodeIdentity> decode_identity(std::string_view bytes);

// Tells the node at the address who this one is, and returns its answer. Errors: those of Transport::request();
// Errc::incompatible from a node of an older release.
[[nodiscard]] boost::asio::awaitable<consensus::Result<NodeIdentity>> exchange_identities(
    consensus::Transport& transport, std::string address, NodeIdentity self, consensus::Duration timeout);

}  // namespace orchestrator::group
