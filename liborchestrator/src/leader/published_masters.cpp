// Picks the masters that are published.
#include "leader/published_masters.hpp"

#include <utility>

namespace orchestrator {

topology::InstanceKey published_name(const topology::Topology& topology, const topology::InstanceKey& key) {
  const auto index = topology.find(key);
  return index ? topology.node(*index).full_name() : key;
}

topology::InstanceKey key_of_published(const topology::Topology& topology, const topology::InstanceKey& name) {
  if (!topology.find(name)) {
    for (const auto& node : topology.nodes()) {
      if (node.key().port == name.port && node.instance() != nullptr &&
          node.instance()->full_hostname == name.hostname) {
        return node.key();
      }
    }
  }
  return name;
}

const topology::Cluster* cluster_with(const topology::Topology& topology, const topology::InstanceKey& key) {
  const auto index = topology.find(key_of_published(topology, key));
  return index ? &topology.cluster_of(topology.node(*index)) : nullptr;
}

std::optional<PublishedMaster> live_master(const topology::Topology& topology, const topology::Cluster& cluster) {
  const auto master = topology.writable_master(cluster);
  if (!master || cluster.is_guest || !topology.node(*master).observation->check.last_check_valid) {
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
