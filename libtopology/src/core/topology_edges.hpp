// Who replicates from whom: fills in the edges of the picture's nodes.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "topology/topology.hpp"

namespace topology {

// By the key, and by its plain spelling where that differs.
using NodeByKey = std::unordered_map<InstanceKey, NodeIndex>;

// The node of a key in any spelling.
[[nodiscard]] std::optional<NodeIndex> find_node(const NodeByKey& by_key, const InstanceKey& key);

// Sets master, extra_masters, group_primary, replicas, extra_replicas, group_secondaries, same_server, is_detached,
// former_source and is_co_master.
// Precondition: nodes are sorted by key and have nothing but their observations.
void link_nodes(std::vector<Node>& nodes, const NodeByKey& by_key, const TopologyInputs& inputs);

// What hangs directly under a node, by key.
[[nodiscard]] std::vector<NodeIndex> children_of(const std::vector<Node>& nodes, NodeIndex index);

}  // namespace topology
