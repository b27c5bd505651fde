// Building the picture, and the questions it answers.
#include "topology/topology.hpp"

#include <algorithm>
#include <utility>

#include "core/cluster_identity.hpp"
#include "core/errant_gtid.hpp"
#include "core/topology_clusters.hpp"
#include "core/topology_edges.hpp"
#include "topology/detail/instance_name.hpp"

namespace topology {
namespace {

// One observation per key, by key; of several the last.
std::vector<std::shared_ptr<const Observation>> sort_observations(
    const std::vector<std::shared_ptr<const Observation>>& observations) {
  struct Entry {
    std::shared_ptr<const Observation> observation;
    std::size_t place;
  };
  std::vector<Entry> entries;
  entries.reserve(observations.size());
  for (const auto& observation : observations) {
    if (observation != nullptr) {
      entries.push_back({observation, entries.size()});
    }
  }
  std::sort(entries.begin(), entries.end(), [](const Entry& left, const Entry& right) {
    const auto by_key = left.observation->key <=> right.observation->key;
    return by_key == 0 ? left.place > right.place : by_key < 0;
  });
  std::vector<std::shared_ptr<const Observation>> sorted;
  sorted.reserve(entries.size());
  for (auto& entry : entries) {
    if (sorted.empty() || sorted.back()->key != entry.observation->key) {
      sorted.push_back(std::move(entry.observation));
    }
  }
  return sorted;
}

// What a text that is no exact name may mean: part of a host, perhaps with a port.
struct FuzzyName {
  std::string host;
  std::optional<std::uint16_t> port;

