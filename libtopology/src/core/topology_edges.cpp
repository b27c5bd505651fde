// Edges follow from each instance's own measurement; the other ends are looked up by key.
#include "core/topology_edges.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "topology/detail/instance_name.hpp"
#include "topology/problems.hpp"

namespace topology {
namespace {

// The node a source's name leads to; nothing for an unknown, unset or detached one, or for the node itself.
std::optional<NodeIndex> find_source(const InstanceKey& source, NodeIndex self, const NodeByKey& by_key) {
  const auto found = find_node(by_key, source);
  return found == self ? std::nullopt : found;
}

bool has_left_source(const Instance& writer) {
  return !writer.read_only && !is_started(writer.primary_channel()->io_thread);
}

void cut_former_sources(std::vector<Node>& nodes, const NodeByKey& by_key, const TopologyInputs& inputs) {
  for (const auto& [cluster, roles] : inputs.roles) {
    const auto index = roles.old_masters.empty() ? std::nullopt : find_node(by_key, roles.writer);
    auto* const writer = index ? &nodes[*index] : nullptr;
    if (writer != nullptr && writer->master && has_left_source(*writer->instance()) &&
        std::ranges::count(roles.old_masters, nodes[*writer->master].key()) > 0) {
      writer->former_source = std::exchange(writer->master, std::nullopt);
    }
  }
}

void find_upstreams(Node& node, NodeIndex self, const NodeByKey& by_key) {
  const auto* instance = node.instance();
  if (instance == nullptr) {
    return;
  }
  if (is_group_secondary(*instance)) {
    node.group_primary = find_source(instance->group.primary, self, by_key);
  }
  const auto* primary = instance->primary_channel();
  if (primary == nullptr) {
    return;
  }
  node.is_detached = primary->source.is_detached();
  node.master = find_source(primary->source, self, by_key);
  for (const auto& channel : instance->channels) {
    const auto source = find_source(channel.source, self, by_key);
    const bool is_new =
        source && source != node.master &&
        std::find(node.extra_masters.begin(), node.extra_masters.end(), *source) == node.extra_masters.end();
    if (is_new) {
      node.extra_masters.push_back(*source);
    }
  }
}

void find_same_servers(std::vector<Node>& nodes) {
  std::unordered_map<std::string_view, std::vector<NodeIndex>> by_uuid;
  for (NodeIndex index = 0; index < nodes.size(); ++index) {
    const auto* instance = nodes[index].instance();
    if (instance != nullptr && !instance->server_uuid.empty()) {
      by_uuid[instance->server_uuid].push_back(index);
    }
  }
  for (const auto& [uuid, names] : by_uuid) {
    for (const auto name : names) {
      std::copy_if(names.begin(), names.end(), std::back_inserter(nodes[name].same_server),
                   [name](NodeIndex other) { return other != name; });
    }
  }
}

}  // namespace

std::optional<NodeIndex> find_node(const NodeByKey& by_key, const InstanceKey& key) {
  auto found = by_key.find(key);
  if (found == by_key.end()) {
    found = by_key.find(plain_name(key));
  }
  return found == by_key.end() ? std::nullopt : std::optional(found->second);
}

void link_nodes(std::vector<Node>& nodes, const NodeByKey& by_key, const TopologyInputs& inputs) {
  for (NodeIndex index = 0; index < nodes.size(); ++index) {
    find_upstreams(nodes[index], index, by_key);
  }
  cut_former_sources(nodes, by_key, inputs);
  for (NodeIndex index = 0; index < nodes.size(); ++index) {
    auto& node = nodes[index];
    if (node.master) {
      auto& master = nodes[*node.master];
      master.replicas.push_back(index);
      node.is_co_master = master.master == index && !node.group_primary && !master.group_primary;
    }
    if (node.group_primary) {
      nodes[*node.group_primary].group_secondaries.push_back(index);
    }
    for (const auto source : node.extra_masters) {
      nodes[source].extra_replicas.push_back(index);
    }
  }
  find_same_servers(nodes);
}

std::vector<NodeIndex> children_of(const std::vector<Node>& nodes, NodeIndex index) {
  const auto& node = nodes[index];
  std::vector<NodeIndex> children;
  children.reserve(node.replicas.size() + node.group_secondaries.size());
  // A group secondary with a master of its own hangs under its primary only.
  std::copy_if(node.replicas.begin(), node.replicas.end(), std::back_inserter(children),
               [&](NodeIndex replica) { return !nodes[replica].group_primary; });
  if (!node.group_secondaries.empty()) {
    children.insert(children.end(), node.group_secondaries.begin(), node.group_secondaries.end());
    std::sort(children.begin(), children.end());
  }
  return children;
}

}  // namespace topology
