// What speaks for and against a replica as its master's successor, as far as the orchestrator's own records say it.
#pragma once

#include "recovery/failure_scope.hpp"
#include "topology/recovery/choice.hpp"

namespace orchestrator {

// Whether the replica had been unreachable, or its receiver disconnected, for a while when its master was seen alive.
[[nodiscard]] bool was_not_receiving(const topology::Observation& replica, topology::SystemTime master_seen);

// The node was measured. Its state is left to whoever asks the server. Pure.
[[nodiscard]] topology::recovery::Contender contender_of(const topology::Node& node, const FleetView& view,
                                                         const RecoverySettings& settings);

}  // namespace orchestrator
