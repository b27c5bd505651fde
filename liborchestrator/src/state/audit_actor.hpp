// Who has done what an audit entry records.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

#include "state/records.hpp"

namespace orchestrator::state {

// The entries of the leader's own actions are stored without an actor. Their types begin with one of these prefixes.
inline constexpr std::array<std::string_view, 3> automatic_audit_types{"automatic-", "protection-", "recover-dead-"};
inline constexpr std::string_view automatic_actor = "orchestrator";

[[nodiscard]] inline std::string_view actor_of(const Audit& entry) {
  const auto is_prefix = [&entry](std::string_view prefix) { return entry.type.starts_with(prefix); };
  return entry.actor.empty() && std::ranges::any_of(automatic_audit_types, is_prefix) ? automatic_actor
                                                                                      : std::string_view(entry.actor);
}

}  // namespace orchestrator::state
