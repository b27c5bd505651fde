// What a cluster is called: its lasting id, its alias, its domain.
#pragma once

#include <string_view>
#include <vector>

#include "core/topology_edges.hpp"
#include "topology/topology.hpp"

namespace topology {

// Sets the id of every cluster by the rules stated at Topology. Precondition: form_clusters() made them.
void identify_clusters(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const NodeByKey& by_key,
                       const TopologyInputs& inputs);
// Then alias and domain.
void name_clusters(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const TopologyInputs& inputs);

// The id of the cluster that one split off from; "" when it did not.
[[nodiscard]] ClusterId origin_of(const ClusterId& id);
// The id of the cluster before any split. The result refers to the argument.
[[nodiscard]] std::string_view first_origin_of(const ClusterId& id) noexcept;

// Whether the record of that cluster lists the server as an old master.
[[nodiscard]] bool is_old_master(const TopologyInputs& inputs, const ClusterId& id, const InstanceKey& server);
[[nodiscard]] bool is_guest_of(const TopologyInputs& inputs, const ClusterId& id, const InstanceKey& server);

}  // namespace topology
