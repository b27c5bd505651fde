// Looks the servers up in the topology.
#include "cluster/readings.hpp"

#include "recovery/assessment.hpp"

namespace topology::cluster {

Readings::Readings(const Topology& fleet, InstanceKey subject, std::vector<InstanceKey> above, Reader reader)
    : topology(fleet), server(std::move(subject)), sources(std::move(above)), of(std::move(reader)) {
  const auto index = topology.find(server);
  for (const auto replica : index ? topology.node(*index).replicas : std::vector<NodeIndex>()) {
    replicas.push_back(topology.node(replica).key());
  }
}

Reading last_probe(const Topology& topology, const InstanceKey& server) {
  const auto index = topology.find(server);
  const auto* const seen = index ? topology.node(*index).instance() : nullptr;
  return seen == nullptr
             ? Reading()
             : Reading{recovery::observed_state(*seen), topology.node(*index).observation->check.last_check_valid};
}

std::vector<Origin> origins_of(const Readings& readings) {
  const auto& topology = readings.topology;
  const auto own = topology.find(readings.server);
  auto keys = readings.sources;
  const auto left =
      topology.find(keys.emplace_back(own ? topology.node(*own).observation->left_master : InstanceKey()));
  std::vector<Origin> origins;
  for (const auto& key : keys) {
    const auto index = topology.find(key);
    if (!index || topology.node(*index).master) {
      continue;
    }
    const auto& top = topology.node(*index);
    origins.push_back(
        {top.key(), index == left || (top.instance() != nullptr && !top.observation->check.last_check_valid)});
    for (const auto& node : topology.nodes()) {
      if (node.master == index || (!node.master && topology.find(node.observation->left_master) == index)) {
        origins.back().replicas.push_back(node.key());
      }
    }
  }
  return origins;
}

}  // namespace topology::cluster
