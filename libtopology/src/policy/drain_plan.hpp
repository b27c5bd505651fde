// What a cluster needs before some of its servers can be stopped.
#pragma once

#include <set>
#include <vector>

#include "policy/failure_scope.hpp"
#include "safety/rules.hpp"

namespace topology::supervisor {

struct DrainPlan {
  std::optional<InstanceKey> master{};                       // nothing without a single writable one
  std::vector<std::pair<InstanceKey, InstanceKey>> moves{};  // each replica with its new source
  std::vector<InstanceKey> candidates{};                     // if the master leaves
  std::uint32_t wait_count = 0;                              // of the master; 0 without semi-sync
  std::optional<std::uint32_t> lower_wait_count{};           // that the remaining replicas can meet
  safety::Objections objections{};                           // whole sentences
};

// Whether the cluster's settings let its master commit with fewer semi-sync replicas than it waits for.
enum class FewerReplicas { refused, accepted };

// Pure.
[[nodiscard]] DrainPlan plan_drain(const Cluster& cluster, const std::set<InstanceKey>& leaving, const FleetView& view,
                                   FewerReplicas fewer);

}  // namespace topology::supervisor
