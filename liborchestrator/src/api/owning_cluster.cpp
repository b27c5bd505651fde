// Follows the fence list, the joining members and the sources of detached replicas.
#include "api/owning_cluster.hpp"

#include <algorithm>
#include <set>

namespace orchestrator::api {

topology::ClusterIndex owning_cluster(const Call& call, topology::ClusterIndex cluster) {
  const auto& known = *call.topology;
  for (std::set<topology::ClusterIndex> visited; visited.insert(cluster).second;) {
    const auto& present = known.cluster(cluster);
    const auto& root = known.node(present.root);
    auto next = call.services.recoveries.successor_of(root.key());
    // A detached replica that has an alias was split off on purpose.
    if (!next && root.is_detached && (present.alias.empty() || present.alias == present.name)) {
      next = call.services.fleet.resolved(root.instance()->primary_channel()->source.reattached());
    }
    if (const auto joined = call.services.operations.cluster_joined_by(root.key()); joined && !next) {
      const auto clusters = known.clusters();
      const auto found = std::ranges::find(clusters, *joined, &topology::Cluster::id);
      next = found == clusters.end() ? next : known.node(found->root).key();
    }
    if (const auto node = next ? known.find(*next) : std::nullopt) cluster = known.node(*node).cluster;
  }
  return cluster;
}

}  // namespace orchestrator::api
