// Upstream edges form a graph with at most one edge out of each node, so that each component has one top: a node
// without an upstream, or one cycle.
#include "core/topology_clusters.hpp"

#include <algorithm>
#include <compare>
#include <limits>
#include <ranges>
#include <string>
#include <utility>

#include "core/topology_edges.hpp"

namespace topology {
namespace {

constexpr std::size_t none = std::numeric_limits<std::size_t>::max();

// What all nodes of a component lead up to, and the members.
struct Component {
  std::vector<NodeIndex> top;  // one node, or the cycle in upstream order
  std::vector<NodeIndex> members;
};

// Numbers the components while walking up from each node once.
class ComponentFinder {
 public:
  explicit ComponentFinder(const std::vector<Node>& nodes)
      : nodes_(nodes), component_of_(nodes.size(), none), walk_of_(nodes.size(), none) {}

  std::vector<Component> find() && {
    for (NodeIndex index = 0; index < nodes_.size(); ++index) {
      if (component_of_[index] == none) {
        walk_up(index);
      }
    }
    for (NodeIndex index = 0; index < nodes_.size(); ++index) {
      components_[component_of_[index]].members.push_back(index);
    }
    return std::move(components_);
  }

 private:
  void walk_up(NodeIndex start) {
    std::vector<NodeIndex> path;
    std::optional<NodeIndex> next = start;
    while (next && component_of_[*next] == none && walk_of_[*next] != start) {
      walk_of_[*next] = start;
      path.push_back(*next);
      next = nodes_[*next].upstream();
    }
    const bool is_new = !next || component_of_[*next] == none;
    const auto component = is_new ? components_.size() : component_of_[*next];
    if (is_new) {
      const auto top = next ? std::find(path.begin(), path.end(), *next) : std::prev(path.end());
      components_.push_back({std::vector<NodeIndex>(top, path.end()), {}});
    }
    for (const auto index : path) {
      component_of_[index] = component;
    }
  }

  const std::vector<Node>& nodes_;
  std::vector<std::size_t> component_of_;
  std::vector<NodeIndex> walk_of_;  // the start of the walk that last came by
  std::vector<Component> components_;
};

// Number of nodes below one of two co-masters, without the other and what hangs below that.
std::size_t own_tree_size(const std::vector<Node>& nodes, NodeIndex co_master, NodeIndex other) {
  std::vector<NodeIndex> queue{co_master};
  for (std::size_t next = 0; next < queue.size(); ++next) {
    for (const auto child : children_of(nodes, queue[next])) {
      if (child != other) {
        queue.push_back(child);
      }
    }
  }
  return queue.size();
}

bool was_master(const Node& node, const TopologyInputs& inputs) {
  const auto id = inputs.cluster_ids.find(node.key());
  const auto master = id == inputs.cluster_ids.end() ? inputs.masters.end() : inputs.masters.find(id->second);
  return master != inputs.masters.end() && master->second == node.key();
}

struct Root {
  NodeIndex index = 0;
  std::string reason{};  // see Cluster::reason
};

// What speaks for one of two co-masters, the weightiest first. Having an upstream, both were measured.
struct CoMasterMerits {
  bool stays = false;
  bool serves = false;
  bool is_writable = false;
  bool was_master = false;  // stays root while neither can be written to, as for a moment in a planned takeover
  std::size_t tree_size = 0;

