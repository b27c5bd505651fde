// Picks the masters that are published.
#include "leader/published_masters.hpp"

namespace orchestrator {

std::vector<PublishedMaster> masters_to_publish(const topology::Topology& topology,
                                                std::optional<topology::ClusterIndex> only) {
  std::vector<PublishedMaster> masters;
  for (topology::ClusterIndex index = 0; index < topology.clusters().size(); ++index) {
    const auto& cluster = topology.cluster(index);
    const bool is_wanted = only ? *only == index : cluster.claimed_alias.empty();
    if (!is_wanted) {
      continue;
    }
    const auto master = topology.writable_master(cluster);
    if (master && topology.node(*master).observation->check.last_check_valid) {
      masters.push_back({cluster.alias, topology.node(*master).key(), topology.node(*master).observation->address});
    }
  }
  return masters;
}

std::string rival_warning(const topology::RivalMaster& rival) {
  return rival.alias + ": " + rival.rival.to_string() + " is writable, too; the master is still " +
         rival.master.to_string() + ": " + rival.reason;
}

}  // namespace orchestrator
