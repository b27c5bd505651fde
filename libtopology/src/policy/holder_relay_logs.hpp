// Records which holders of a cluster's acknowledged commits no longer need their relay logs.
//
// A failover waits for a moved or reset holder, unless it is in CommitHolders::in_baseline.
// See docs/develop/decisions/0023-durability-is-declared.md.
#pragma once

#include "policy/failure_scope.hpp"

namespace topology::supervisor {

// From a state that an operation or a recovery has just read. Returns whether the record has changed.
bool note_relay_log(ClusterRecord& record, const Topology& topology, const ServerState& replica);

// The others work from the probes. `earlier` is the topology at the previous call, and `ping` the master's latest.

// A holder that has connected again after its relay log was deleted looks intact, but may take long to fetch the same
// transactions. If it has less than before, the master's transactions join the baseline.
void note_refetching(ClusterRecord& record, const Topology& topology, const Topology& earlier,
                     const std::optional<MasterLastSeen>& ping);

// Only while no operation or recovery runs in the cluster.
void follow_relay_logs(ClusterRecord& record, const FleetView& view, const Topology& earlier,
                       const std::optional<MasterLastSeen>& ping);

}  // namespace topology::supervisor
