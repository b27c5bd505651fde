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

// The sessions that read a server's binary log and belong to no member: change data capture, or an outside replica.
struct LogReaders {
  // Behind a proxy, the proxy's. If the session of a replica cannot be told from a reader's, its host is included.
  std::vector<std::string> hosts{};
  bool has_only_readers = true;  // no replica has a session from any of these hosts
};
// By the last probes. Pure.
[[nodiscard]] LogReaders log_readers_of(const Topology& topology, const Node& source);

}  // namespace topology
