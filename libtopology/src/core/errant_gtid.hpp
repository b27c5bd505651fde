// Errant transactions: what a MySQL replica executed that did not come from its sources.
#pragma once

#include <vector>

#include "core/topology_edges.hpp"
#include "topology/topology.hpp"

namespace topology {

// Sets errant_gtid_set and gtid_suspicion of every node by the rule stated at Topology; reads errant_gtids of the
// inputs. Precondition: link_nodes() has been called.
void find_errant_gtids(std::vector<Node>& nodes, const NodeByKey& by_key, const TopologyInputs& inputs);

}  // namespace topology
