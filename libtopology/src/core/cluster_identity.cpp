// Ids follow the master that lives on.
#include "core/cluster_identity.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "core/topology_clusters.hpp"

namespace topology {
namespace {

constexpr char branch_mark = '/';
// Clusters that split off from each other again and again start anew, so that ids do not grow for ever.
constexpr std::size_t longest_origin = 200;

// How long a planned takeover may leave the old master read-only before the new one is made writable.
constexpr std::chrono::minutes longest_takeover{10};

bool is_branch_of(const ClusterId& id, const ClusterId& origin) {
  return id.size() > origin.size() && id.starts_with(origin) && id[origin.size()] == branch_mark;
}

// What speaks for giving a cluster an id that its members had.
struct Claim {
  ClusterId id;
  ClusterIndex cluster = 0;
  bool has_master = false;  // the master goes on here, or a former member of the cluster has become the master
  bool has_writer = false;  // the root is the recorded writer, or has just replaced it
  std::size_t count = 0;    // members that had the id, or that of a branch
  bool had_master = false;  // the master was here, though it cannot be written to
  std::size_t reachable = 0;
  NodeIndex smallest = 0;
};

// Of an id and its branch that speak for one cluster with the same members, the shorter one is the cluster's own.
bool is_heavier(const Claim& left, const Claim& right) {
  const auto by_weight = [](const Claim& claim) {
    return std::tuple(claim.has_master, claim.has_writer, claim.count, claim.had_master, claim.reachable);
  };
  return by_weight(left) == by_weight(right)
             ? std::tuple(left.smallest, left.id.size()) < std::tuple(right.smallest, right.id.size())
             : by_weight(left) > by_weight(right);
}

class IdAssignment {
 public:
  IdAssignment(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const NodeByKey& by_key,
               const TopologyInputs& inputs)
      : clusters_(clusters), nodes_(nodes), by_key_(by_key), inputs_(inputs) {
    for (NodeIndex index = 0; index < nodes.size(); ++index) {
      const auto& id = known_id(index);
      if (!id.empty()) {
        holders_[id].insert(nodes[index].cluster);
      }
    }
    for (const auto& [id, holders] : holders_) {
      if (const auto origin = origin_of(id); !origin.empty()) {
        branches_[origin].insert(holders.begin(), holders.end());
      }
    }
  }

  void run() {
    for (const auto& claim : sorted_claims()) {
      auto& cluster = clusters_[claim.cluster];
      if (cluster.id.empty() && used_.insert(claim.id).second) {
        cluster.id = claim.id;
      }
    }
    for (auto& cluster : clusters_) {
      if (cluster.id.empty()) {
        cluster.id = new_id(cluster);
        used_.insert(cluster.id);
        cluster.split_at = origin_of(cluster.id).empty() ? SystemTime{} : latest_check();
      } else if (const auto split = inputs_.splits.find(cluster.id); split != inputs_.splits.end()) {
        cluster.split_at = is_settled(cluster, split->second) ? SystemTime{} : split->second;
      }
    }
  }

 private:
  const ClusterId& known_id(NodeIndex index) const {
    static const ClusterId none;
    const auto known = inputs_.cluster_ids.find(nodes_[index].key());
    return known == inputs_.cluster_ids.end() ? none : known->second;
  }

  // What the picture knows as now.
  SystemTime latest_check() const {
    SystemTime latest;
    for (const auto& node : nodes_) {
      latest = std::max(latest, node.observation->check.last_seen);
    }
    return latest;
  }

  // The master that the id had is still this cluster's.
  bool had_master(const ClusterId& id, ClusterIndex index) const {
    const auto root = clusters_[index].root;
    const auto master = inputs_.masters.find(id);
    return master != inputs_.masters.end() && master->second == nodes_[root].key() && known_id(root) == id;
  }

  std::optional<NodeIndex> recorded_writer(const ClusterId& id) const {
    const auto roles = inputs_.roles.find(id);
    return roles == inputs_.roles.end() ? std::nullopt : find_node(by_key_, roles->second.writer);
  }

  // The writer replicates in a cluster that has just split off from it. An operator has promoted a replica with SQL,
  // which may have been recorded as a cluster of its own before the old master was attached.
  bool has_joined_branch(const ClusterId& id, ClusterIndex index) const {
    const auto root = clusters_[index].root;
    const auto& branch = known_id(root);
    const auto writer = recorded_writer(id);
    return writer && writer != root && nodes_[*writer].cluster == index && origin_of(branch) == id &&
           inputs_.splits.contains(branch);
  }

