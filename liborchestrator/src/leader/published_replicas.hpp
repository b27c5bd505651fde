// Decides which replicas are published to a store.
#pragma once

#include <vector>

#include "kvstore/replica_layout.hpp"
#include "leader/address_cache.hpp"
#include "leader/published_keys.hpp"
#include "topology/detail/replica_health.hpp"

namespace orchestrator {

// The healthy replicas of each key's cluster, with the addresses at which their probes reached them, and without
// epochs. A cluster whose replicas have not all been probed yet is left out. Pure.
[[nodiscard]] std::vector<kvstore::ClusterReplicas> replicas_to_publish(const std::vector<ClusterKey>& keys,
                                                                        const topology::Topology& topology,
                                                                        const topology::ReplicaHealth& health,
                                                                        AddressCache& cache);

}  // namespace orchestrator
