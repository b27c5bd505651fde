// What speaks for and against a replica as its master's successor, as far as the orchestrator's own records say it.
#pragma once

#include "policy/failure_scope.hpp"
#include "topology/recovery/choice.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// The node was measured. Its state is left to whoever asks the server. `master_seen` is the last ping of
// its master, which may be later than the last probe. Pure.
[[nodiscard]] recovery::Contender contender_of(const Node& node, const FleetView& view,
                                               const SupervisorPolicy& settings, SystemTime master_seen = {});

}  // namespace topology::supervisor
