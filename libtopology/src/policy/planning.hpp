// Says what a recovery would choose now, without touching any server.
#pragma once

#include <string>

#include "policy/failure_scope.hpp"
#include "topology/recovery/choice.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Of a server whose last check failed.
[[nodiscard]] std::string why_silent(const CheckStatus& check);

// The failure with its policy, as a recovery gets it.
[[nodiscard]] recovery::MasterFailure ordered_master_failure(const FleetView& view, const FailureDetails& details,
                                                             const RecoveryOrder& order);

// The same, with the latest observations in place of what a recovery would read from the replicas. Pure.
[[nodiscard]] recovery::MasterFailure observed_master_failure(const FleetView& view, const FailureDetails& details,
                                                              const RecoveryOrder& order);

// By the same rules as a recovery, on the latest observations. For a dead intermediate master there is a verdict for
// each of its replicas, which names the new source. Pure.
[[nodiscard]] recovery::Choice planned_choice(const FleetView& view, const FailureDetails& details,
                                              const RecoveryOrder& order);

// Gives each server the state of its last probe.
void add_observed_states(const Topology& topology, std::vector<recovery::Contender>& contenders);

}  // namespace topology::supervisor
