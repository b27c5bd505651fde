// Follows the edges of the topology snapshot.
#include "topology/detail/replication_links.hpp"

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

// A replica may connect from another address than that at which it is probed, so the sessions are counted too.
LogReaders log_readers_of(const Topology& topology, const Node& source) {
  const auto replicas = replicas_on_any_channel(source);
  if (source.instance() == nullptr) {
    return {};
  }
  const auto& listed = source.instance()->replicas;
  auto hosts = source.instance()->dump_hosts;
  std::vector<std::string> of_replicas;
  std::size_t unmatched = 0;
  for (const auto index : replicas) {
    const auto& replica = topology.node(index);
    const auto session = std::ranges::find_if(hosts, [&](const std::string& host) {
      return host == replica.observation->address || host == replica.key().hostname ||
             host == replica.instance()->full_hostname;
    });
    if (session != hosts.end()) {
      of_replicas.push_back(*session);
      hosts.erase(session);
    } else if (std::ranges::count(listed, replica.key()) > 0) {
      ++unmatched;
    }
  }
  if (hosts.size() <= unmatched) {
    return {};
  }
  const auto repeated = std::ranges::unique(hosts);
  hosts.erase(repeated.begin(), repeated.end());
  const bool has_only_readers = unmatched == 0 && std::ranges::find_first_of(hosts, of_replicas) == hosts.end();
  return {std::move(hosts), has_only_readers};
}

}  // namespace topology
