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

}  // namespace topology::supervisor
