// The policy as it applies to one cluster.
#pragma once

#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// Makes the policy's functions follow `protect` and `pause`.
void follow_operators(SupervisorPolicy& policy, const std::function<AnnotationsPtr()>& annotations);

// Empty for an unknown cluster or server.
[[nodiscard]] ClusterSettings settings_of(const ClusterId& cluster, const Topology& topology,
                                          const SupervisorPolicy& policy);
[[nodiscard]] ClusterSettings settings_at(const InstanceKey& server, const Topology& topology,
                                          const SupervisorPolicy& policy);

[[nodiscard]] recovery::ChoicePolicy choice_with(const ClusterSettings& own, const SupervisorPolicy& policy);
[[nodiscard]] std::chrono::seconds recovery_block_of(const ClusterId& cluster, const Topology& topology,
                                                     const SupervisorPolicy& policy);
[[nodiscard]] std::chrono::seconds longest_recovery_block(const Topology& topology, const SupervisorPolicy& policy);
// Whether old masters and lost replicas are put below this server automatically.
[[nodiscard]] bool rejoins_below(const InstanceKey& master, const Topology& topology, const SupervisorPolicy& policy);

[[nodiscard]] inline bool is_paused(const Cluster& cluster, const SupervisorPolicy& policy) {
  return !policy.analysis.settings_of(cluster).pause.empty();
}

}  // namespace topology::supervisor
