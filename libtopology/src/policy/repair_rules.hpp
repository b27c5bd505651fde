// Finds what has left a cluster less safe than its operators want, and the changes that undo it.
#pragma once

#include <functional>

#include "policy/cluster_record.hpp"
#include "policy/deposed_master.hpp"
#include "policy/failure_scope.hpp"
#include "policy/holds.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

struct Repair {
  ReadinessPoint point{};  // the finding, with the server to change
  // What to change, given the server's state just before; nothing if the server no longer needs it. Empty while nothing
  // can be done.
  std::function<mysql::Changes(const ServerState&)> changes{};
  bool is_automatic = false;      // the policy allows it without an operator
  std::chrono::seconds delay{0};  // for which the finding must last before an automatic repair
  Activity activity = Activity::repair;
  bool lowers_role = false;  // see KeptValue::is_being_lowered
};

// Enables or disables the semi-sync role of a replica that still replicates as it was seen to.
[[nodiscard]] mysql::Changes set_replica_role(const ServerState& state, const ReplicationChannel& seen,
                                              mysql::SemiSyncReplica role);

// The record is of the cluster's present master. Servers that are downtimed or in maintenance are left out, and so is
// the whole cluster if its master is. Pure.
[[nodiscard]] std::vector<Repair> repairs_of(const Cluster& cluster, const ClusterRecord& record, const FleetView& view,
                                             const SupervisorPolicy& policy);

// A successor that crashed before its channel was removed returns as a replica of `old_master`, the root of `cluster`.
// Without that channel it is a restarted master like any other. While it is down, there is only a finding. Pure.
[[nodiscard]] std::vector<Repair> finish_promotion(const Cluster& cluster, const DeposedMaster& old_master,
                                                   const FleetView& view, const SupervisorPolicy& policy);
// The same for the writer of a write term, wherever the channel has put it in the topology. Pure.
[[nodiscard]] std::vector<Repair> remove_former_source(const Cluster& cluster, const FleetView& view);

}  // namespace topology::supervisor
