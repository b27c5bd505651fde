// The record names no writer, so that the first probes decide that, as in any new cluster.
#include "topology/detail/imported_cluster.hpp"

#include "policy/cluster_record.hpp"

namespace topology::supervisor {

SaveClusterRecord imported_cluster(const std::string& cluster_id, const InstanceKey& master,
                                   std::span<const InstanceKey> old_masters) {
  ClusterRecord record;
  for (const auto& old : old_masters) {
    record.notes.push_back(
        {.key = old, .cluster = cluster_id, .deposed = DeposedMaster{old, "imported", cluster_id, master}});
  }
  return {cluster_id, encode(std::move(record))};
}

}  // namespace topology::supervisor
