// Which instances form a cluster, which of them is its root, and whether that one can be written to.
#pragma once

#include <vector>

#include "topology/topology.hpp"

namespace topology {

// Whether applications can write to a master.
enum class Standing {
  serving,  // it answers and is writable
  unclear,  // not checked yet since the start, or not reached while a reachable replica still receives from it
  lost,     // it does not answer, or is read-only
};
[[nodiscard]] Standing standing_of(const std::vector<Node>& nodes, NodeIndex index);

// Its master is lost, and no other member answers.
[[nodiscard]] bool is_abandoned(const std::vector<Node>& nodes, const Cluster& cluster);

// Members that answer, without the root.
[[nodiscard]] std::size_t count_living_replicas(const std::vector<Node>& nodes, const Cluster& cluster);

// Makes the clusters, sorted by name, with name, root, members and the reason for one of two co-masters; sets cluster,
// depth and in_cycle of every node. Precondition: link_nodes() has been called.
[[nodiscard]] std::vector<Cluster> form_clusters(std::vector<Node>& nodes, const TopologyInputs& inputs);

[[nodiscard]] std::vector<const Cluster*> all_clusters(const Topology& topology);

}  // namespace topology