  auto operator<=>(const CoMasterMerits&) const = default;
};

Root choose_co_master(const std::vector<Node>& nodes, NodeIndex first, NodeIndex second, const TopologyInputs& inputs) {
  const auto merits_of = [&](NodeIndex one, NodeIndex other) {
    const auto standing = standing_of(nodes, one);
    const bool was = was_master(nodes[one], inputs);
    return CoMasterMerits{.stays = was && standing != Standing::lost,
                          .serves = standing == Standing::serving,
                          .is_writable = !nodes[one].instance()->read_only,
                          .was_master = was,
                          .tree_size = own_tree_size(nodes, one, other)};
  };
  const auto of_first = merits_of(first, second);
  const auto of_second = merits_of(second, first);
  const bool first_wins = of_first == of_second ? first < second : of_first > of_second;
  Root root{first_wins ? first : second};
  if (of_first.serves && of_second.serves) {
    const auto& winner = first_wins ? of_first : of_second;
    const bool by_history = of_first.stays != of_second.stays;
    const bool by_size = of_first.tree_size != of_second.tree_size;
    root.reason = by_history ? "it was the master before and is still writable"
                  : by_size  ? "it has more replicas (" + std::to_string(winner.tree_size - 1) + ")"
                             : "nothing tells the two apart but their names";
  }
  return root;
}

Root choose_root(const std::vector<Node>& nodes, const std::vector<NodeIndex>& top, const TopologyInputs& inputs) {
  if (top.size() == 2) {
    return choose_co_master(nodes, top[0], top[1], inputs);
  }
  return {*std::min_element(top.begin(), top.end())};
}

// Every node is met once, since it has one upstream; only the root of a cycle would be met again.
void set_depths(std::vector<Node>& nodes, NodeIndex root) {
  nodes[root].depth = 0;
  std::vector<NodeIndex> queue{root};
  for (std::size_t next = 0; next < queue.size(); ++next) {
    const auto index = queue[next];
    for (const auto child : children_of(nodes, index)) {
      if (child != root) {
        nodes[child].depth = nodes[index].depth + 1;
        queue.push_back(child);
      }
    }
  }
}

bool answers(const Node& node) {
  return node.observation->check.last_check_valid;
}

bool receives(const Node& replica) {
  return answers(replica) && replica.instance()->primary_channel()->io_thread == ThreadState::running;
}

}  // namespace

Standing standing_of(const std::vector<Node>& nodes, NodeIndex index) {
  const auto& node = nodes[index];
  if (answers(node) && node.instance() != nullptr) {
    return node.instance()->read_only ? Standing::lost : Standing::serving;
  }
  const bool is_checked = node.observation->check.last_attempted != SystemTime{};
  const bool is_received_from = std::any_of(node.replicas.begin(), node.replicas.end(),
                                            [&](NodeIndex replica) { return receives(nodes[replica]); });
  return is_checked && !is_received_from ? Standing::lost : Standing::unclear;
}

std::size_t count_living_replicas(const std::vector<Node>& nodes, const Cluster& cluster) {
  return static_cast<std::size_t>(std::count_if(cluster.members.begin(), cluster.members.end(), [&](NodeIndex member) {
    return member != cluster.root && answers(nodes[member]);
  }));
}

bool is_abandoned(const std::vector<Node>& nodes, const Cluster& cluster) {
  const auto may_answer = [&](NodeIndex member) {
    const auto& check = nodes[member].observation->check;
    return member != cluster.root && (check.last_check_valid || check.last_attempted == SystemTime{});
  };
  return standing_of(nodes, cluster.root) == Standing::lost &&
         std::none_of(cluster.members.begin(), cluster.members.end(), may_answer);
}

std::vector<const Cluster*> all_clusters(const Topology& topology) {
  return {std::from_range, topology.clusters() | std::views::transform([](const Cluster& each) { return &each; })};
}

std::vector<Cluster> form_clusters(std::vector<Node>& nodes, const TopologyInputs& inputs) {
  std::vector<Cluster> clusters;
  for (auto& component : ComponentFinder(nodes).find()) {
    for (const auto index : component.top) {
      nodes[index].in_cycle = component.top.size() > 1 && !nodes[index].is_co_master;
    }
    Cluster cluster;
    auto root = choose_root(nodes, component.top, inputs);
    cluster.root = root.index;
    cluster.reason = std::move(root.reason);
    cluster.name = nodes[cluster.root].key().to_string();
    cluster.full_name = nodes[cluster.root].full_name().to_string();
    cluster.members = std::move(component.members);
    set_depths(nodes, cluster.root);
    clusters.push_back(std::move(cluster));
  }
  std::sort(clusters.begin(), clusters.end(),
            [](const Cluster& left, const Cluster& right) { return left.name < right.name; });
  for (ClusterIndex index = 0; index < clusters.size(); ++index) {
    for (const auto member : clusters[index].members) {
      nodes[member].cluster = index;
    }
  }
  return clusters;
}

}  // namespace topology
