// The downtime by which earlier releases and scripts know a server that a recovery has lost.
#pragma once

#include "policy/failure_scope.hpp"
#include "policy/fleet_evidence.hpp"

namespace topology::supervisor {

// Null unless an operator has downtimed the server.
[[nodiscard]] inline const Downtime* operators_downtime(const FleetView& view, const InstanceKey& server) {
  const auto* const downtime = downtime_of(*view.annotations, server, view.now);
  return downtime != nullptr && downtime->reason != lost_in_recovery ? downtime : nullptr;
}

}  // namespace topology::supervisor
