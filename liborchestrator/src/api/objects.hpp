// The small JSON objects of the legacy interface.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/observation.hpp"
#include "views/key_json.hpp"

namespace orchestrator::api {

struct KeyValuePair {
  std::string key;
  std::string value;
};

// This process as a member of a fleet of servers.
struct NodeIdentity {
  std::string hostname;
  std::string token;  // made anew at each start
  std::string app_version;
  std::string command;     // "http"
  std::string db_backend;  // what keeps the state, e.g. the SQLite file
  topology::SystemTime started_at{};
};

enum class GroupRole { leader, follower, candidate, shutdown };

struct MemberStatus {
  std::string name;
  std::string address;
  bool is_voter = true;
  bool is_heard = false;
  std::optional<std::uint64_t> lag{};                // in committed entries; only the leader knows
  std::optional<std::chrono::seconds> silent_for{};  // while it is not heard
  std::string uri{};                                 // where it says that it serves HTTP; "" until it has
  std::string http_error{};  // why it does not answer there; "" when it does, or has not been asked
  bool is_low_on_space = false;
  // The leader finds these out.
  std::string other_settings{};         // the keys in which it differs from the leader, separated by commas
  std::string login_error{};            // of a database server that refuses it
  bool has_previous_login = false;      // which that server accepts
  std::string expiring_certificates{};  // see describe_expiring()
};

// A node at a configured address that belongs to another group.
struct ForeignNode {
  std::string name;
  std::string address;
};

// The Raft group as this node sees it; a server by itself is the leader of a group of one.
struct GroupStatus {
  GroupRole role = GroupRole::leader;
  std::string bind;       // RaftBind
  std::string advertise;  // RaftAdvertise
  std::string leader;     // address; "" when none is known
  std::string leader_uri;
  std::vector<std::string> peers;
  std::vector<std::string> healthy_members;
  enum class Quorum { lost, present } quorum = Quorum::present;
  std::optional<NodeIdentity> active_node{};  // the server whose turn it is, if it is another one
  std::vector<MemberStatus> members{};        // none without RaftEnabled
  std::string leader_hostname{};              // if another node leads

  // Only with RaftEnabled.
  std::string name{};
  std::string group_id{};       // "" while it is not known
  std::string leader_prefix{};  // the leader's URLPrefix
  // The members' is_heard, lag and silent_for are the leader's. Followers do not hear each other.
  bool has_leader_view = false;
  std::vector<std::string> configured_nodes{};  // RaftNodes
  std::vector<ForeignNode> foreign_nodes{};

  std::string expiring_certificates{};  // of a server without RaftEnabled
};

[[nodiscard]] std::string_view to_string(GroupRole role) noexcept;  // "Leader" …

// Answers for a server by itself: the leader, its only peer, all healthy.
[[nodiscard]] GroupStatus group_of_one(const std::string& bind, const std::string& advertise,
                                       const std::string& leader_uri);

struct Health {
  std::string trouble;  // "" when healthy
  topology::SystemTime now{};
};

// What a configuration says of automated recoveries.
struct RecoveryFilters {
  std::vector<std::string> master_clusters;
  std::vector<std::string> intermediate_master_clusters;
  std::vector<std::string> ignored_hostnames;
};

[[nodiscard]] std::string health_status_json(const Health& health, const NodeIdentity& node, const GroupStatus& group);
[[nodiscard]] std::string recovery_filters_json(const RecoveryFilters& filters);
// null when there are none.
[[nodiscard]] std::string pairs_json(const std::vector<KeyValuePair>& pairs);
[[nodiscard]] std::string texts_json(const std::vector<std::string>& texts);

}  // namespace orchestrator::api
