// What has happened in the clusters, as Control::events() reports it.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "orchestrator/operation_types.hpp"
#include "topology/instance_key.hpp"
#include "topology/supervisor/members.hpp"

namespace orchestrator {

// Another server takes the writes: after a failover or a switchover, or after a change by hand.
struct MasterChanged {
  topology::InstanceKey master{};
  std::optional<topology::InstanceKey> previous{};  // nothing for the first master of a cluster
};

// One of these members differs from the server's previous event. They are what `status` shows, about once a second,
// except while the master is being replaced. The event of a drain precedes its OperationEnded.
struct MemberChanged {
  using Role = topology::supervisor::MemberStatus::Role;
  using State = topology::supervisor::MemberStatus::State;

  topology::InstanceKey server{};
  bool is_member = false;  // false if it has been forgotten, or has joined another cluster; the rest is then empty
  std::optional<topology::InstanceKey> source{};
  bool is_reachable = false;
  bool is_read_only = false;
  bool is_replicating = false;
  // These two are filled in once all nodes are of release 0.9. A replica can serve reads in the state `ok`.
  Role role = Role::none;
  State state = State::unknown;
};

// Also of a switchover, which has a record among the recoveries. Control::recovery() has the verdict.
struct RecoveryEnded {
  std::string uid{};
  topology::InstanceKey failed{};
  std::optional<topology::InstanceKey> successor{};
  bool is_successful = false;
};

// Control::operation() has the report. One that was refused or is unknown ends once more if its request is repeated.
struct OperationEnded {
  std::string id{};
  topology::InstanceKey instance{};
  OperationState state = OperationState::unknown;
};

struct Event {
  std::string revision{};  // to resume after this event
  std::chrono::sys_time<std::chrono::microseconds> at{};
  std::string cluster_alias{};  // as it is now; "" if the cluster is no longer known
  // A later release may add alternatives.
  std::variant<MasterChanged, MemberChanged, RecoveryEnded, OperationEnded> what{};
};

struct Events {
  std::vector<Event> events{};  // the oldest first
  std::string revision{};       // for the next call
  // A Subscription sets this if the events describe every member and master, so discard what you know.
  bool replaces_state = false;
};

}  // namespace orchestrator
