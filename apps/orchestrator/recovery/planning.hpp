// Says what a recovery would choose now, without touching any server.
#pragma once

#include <string>

#include "configuration/configuration.hpp"
#include "recovery/failure_scope.hpp"
#include "recovery/recovery_run.hpp"
#include "topology/recovery/choice.hpp"

namespace orchestrator {

// Of a server whose last check failed.
[[nodiscard]] std::string why_silent(const topology::CheckStatus& check);

// The failure with its policy, as a recovery gets it.
[[nodiscard]] topology::recovery::MasterFailure ordered_master_failure(const FleetView& view,
                                                                       const FailureDetails& details,
                                                                       const Configuration& configuration,
                                                                       const RecoveryOrder& order);

// The same, with the latest observations in place of what a recovery would read from the replicas. Pure.
[[nodiscard]] topology::recovery::MasterFailure observed_master_failure(const FleetView& view,
                                                                        const FailureDetails& details,
                                                                        const Configuration& configuration,
                                                                        const RecoveryOrder& order);

// By the same rules as a recovery, on the latest observations. For a dead intermediate master there is a verdict for
// each of its replicas, which names the new source. Pure.
[[nodiscard]] topology::recovery::Choice planned_choice(const FleetView& view, const FailureDetails& details,
                                                        const Configuration& configuration, const RecoveryOrder& order);

}  // namespace orchestrator
