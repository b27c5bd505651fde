// The state of each server that belongs to a cluster.
#pragma once

#include <array>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/remedy.hpp"

namespace topology::supervisor {

// A server stays a member until it is forgotten, joins another cluster, or gets an alias of its own.
struct MemberStatus {
  enum class Role { none, master, replica, old_master };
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
  enum class SemiSync { off, source, replica };

  InstanceKey key{};
  Role role = Role::none;
  State state = State::unknown;
  SemiSync semi_sync = SemiSync::off;  // the role that is in effect
  std::optional<InstanceKey> source{};
  std::optional<std::chrono::seconds> lag{};
  std::string problem{};          // follows the server's name; "" if the state is intended
  std::string remedy{};           // a complete command in it has passed its dry run
  std::vector<Action> actions{};  // that the remedy names

  void set_remedy(Remedy value) {
    remedy = std::move(value.text);
    actions = std::move(value.actions);
  }
};

// In the order of the enumerators.
inline constexpr auto member_role_names = std::to_array<std::string_view>({"none", "master", "replica", "old-master"});
inline constexpr auto member_state_names = std::to_array<std::string_view>(
    {"unknown", "rebuilding", "incomplete", "drained", "downtimed", "unreachable", "diverged", "outside", "broken",
     "writable", "stopped", "lagging", "ok", "joining"});
inline constexpr auto member_semi_sync_names = std::to_array<std::string_view>({"off", "source", "replica"});

[[nodiscard]] constexpr std::string_view to_string(MemberStatus::Role role) {
  return member_role_names.at(static_cast<std::size_t>(role));
}
[[nodiscard]] constexpr std::string_view to_string(MemberStatus::State state) {
  return member_state_names.at(static_cast<std::size_t>(state));
}
[[nodiscard]] constexpr std::string_view to_string(MemberStatus::SemiSync role) {
  return member_semi_sync_names.at(static_cast<std::size_t>(role));
}

// Whether a downtime with this reason was set by a drain.
[[nodiscard]] bool is_drain_reason(std::string_view reason);

}  // namespace topology::supervisor
