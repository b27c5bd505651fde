// What the state remembers.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/promotion_rule.hpp"
#include "topology/supervisor/records.hpp"

namespace orchestrator::state {

using topology::supervisor::Acknowledgement;
using topology::supervisor::Candidate;
using topology::supervisor::Detection;
using topology::supervisor::Downtime;
using topology::supervisor::Maintenance;
using topology::supervisor::Recovery;
using topology::supervisor::RecoveryStep;
using topology::supervisor::Time;

using topology::InstanceKey;
using topology::PromotionRule;

// --- The fleet --------------------------------------------------------------------------------------------------

// One known instance. Its master is default-made when it has none.
struct InstanceRecord {
  InstanceKey key{};
  std::string cluster_id{};
  InstanceKey master_key{};
  std::string server_uuid{};
  Time last_seen{};
  std::string record{};  // all that was measured, as text that only the caller understands

  friend bool operator==(const InstanceRecord&, const InstanceRecord&) = default;
};

// The id stays when the name, that of the master, changes.
struct ClusterRecord {
  std::string id{};
  std::string name{};
  std::string alias{};
  std::string domain{};

  friend bool operator==(const ClusterRecord&, const ClusterRecord&) = default;
};

// An alias that a person gave; it wins over the one that was detected.
struct ClusterAlias {
  std::string cluster_id{};
  std::string alias{};

  friend bool operator==(const ClusterAlias&, const ClusterAlias&) = default;
};

struct HostnameResolve {
  std::string hostname{};
  std::string resolved{};
  Time resolved_at{};

  friend bool operator==(const HostnameResolve&, const HostnameResolve&) = default;
};

// The name that replicas are told to use for a host.
struct HostnameUnresolve {
  std::string hostname{};
  std::string unresolved{};
  Time registered_at{};

  friend bool operator==(const HostnameUnresolve&, const HostnameUnresolve&) = default;
};

// A pair of the internal key-value map.
struct KeyValue {
  std::string key{};
  std::string value{};

  friend bool operator==(const KeyValue&, const KeyValue&) = default;
};

// One instance's place in a picture of all topologies that was taken at a time.
struct PastInstance {
  Time taken_at{};
  InstanceKey key{};
  InstanceKey master_key{};
  std::string cluster_id{};
  std::string cluster_name{};

  friend bool operator==(const PastInstance&, const PastInstance&) = default;
};

struct InstanceStatus {
  bool reachable = false;
  bool read_only = false;
  bool replicating = false;

  friend bool operator==(const InstanceStatus&, const InstanceStatus&) = default;
};

// Where and how an instance was from this time until its next event. Without a cluster: it was forgotten.
struct TopologyEvent {
  InstanceKey key{};
  Time at{};
  std::string cluster_id{};
  InstanceKey master_key{};
  InstanceStatus status{};

  friend bool operator==(const TopologyEvent&, const TopologyEvent&) = default;
};

// --- What operators say about instances -------------------------------------------------------------------------

struct Tag {
  InstanceKey key{};
  std::string name{};
  std::string value{};

  friend bool operator==(const Tag&, const Tag&) = default;
};

struct PoolInstance {
  std::string pool{};
  InstanceKey key{};
  Time registered_at{};

  friend bool operator==(const PoolInstance&, const PoolInstance&) = default;
};

// --- Failures and recoveries ------------------------------------------------------------------------------------

// A recovery that was wanted and not allowed.
struct BlockedRecovery {
  InstanceKey key{};
  std::string cluster_id{};
  std::string cluster_name{};
  std::string analysis{};
  Time blocked_at{};
  std::uint64_t blocking_recovery_id = 0;

  friend bool operator==(const BlockedRecovery&, const BlockedRecovery&) = default;
};

// --- Records of use ---------------------------------------------------------------------------------------------

struct Audit {
  std::uint64_t id = 0;
  Time at{};
  std::string type{};
  InstanceKey key{};
  std::string cluster_name{};
  std::string message{};
  std::string actor{};  // the authenticated user; "" when there was none
  std::string cluster_id{};

  friend bool operator==(const Audit&, const Audit&) = default;
};

// A planned operation or a drain that an operator has asked for.
struct Operation {
  std::string id{};
  std::string name{};
  InstanceKey key{};
  std::string cluster_id{};
  std::string requested_by{};
  std::string request{};  // tells a repetition from another request with the same id
  Time begun_at{};
  // The others are set when it has ended, and are those of the answer to the request.
  Time ended_at{};
  std::string outcome{};  // a name of OperationState
  // A name of ControlErrc; "" after a success. Until the end: the error if the leader is lost without a journal.
  std::string error{};
  std::string message{};
  std::string refusal{};
  bool has_errors = false;
  std::string report{};  // JSON

  [[nodiscard]] bool has_ended() const { return ended_at != Time{}; }
  friend bool operator==(const Operation&, const Operation&) = default;
};

// The master that the latest event of a cluster has named.
struct ClusterMaster {
  std::string cluster_id{};
  InstanceKey key{};

  friend bool operator==(const ClusterMaster&, const ClusterMaster&) = default;
};

// A member of a cluster as its latest event has described it.
struct Member {
  std::string cluster_id{};
  InstanceKey key{};
  std::string role{};   // a name of MemberStatus::Role
  std::string state{};  // a name of MemberStatus::State; "" if the server has left the cluster
  InstanceKey source{};
  InstanceStatus status{};

  friend bool operator==(const Member&, const Member&) = default;
};

// Stored as these numbers.
enum class EventKind : std::uint8_t { master_changed, member_changed, recovery_ended, operation_ended };

// An entry of the log that Control::events() reads. Ids have no gaps.
struct Event {
  std::uint64_t id = 0;
  Time at{};
  EventKind kind = EventKind::master_changed;
  std::string cluster_id{};
  InstanceKey key{};
  InstanceKey other{};      // the previous master, the member's source, or the successor
  InstanceStatus status{};  // of a member
  bool is_member = false;
  std::string subject{};  // the recovery's uid, the operation's id, or the member's role
  std::string outcome{};  // the state of an operation or a member, or "done" or "failed" for a recovery

  friend bool operator==(const Event&, const Event&) = default;
};

// The secret itself is not kept, only a digest of it, which is empty until the token is acquired.
struct AccessToken {
  std::string public_token{};
  std::string secret_digest{};
  std::string owner{};
  Time generated_at{};
  Time acquired_at{};

  friend bool operator==(const AccessToken&, const AccessToken&) = default;
};

// What a node of the group has said of itself, so that every other one knows where it serves HTTP and what it can read.
struct GroupNode {
  std::string name;  // in the group
  std::string uri;   // "http://host:port"
  std::string hostname;
  std::string program_version;
  std::uint64_t state_version = 0;

  friend bool operator==(const GroupNode&, const GroupNode&) = default;
};

// A number that the state keeps for itself: the group's version, the latest id of a table, a switch.
struct Number {
  std::string name{};
  std::uint64_t value = 0;

  friend bool operator==(const Number&, const Number&) = default;
};

}  // namespace orchestrator::state
