// Chooses the replica from which change data capture and other readers get a cluster's binary log.
//
// Whatever a replica of the write term has received may have been acknowledged, so a successor must have it. A reader
// of that replica therefore gets no transaction that the cluster later lacks. A reader of the master can.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// All of these are pure.

[[nodiscard]] bool has_new_logs(const Node& server, const FleetView& view, const SupervisorPolicy& policy);

// Keeps the present stream replica while it qualifies. Otherwise takes the one with the oldest binary logs, once that
// has applied what the present one has logged. Without such a replica the choice stays. `master` is writable, or the
// master of a standby.
void follow_stream(ClusterRecord& record, const Node& master, const FleetView& view, const SupervisorPolicy& policy);

// Whether another replica could take the place of this one.
[[nodiscard]] bool can_move_stream(const ClusterRecord& record, const FleetView& view);

// Rules of plan(): the readers of the former stream replica are disconnected, so that they look up the next one.
[[nodiscard]] std::vector<Repair> serve_readers(const ClusterState& state);

}  // namespace topology::supervisor
