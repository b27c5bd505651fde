// Picks the masters that are published.
#include "leader/published_masters.hpp"

#include <utility>

namespace orchestrator {

const topology::Cluster* cluster_with(const topology::Topology& topology, const topology::InstanceKey& key) {
  const auto index = topology.find(key);
  return index ? &topology.cluster_of(topology.node(*index)) : nullptr;
}

std::optional<PublishedMaster> live_master(const topology::Topology& topology, const topology::Cluster& cluster) {
  const auto master = topology.writable_master(cluster);
  if (!master || !topology.node(*master).observation->check.last_check_valid) {
    return std::nullopt;
  }
  return PublishedMaster{cluster.alias, topology.node(*master).key(), topology.node(*master).observation->address};
}

std::vector<PublishedMaster> masters_to_publish(const topology::Topology& topology,
                                                std::optional<topology::ClusterIndex> only) {
  std::vector<PublishedMaster> masters;
  for (topology::ClusterIndex index = 0; index < topology.clusters().size(); ++index) {
    const auto& cluster = topology.cluster(index);
    const bool is_wanted = only ? *only == index : cluster.claimed_alias.empty();
    if (auto master = is_wanted ? live_master(topology, cluster) : std::nullopt) {
      masters.push_back(std::move(*master));
    }
  }
  return masters;
}

std::string rival_warning(const topology::RivalMaster& rival) {
  return rival.alias + ": " + rival.rival.to_string() + " is writable, too; the master is still " +
         rival.master.to_string() + ": " + rival.reason;
}

}  // namespace orchestrator