  // The tree of the recorded writer. An unfinished promotion leaves it below an old master.
  std::optional<ClusterIndex> writers_cluster(const ClusterId& id) const {
    const auto writer = recorded_writer(id);
    if (!writer) {
      return std::nullopt;
    }
    const auto index = nodes_[*writer].cluster;
    const auto root = clusters_[index].root;
    return root == *writer || is_old_master(inputs_, id, nodes_[root].key()) ? std::optional(index) : std::nullopt;
  }

  bool may_lead(const ClusterId& id, NodeIndex index) const {
    return !is_old_master(inputs_, id, nodes_[index].key()) && !is_guest_of(inputs_, id, nodes_[index].key());
  }

  // The writer has no replica, and either does not answer or its members follow a server that an operator has promoted.
  bool is_deserted(const ClusterId& id, ClusterIndex index) const {
    const auto& writer = nodes_[clusters_[index].root];
    const auto is_followed = [&](ClusterIndex other) {
      return !nodes_[clusters_[other].root].replicas.empty() && may_lead(id, clusters_[other].root);
    };
    return writer.replicas.empty() &&
           (!writer.observation->check.last_check_valid || std::ranges::any_of(holders_.at(id), is_followed));
  }

  // The master of the id is the cluster's root, and may be written to.
  bool keeps_master(const ClusterId& id, ClusterIndex index) const {
    const auto writers = writers_cluster(id);
    return (writers ? writers == index : had_master(id, index)) &&
           standing_of(nodes_, clusters_[index].root) != Standing::lost;
  }

  // A cluster that split off may still take its origin's place: while that one's master has not been seen writable
  // since, because it was promoted then; later only with replicas, and when nobody is left there.
  bool succeeds(const Cluster& cluster, const ClusterId& id, const std::set<ClusterIndex>& holders) const {
    const auto& branch = known_id(cluster.root);
    const bool serves = standing_of(nodes_, cluster.root) == Standing::serving;
    if (!serves || origin_of(branch) != id || !may_lead(id, cluster.root)) {
      return false;
    }
    const bool is_left = std::all_of(holders.begin(), holders.end(),
                                     [this](ClusterIndex holder) { return is_abandoned(nodes_, clusters_[holder]); });
    return inputs_.splits.contains(branch) || (is_left && count_living_replicas(nodes_, cluster) > 0);
  }

  void add_claims(const ClusterId& id, const std::set<ClusterIndex>& holders, std::vector<Claim>& claims) const {
    auto claimants = holders;
    if (const auto writers = writers_cluster(id)) {
      claimants.insert(*writers);
    }
    const bool is_kept = std::ranges::any_of(claimants, [&](ClusterIndex each) { return keeps_master(id, each); });
    const auto branches = branches_.find(id);
    if (!is_kept && branches != branches_.end()) {
      std::copy_if(branches->second.begin(), branches->second.end(), std::inserter(claimants, claimants.end()),
                   [&](ClusterIndex branch) { return succeeds(clusters_[branch], id, holders); });
    }
    for (const auto claimant : claimants) {
      claims.push_back(weigh(id, claimant, is_kept));
    }
  }

  Claim weigh(const ClusterId& id, ClusterIndex index, bool is_kept) const {
    const auto& cluster = clusters_[index];
    const auto& of_root = known_id(cluster.root);
    Claim claim{.id = id, .cluster = index, .smallest = nodes_.size()};
    const bool is_of_cluster = of_root == id || is_branch_of(of_root, id);
    claim.had_master = is_of_cluster && had_master(of_root, index);
    // A master that speaks for its branch's id, even before it is checked, also speaks for the older one.
    const bool may_serve = standing_of(nodes_, cluster.root) == Standing::serving || keeps_master(of_root, index);
    claim.has_master = is_kept ? keeps_master(id, index) : is_of_cluster && may_serve && may_lead(id, cluster.root);
    claim.has_writer = (writers_cluster(id) == index && !is_deserted(id, index)) || has_joined_branch(id, index);
    for (const auto member : cluster.members) {
      const auto& known = known_id(member);
      if (known == id || is_branch_of(known, id)) {
        claim.count += 1;
        claim.reachable += nodes_[member].observation->check.last_check_valid ? 1 : 0;
        claim.smallest = std::min(claim.smallest, member);
      }
    }
    return claim;
  }

