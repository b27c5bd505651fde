// What the state of the other site of a pair means for a cluster. All functions are pure.
#pragma once

#include "policy/cluster_record.hpp"
#include "policy/failure_scope.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// The state of a cluster that has a record, by its last probes. It lacks what depends on running work.
[[nodiscard]] SiteState state_of_site(const Cluster& cluster, const FleetView& view);

// guests_of(), with the paired standby as its own group sees it.
[[nodiscard]] std::vector<GuestStatus> guests_with_standby(const ClusterId& cluster, const FleetView& view);

// Adds the other site, and the points about the pair or about the lack of one.
void add_other_site(ClusterReadiness& readiness, const Cluster& cluster, const Node& master, const FleetView& view);

// As other_site_blocker(), by the answers of the other site's group.
[[nodiscard]] std::optional<ReadinessPoint> paired_site_blocker(const Node& master, const ClusterId& cluster,
                                                                bool was_observed, const FleetView& view);

}  // namespace topology::supervisor
