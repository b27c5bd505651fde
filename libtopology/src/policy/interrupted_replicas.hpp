// Finds the replicas that an interrupted recovery or operation has left stopped.
#pragma once

#include <vector>

#include "policy/repair_rules.hpp"

namespace topology::supervisor {

// Both are pure, and are for a cluster in which no recovery or operation is running.

// Removes the replicas from ClusterRecord::interrupted that run again, have restarted, or have failed by themselves.
void follow_interrupted_replicas(ClusterRecord& record, const FleetView& view);

// Starts the others. One that does not follow the record's writer gets only its applier back, so that it can be moved.
[[nodiscard]] std::vector<Repair> start_interrupted_replicas(const ClusterState& cluster);

}  // namespace topology::supervisor