  std::vector<Claim> sorted_claims() const {
    std::vector<Claim> claims;
    for (const auto& [id, holders] : holders_) {
      add_claims(id, holders, claims);
    }
    std::sort(claims.begin(), claims.end(), is_heavier);
    return claims;
  }

  ClusterId new_id(const Cluster& cluster) const {
    const auto& origin = known_id(cluster.root);
    const auto own = inputs_.new_cluster_id ? inputs_.new_cluster_id() : cluster.name;
    const auto first = origin.empty() || origin.size() > longest_origin ? own : origin + branch_mark + own;
    auto id = first;
    for (int number = 2; used_.contains(id); ++number) {
      id = first + "#" + std::to_string(number);
    }
    return id;
  }

  // The master of the cluster's origin has been seen writable since the two split: both are meant to be.
  bool is_settled(const Cluster& cluster, SystemTime split_at) const {
    const auto origin = std::find_if(clusters_.begin(), clusters_.end(),
                                     [id = origin_of(cluster.id)](const Cluster& other) { return other.id == id; });
    if (origin == clusters_.end()) {
      return false;
    }
    const auto& check = nodes_[origin->root].observation->check;
    const bool serves = standing_of(nodes_, origin->root) == Standing::serving;
    return check.last_check_valid &&
           check.last_attempted > split_at + (serves ? SystemTime::duration{0} : longest_takeover);
  }

  std::vector<Cluster>& clusters_;
  const std::vector<Node>& nodes_;
  const NodeByKey& by_key_;
  const TopologyInputs& inputs_;
  std::map<ClusterId, std::set<ClusterIndex>> holders_;   // where the instances are that had an id
  std::map<ClusterId, std::set<ClusterIndex>> branches_;  // and those that had the id of a branch of it
  std::set<ClusterId> used_;
};

// The record lists a guest only after a probe has shown it, so a new one is recognized by its channel.
void mark_guests(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const TopologyInputs& inputs) {
  std::set<InstanceKey> listed;
  std::set<InstanceKey> old_masters;
  for (const auto& each : inputs.roles) {
    old_masters.insert(each.second.old_masters.begin(), each.second.old_masters.end());
    listed.insert(each.second.guests.begin(), each.second.guests.end());
  }
  for (auto& cluster : clusters) {
    const auto& root = nodes[cluster.root];
    const auto feeds_it = [&](const Node& other) {
      return other.cluster != root.cluster && other.instance() != nullptr &&
             std::ranges::binary_search(other.instance()->replicas, root.key());
    };
    const bool has_source = root.instance() != nullptr && !root.instance()->outside_channels.empty();
    cluster.is_guest = !inputs.roles.contains(cluster.id) && !old_masters.contains(root.key()) &&
                       (listed.contains(root.key()) || (has_source && std::ranges::any_of(nodes, feeds_it)));
  }
}

}  // namespace

ClusterId origin_of(const ClusterId& id) {
  const auto mark = id.rfind(branch_mark);
  return mark == ClusterId::npos ? ClusterId() : id.substr(0, mark);
}

std::string_view first_origin_of(const ClusterId& id) noexcept {
  return std::string_view(id).substr(0, id.find(branch_mark));
}

bool have_common_origin(const ClusterId& one, const ClusterId& other) {
  return first_origin_of(one) == first_origin_of(other);
}

bool is_old_master(const TopologyInputs& inputs, const ClusterId& id, const InstanceKey& server) {
  const auto roles = inputs.roles.find(id);
  return roles != inputs.roles.end() && std::ranges::count(roles->second.old_masters, server) > 0;
}

bool is_guest_of(const TopologyInputs& inputs, const ClusterId& id, const InstanceKey& server) {
  const auto roles = inputs.roles.find(id);
  return roles != inputs.roles.end() && std::ranges::count(roles->second.guests, server) > 0;
}

void identify_clusters(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const NodeByKey& by_key,
                       const TopologyInputs& inputs) {
  IdAssignment(clusters, nodes, by_key, inputs).run();
  if (inputs.are_roles_complete) {
    mark_guests(clusters, nodes, inputs);
  }
}

}  // namespace topology