  [[nodiscard]] HostMatch match(const InstanceKey& key) const {
    return !port || *port == key.port ? match_host(key.hostname, host) : HostMatch::none;
  }
};

FuzzyName parse_fuzzy_name(const std::string& text) {
  // Read with two default ports, a key that differs has no port of its own.
  const auto first = parse_instance_key(text, 1);
  const auto second = parse_instance_key(text, 2);
  if (!first || !second) {
    return {text, std::nullopt};
  }
  return {first->hostname, first->port == second->port ? std::optional(first->port) : std::nullopt};
}

// The cluster that has an alias; null when none does.
const Cluster* holder_of(const Topology& topology, const std::string& alias) {
  const auto clusters = topology.clusters();
  const auto found =
      std::find_if(clusters.begin(), clusters.end(), [&](const Cluster& cluster) { return cluster.alias == alias; });
  return found == clusters.end() ? nullptr : &*found;
}

// Whether applications can write to it now.
bool serves(const Node& node) {
  return node.observation->check.last_check_valid && node.instance() != nullptr && !node.instance()->read_only;
}

}  // namespace

void TopologyInputs::remember(const Topology& topology) {
  splits.clear();
  masters.clear();
  errant_gtids.clear();
  remember_part(Topology(), topology);
}

void TopologyInputs::remember_part(const Topology& before, const Topology& part) {
  for (const auto& node : part.nodes()) {
    if (const auto index = before.find(node.key())) {
      const auto& former_id = before.cluster_of(before.node(*index)).id;
      splits.erase(former_id);
      masters.erase(former_id);
      errant_gtids.erase(node.key());
    }
    cluster_ids[node.key()] = part.cluster_of(node).id;
    if (!node.errant_gtid_set.empty() || !node.gtid_suspicion.gtid_set.empty()) {
      errant_gtids[node.key()] = {node.errant_gtid_set, node.gtid_suspicion};
    }
  }
  for (const auto& cluster : part.clusters()) {
    masters[cluster.id] = part.node(cluster.root).key();
    if (cluster.split_at != SystemTime{}) {
      splits[cluster.id] = cluster.split_at;
    }
    // A root that has not been probed may be a replica of another site, which must not inherit its alias.
    const auto& root = *part.node(cluster.root).observation;
    const bool is_root_known = root.instance || root.check.last_checked != SystemTime();
    if (is_root_known && cluster.alias != cluster.name && !alias_overrides.contains(cluster.id)) {
      aliases[cluster.id] = cluster.alias;
    }
    if (!cluster.domain.empty()) {
      domains[cluster.id] = cluster.domain;
    }
    // While the holder has not been checked, the claim is undecided.
    const auto* holder = cluster.claimed_alias.empty() ? nullptr : holder_of(part, cluster.claimed_alias);
    if (holder != nullptr && serves(part.node(holder->root))) {
      aliases.erase(cluster.id);
    }
  }
}

std::vector<RivalMaster> rival_masters(const Topology& topology) {
  std::vector<RivalMaster> second_writers;
  for (const auto& cluster : topology.clusters()) {
    const auto masters = topology.masters(cluster);
    const auto& root = topology.node(cluster.root);
    if (masters.size() == 2 && serves(root) && serves(topology.node(masters[1]))) {
      second_writers.push_back({cluster.alias, root.key(), topology.node(masters[1]).key(), cluster.reason});
    }
    const auto* holder = cluster.claimed_alias.empty() ? nullptr : holder_of(topology, cluster.claimed_alias);
    if (holder != nullptr && serves(root)) {
      second_writers.push_back({holder->alias, topology.node(holder->root).key(), root.key(), holder->reason});
    }
  }
  return second_writers;
}

Topology Topology::build(const TopologyInputs& inputs) {
  Topology topology;
  NodeByKey by_key;
  topology.nodes_.reserve(inputs.observations.size());
  by_key.reserve(inputs.observations.size());
  for (auto& observation : sort_observations(inputs.observations)) {
    by_key.emplace(observation->key, topology.nodes_.size());
    topology.nodes_.emplace_back().observation = std::move(observation);
  }
  for (NodeIndex index = 0; index < topology.nodes_.size(); ++index) {
    by_key.try_emplace(plain_name(topology.nodes_[index].key()), index);
  }
  link_nodes(topology.nodes_, by_key, inputs);
  topology.clusters_ = form_clusters(topology.nodes_, inputs);
  identify_clusters(topology.clusters_, topology.nodes_, by_key, inputs);
  name_clusters(topology.clusters_, topology.nodes_, inputs);
  find_errant_gtids(topology.nodes_, by_key, inputs);
  topology.by_key_ = std::make_shared<const NodeByKey>(std::move(by_key));
  return topology;
}

std::optional<NodeIndex> Topology::find(const InstanceKey& key) const {
  return by_key_ ? find_node(*by_key_, key) : std::nullopt;
}

std::vector<NodeIndex> Topology::masters(const Cluster& cluster) const {
  std::vector<NodeIndex> masters{cluster.root};
  const auto& root = nodes_.at(cluster.root);
  if (root.is_co_master && root.master) {
    masters.push_back(*root.master);
  }
  return masters;
}

std::optional<NodeIndex> Topology::writable_master(const Cluster& cluster) const {
  for (const auto index : masters(cluster)) {
    const auto* instance = nodes_[index].instance();
    if (instance != nullptr && !instance->read_only) {
      return index;
    }
  }
  return std::nullopt;
}

std::vector<NodeIndex> Topology::children(NodeIndex index) const {
  return index < nodes_.size() ? children_of(nodes_, index) : std::vector<NodeIndex>();
}

std::vector<NodeIndex> Topology::descendants(NodeIndex index) const {
  std::vector<NodeIndex> found;
  const auto add_children = [&](NodeIndex parent) {
    for (const auto child : children(parent)) {
      if (child != index) {
        found.push_back(child);
      }
    }
  };
  add_children(index);
  for (std::size_t next = 0; next < found.size(); ++next) {
    add_children(found[next]);
  }
  return found;
}

bool Topology::is_descendant(NodeIndex index, NodeIndex ancestor) const {
  if (index == ancestor) {
    return false;
  }
  auto next = node(index).upstream();
  // More steps than members would be a second round in a ring.
  for (auto steps = cluster_of(node(index)).members.size(); next && steps > 0; --steps) {
    if (*next == ancestor) {
      return true;
    }
    next = nodes_[*next].upstream();
  }
  return false;
}

std::vector<std::string> Topology::ancestry_uuids(NodeIndex index) const {
  std::vector<std::string> uuids;
  const auto add = [&uuids](const Node& each) {
    if (each.instance() != nullptr) {
      uuids.push_back(each.instance()->group.name);
      uuids.push_back(each.instance()->server_uuid);
    }
  };
  add(node(index));
  auto next = node(index).upstream();
  for (auto steps = cluster_of(node(index)).members.size(); next && *next != index && steps > 0; --steps) {
    add(nodes_[*next]);
    next = nodes_[*next].upstream();
  }
  std::erase(uuids, "");
  std::reverse(uuids.begin(), uuids.end());
  return uuids;
}

Result<ClusterIndex> Topology::find_cluster(const std::string& hint) const {
  std::vector<ClusterIndex> found;
  const auto collect = [&](auto&& predicate) {
    for (ClusterIndex index = 0; index < clusters_.size(); ++index) {
      if (predicate(clusters_[index])) {
        found.push_back(index);
      }
    }
  };
  if (hint.empty()) {
    return make_error(Errc::invalid_argument, "no cluster, alias or instance given");
  }
  collect([&](const Cluster& cluster) { return cluster.name == hint; });
  if (found.empty()) {
    collect([&](const Cluster& cluster) { return cluster.alias == hint; });
  }
  if (const auto key = parse_instance_key(hint); found.empty() && key) {
    if (const auto index = find(*key)) {
      return nodes_[*index].cluster;
    }
  }
  const auto name = parse_fuzzy_name(hint);
  for (const auto match : {HostMatch::whole, HostMatch::leading_labels, HostMatch::part}) {
    if (found.empty()) {
      collect([&](const Cluster& cluster) {
        return std::any_of(cluster.members.begin(), cluster.members.end(),
                           [&](NodeIndex member) { return name.match(nodes_[member].key()) == match; });
      });
    }
  }
  if (found.empty()) {
    return make_error(Errc::invalid_argument, "no cluster is called, or has an instance called, '" + hint + "'");
  }
  if (found.size() > 1) {
    return make_error(Errc::invalid_argument, "'" + hint + "' may mean cluster " + clusters_[found[0]].name + " or " +
                                                  clusters_[found[1]].name);
  }
  return found.front();
}

InstanceKey Node::full_name() const {
  const bool has_one = instance() != nullptr && !instance()->full_hostname.empty();
  return {has_one ? instance()->full_hostname : key().hostname, key().port};
}

bool Node::matches(const std::function<bool(const InstanceKey&)>& filter) const {
  return filter(key()) || (instance() != nullptr && !instance()->full_hostname.empty() && filter(full_name()));
}

}  // namespace topology
