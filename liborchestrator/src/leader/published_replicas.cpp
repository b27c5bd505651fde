// Joins the keys of the clusters with the health of their replicas.
#include "leader/published_replicas.hpp"

namespace orchestrator {

std::vector<kvstore::ClusterReplicas> replicas_to_publish(const std::vector<ClusterKey>& keys,
                                                          const topology::Topology& topology,
                                                          const topology::ReplicaHealth& health, AddressCache& cache) {
  std::vector<kvstore::ClusterReplicas> lists;
  for (const auto& key : keys) {
    const auto healthy = key.cluster != nullptr ? health.healthy_replicas(key.cluster->id) : std::nullopt;
    if (!healthy) {
      continue;
    }
    auto& list = lists.emplace_back(kvstore::ClusterReplicas{.alias = key.alias});
    for (const auto& replica : *healthy) {
      const auto index = topology.find(replica);
      if (!index) {
        continue;
      }
      const auto& seen = *topology.node(*index).observation;
      const auto host = topology.node(*index).full_name().hostname;
      auto addresses = addresses_for_others(host, {topology::is_ip_address(host) ? host : seen.address});
      if (addresses.is_only_local()) {
        addresses = addresses_for_others(host, {cache.local_address(topology, replica)});
      }
      list.replicas.push_back({host, seen.key.port, addresses.ipv4, addresses.ipv6});
    }
  }
  return lists;
}

}  // namespace orchestrator
