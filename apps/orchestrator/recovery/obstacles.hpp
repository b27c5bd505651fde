// Says why a failure is not recovered automatically.
#pragma once

#include <string>
#include <vector>

#include "api/recoveries.hpp"
#include "topology/analysis.hpp"

namespace orchestrator {

// Whether other servers can take its place: that of a master or intermediate master that is lost, or of one that its
// replicas cannot connect to. Members of replication groups are left to MySQL.
[[nodiscard]] bool can_replace(const topology::Finding& finding) noexcept;
// Whether a recovery of this failure changes servers here: also that of a master which is only read-only.
[[nodiscard]] bool can_recover(const topology::Finding& finding) noexcept;

enum class GlobalRecoveries { enabled, disabled, unknown };  // unknown: the state cannot be read

// Empty when nothing but a recovery under way, or a recent one, can keep it from starting. Pure.
[[nodiscard]] std::vector<api::Blocker> obstacles_to(const topology::Finding& finding, GlobalRecoveries recoveries);

// "reason (remedy); reason".
[[nodiscard]] std::string to_text(const std::vector<api::Blocker>& blockers);

}  // namespace orchestrator
