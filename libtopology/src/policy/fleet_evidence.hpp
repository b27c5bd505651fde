// Prepares what the analysis and the detector want to know of the fleet.
#pragma once

#include <functional>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "policy/failure_scope.hpp"
#include "recovery/assessment.hpp"
#include "topology/analysis.hpp"
#include "topology/master_watch.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Every server that has replicas, on any channel, but for what RecoveryIgnoreHostnameFilters names. Pure.
[[nodiscard]] std::vector<WatchedMaster> masters_to_watch(const Topology& topology, const SupervisorPolicy& settings);
// Downtimes and maintenance as operators have said them. Pure.
[[nodiscard]] AnalysisEvidence evidence_of(const FleetView& view);
// False while an instance has not been looked at since this node began to lead: the picture then shows the past.
[[nodiscard]] bool is_looked_at(const Topology& topology) noexcept;
// The clusters that have such an instance. A server that the detector has judged, or found silent, does not count.
[[nodiscard]] std::unordered_set<ClusterId> clusters_awaiting_probes(
    const Topology& topology, const std::unordered_map<InstanceKey, Judgement>& judgements);
using recovery::observed_state;
// The clusters in which the detector suspects a server, a probe has failed, or the master is read-only.
[[nodiscard]] std::vector<const Cluster*> clusters_with_failures(
    const Topology& topology, const std::unordered_map<InstanceKey, Judgement>& judgements);

// See WatchedMaster::prefers_consistency. Under `wait`, the write term keeps a silent master from committing.
[[nodiscard]] bool waits_for_silent_master(const Node& master, const Topology& topology,
                                           const SupervisorPolicy& settings);

}  // namespace topology::supervisor
