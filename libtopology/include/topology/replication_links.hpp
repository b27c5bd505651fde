// Who replicates from a server, counting every channel of multi-source replicas.
#pragma once

#include <vector>

#include "topology/topology.hpp"

namespace topology {

// Node::replicas and Node::extra_replicas, by key. Each of them has been measured.
[[nodiscard]] std::vector<NodeIndex> replicas_on_any_channel(const Node& source);

// The channel by which the replica replicates from the source; null when there is none. Lives as long as the topology.
[[nodiscard]] const ReplicationChannel* channel_between(const Topology& topology, const Node& source,
                                                        const Node& replica);

}  // namespace topology
