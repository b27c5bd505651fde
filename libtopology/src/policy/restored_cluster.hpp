// The hold on a cluster whose record comes from a backup. All functions are pure.
//
// Any member may have been the writer since the backup. So nothing automatic happens in the cluster until its servers
// show who the writer is, or an operator has chosen one.
#pragma once

#include "policy/failure_scope.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

inline constexpr std::string_view unconfirmed_reason =
    "orchestrator's state was restored, and the cluster's master is not confirmed";

// The restored record of the cluster, or of the cluster that it has split off from; null once it is confirmed.
[[nodiscard]] const ClusterRecords::value_type* unconfirmed_record(const ClusterId& cluster, const FleetView& view);

// The writable server that forms a majority with its replicas and with the masters before it, unless another member
// may have been the master after it. Null until each member has been probed.
[[nodiscard]] const Node* evident_writer(const ClusterRecord& record, const FleetView& view);

// The other servers that the record or their last probes show as writers, unless they replicate from `writer`.
[[nodiscard]] std::vector<const Node*> former_writers(const ClusterRecord& record, const Node& writer,
                                                      const FleetView& view);

// Lists the transactions of each member, so that an operator can choose.
[[nodiscard]] ReadinessPoint unconfirmed_point(const ClusterRecord& record, const InstanceKey& master,
                                               const FleetView& view);

}  // namespace topology::supervisor
