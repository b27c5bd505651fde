// Replaces some clusters of a topology without building the others again.
#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>
#include <string_view>

#include "core/cluster_identity.hpp"
#include "topology/topology.hpp"

namespace topology {
namespace {

// The nodes of a topology that a part replaces.
class Replacement {
 public:
  Replacement(const Topology& whole, const Topology& part)
      : whole_(whole), part_(part), is_replaced_(whole.clusters().size()) {
    for (const auto& node : part.nodes()) {
      places_.push_back(whole.find(node.key()).value());
      const auto& former = whole.node(places_.back());
      is_replaced_[former.cluster] = true;
      for (const auto* cluster : {&whole.cluster_of(former), &part.cluster_of(node)}) {
        aliases_.insert({cluster->alias, cluster->claimed_alias});
      }
    }
    aliases_.erase("");
  }

  // Whether build() would make the same of the part with and without the rest, and the same of the rest as before.
  [[nodiscard]] bool is_isolated(const TopologyInputs& inputs) const {
    const auto is_node_isolated = [this](NodeIndex index) {
      const auto& former = whole_.node(places_[index]);
      const auto& node = part_.node(index);
      return names_only_the_part(former.instance()) && names_only_the_part(node.instance()) &&
             former.instance()->server_uuid == node.instance()->server_uuid && are_inside(former.replicas) &&
             are_inside(former.extra_replicas) && are_inside(former.same_server);
    };
    const auto shares_alias = [this](const Cluster& cluster) {
      return !is_inside(cluster.root) && (aliases_.contains(cluster.alias) || aliases_.contains(cluster.claimed_alias));
    };
    const auto has_writer_across = [&](const Cluster& cluster) {
      const auto roles = inputs.roles.find(cluster.id);
      const auto writer = roles == inputs.roles.end() ? std::nullopt : whole_.find(roles->second.writer);
      return writer && is_inside(*writer) != is_inside(cluster.root);
    };
    return std::ranges::all_of(std::views::iota(NodeIndex{0}, places_.size()), is_node_isolated) &&
           std::ranges::none_of(whole_.clusters(), shares_alias) &&
           std::ranges::none_of(whole_.clusters(), has_writer_across);
  }

  // Node::cluster is left to the caller.
  [[nodiscard]] std::vector<Node> nodes() const {
    std::vector<Node> all(std::from_range, whole_.nodes());
    for (NodeIndex index = 0; index < places_.size(); ++index) {
      auto& node = all[places_[index]] = part_.node(index);
      for (auto* source : {&node.master, &node.group_primary, &node.former_source}) {
        *source = source->transform([this](NodeIndex each) { return places_[each]; });
      }
      for (auto* list :
           {&node.extra_masters, &node.replicas, &node.group_secondaries, &node.same_server, &node.extra_replicas}) {
        renumber(*list);
      }
    }
    return all;
  }

  [[nodiscard]] std::vector<Cluster> clusters() const {
    std::vector<Cluster> replacements(std::from_range, part_.clusters());
    for (auto& cluster : replacements) {
      cluster.root = places_[cluster.root];
      renumber(cluster.members);
    }
    auto kept = whole_.clusters() | std::views::filter([this](const Cluster& each) { return !is_inside(each.root); });
    std::vector<Cluster> all;
    all.reserve(whole_.clusters().size() + replacements.size());
    std::ranges::merge(kept, replacements, std::back_inserter(all), {}, &Cluster::name, &Cluster::name);
    return all;
  }

 private:
  [[nodiscard]] bool is_inside(NodeIndex index) const { return is_replaced_[whole_.node(index).cluster]; }
  [[nodiscard]] bool are_inside(const std::vector<NodeIndex>& indexes) const {
    return std::ranges::all_of(indexes, [this](NodeIndex each) { return is_inside(each); });
  }

  // A source that is no node may become one. A node that has never been probed ceases to be one with its last replica.
  // Whether a cluster with an outside channel is a guest depends on all other nodes.
  [[nodiscard]] bool names_only_the_part(const Instance* instance) const {
    const auto is_source_inside = [this](const InstanceKey& source) {
      const auto index = whole_.find(source);
      return index ? is_inside(*index) : !source.is_valid() || source.is_detached();
    };
    const auto is_outside = [this](const InstanceKey& replica) {
      const auto index = whole_.find(replica);
      return index && !is_inside(*index);
    };
    return instance != nullptr && instance->outside_channels.empty() && is_source_inside(instance->group.primary) &&
           std::ranges::all_of(instance->channels, is_source_inside, &ReplicationChannel::source) &&
           std::ranges::none_of(instance->replicas, is_outside);
  }

  void renumber(std::vector<NodeIndex>& indexes) const {
    for (auto& index : indexes) {
      index = places_[index];
    }
  }

  const Topology& whole_;
  const Topology& part_;
  std::vector<NodeIndex> places_;  // in the whole, for each node of the part
  std::vector<bool> is_replaced_;  // for each cluster of the whole
  std::set<std::string_view> aliases_;
};

}  // namespace

std::vector<NodeIndex> Topology::related_nodes(std::span<const NodeIndex> nodes) const {
  std::set<std::string_view> origins;
  for (const auto index : nodes) {
    origins.insert(first_origin_of(cluster_of(node(index)).id));
  }
  std::vector<NodeIndex> related;
  for (const auto& each : clusters_) {
    if (origins.contains(first_origin_of(each.id))) {
      related.append_range(each.members);
    }
  }
  return related;
}

std::optional<Topology> Topology::with_part(const Topology& part, const TopologyInputs& inputs) const {
  const Replacement replacement(*this, part);
  if (!replacement.is_isolated(inputs)) {
    return std::nullopt;
  }
  Topology result;
  result.nodes_ = replacement.nodes();
  result.clusters_ = replacement.clusters();
  result.by_key_ = by_key_;
  for (ClusterIndex index = 0; index < result.clusters_.size(); ++index) {
    for (const auto member : result.clusters_[index].members) {
      result.nodes_[member].cluster = index;
    }
  }
  return result;
}

}  // namespace topology
