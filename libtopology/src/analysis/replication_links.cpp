// Follows the edges of the topology snapshot.
#include "topology/replication_links.hpp"

#include <algorithm>
#include <iterator>

namespace topology {

std::vector<NodeIndex> replicas_on_any_channel(const Node& source) {
  std::vector<NodeIndex> replicas;
  std::ranges::merge(source.replicas, source.extra_replicas, std::back_inserter(replicas));
  return replicas;
}

const ReplicationChannel* channel_between(const Topology& topology, const Node& source, const Node& replica) {
  const auto* instance = replica.instance();
  if (instance == nullptr) {
    return nullptr;
  }
  if (replica.master && &topology.node(*replica.master) == &source) {
    return instance->primary_channel();
  }
  const auto found = std::ranges::find_if(instance->channels, [&](const ReplicationChannel& channel) {
    const auto index = topology.find(channel.source);
    return index && &topology.node(*index) == &source;
  });
  return found == instance->channels.end() ? nullptr : &*found;
}

}  // namespace topology
