// The state of each server that belongs to a cluster.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/enum_names.hpp"
#include "topology/instance_key.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

// A server stays a member until it is forgotten, joins another cluster, or gets an alias of its own.
struct MemberStatus {
  enum class Role { none, master, replica, old_master };
  BOOST_DESCRIBE_NESTED_ENUM(Role, none, master, replica, old_master)
  // If several apply, the first one counts; `joining` takes the place of `outside`.
  enum class State {
    unknown,     // it has not been probed recently
    rebuilding,  // its data is being replaced
    incomplete,  // a rebuild has begun and not ended
    drained,
    downtimed,  // by an operator
    unreachable,
    diverged,  // it has transactions that the master lacks, or GTIDs that a rebuild has destroyed
    outside,   // it does not replicate from the cluster
    broken,    // its replication has failed
    writable,  // although it is a replica
    stopped,
    lagging,
    ok,
    joining,  // it is being added, and has not replicated yet
  };
  BOOST_DESCRIBE_NESTED_ENUM(State, unknown, rebuilding, incomplete, drained, downtimed, unreachable, diverged, outside,
                             broken, writable, stopped, lagging, ok, joining)
  enum class SemiSync { off, source, replica };
  BOOST_DESCRIBE_NESTED_ENUM(SemiSync, off, source, replica)

  InstanceKey key{};
  Role role = Role::none;
  State state = State::unknown;
  SemiSync semi_sync = SemiSync::off;  // the role that is in effect
  std::optional<InstanceKey> source{};
  std::optional<std::chrono::seconds> lag{};
  std::string problem{};          // follows the server's name; "" if the state is intended
  std::string remedy{};           // a complete command in it has passed its dry run
  std::vector<Action> actions{};  // that the remedy names
  bool is_stream = false;         // it is published for the readers of the binary log

  void set_remedy(Remedy value) {
    remedy = std::move(value.text);
    actions = std::move(value.actions);
  }
};

// The top server of a standby, or of another tree that replicates from the cluster without belonging to it.
struct GuestStatus {
  InstanceKey key{};
  InstanceKey source{};  // as its channel names it
  bool is_standby = false;
  bool is_replicating = false;
  std::optional<std::chrono::seconds> lag{};  // if it does not replicate, the time since it last did
};

// What set-source has declared.
struct SourceStatus {
  InstanceKey server{};
  bool is_standby = false;
  std::optional<std::chrono::seconds> lag{};  // see GuestStatus
};

// The cluster with which this one is paired. Unless its group answers, only the names are known.
struct OtherSiteStatus {
  std::string alias{};
  InstanceKey master{};
  bool is_standby = false;
  bool takes_writes = false;
  bool answers = false;
};

// In the order of the enumerators.
inline constexpr auto member_role_names = enum_names<MemberStatus::Role>;
inline constexpr auto member_state_names = enum_names<MemberStatus::State>;
inline constexpr auto member_semi_sync_names = enum_names<MemberStatus::SemiSync>;

[[nodiscard]] constexpr std::string_view to_string(MemberStatus::Role role) {
  return enum_name(role);
}
[[nodiscard]] constexpr std::string_view to_string(MemberStatus::State state) {
  return enum_name(state);
}
[[nodiscard]] constexpr std::string_view to_string(MemberStatus::SemiSync role) {
  return enum_name(role);
}

// Whether a downtime with this reason was set by a drain.
[[nodiscard]] bool is_drain_reason(std::string_view reason);

}  // namespace topology::supervisor
