// One cluster has an alias; the others with a claim to it are called by their names.
#include <algorithm>
#include <compare>
#include <map>
#include <span>
#include <string>
#include <utility>

#include "core/cluster_identity.hpp"
#include "core/topology_clusters.hpp"
#include "topology/transaction_set.hpp"

namespace topology {
namespace {

// What the cluster's masters say, the root first; "" when they say nothing.
std::string said_by_masters(const Cluster& cluster, std::span<const Node> nodes,
                            std::string InstanceAttributes::* attribute) {
  const auto& root = nodes[cluster.root];
  const auto said_by = [attribute](const Node& node) {
    return node.instance() == nullptr ? std::string() : node.instance()->attributes.*attribute;
  };
  auto said = said_by(root);
  if (said.empty() && root.is_co_master && root.master) {
    said = said_by(nodes[*root.master]);
  }
  return said;
}

std::string remembered(const std::unordered_map<ClusterId, std::string>& texts, const ClusterId& id) {
  const auto found = texts.find(id);
  return found == texts.end() ? std::string() : found->second;
}

// Whether the master's result of the alias query gives way to the alias that the cluster had before it.
bool is_overruled(const TopologyInputs::DetectedAlias& before, const InstanceKey& master, const std::string& detected) {
  return before.master == master ? before.is_overruled && before.alias == detected : !before.alias.empty();
}

// The alias that a cluster has if no other one has it; "" when nothing gives it one.
std::string wanted_alias(const Cluster& cluster, const std::vector<Node>& nodes, const TopologyInputs& inputs) {
  auto alias = remembered(inputs.alias_overrides, cluster.id);
  if (alias.empty()) {
    alias = said_by_masters(cluster, nodes, &InstanceAttributes::cluster_alias);
    const auto before = inputs.detected_aliases.find(cluster.id);
    if (!alias.empty() && before != inputs.detected_aliases.end() && inputs.aliases.contains(cluster.id) &&
        is_overruled(before->second, nodes[cluster.root].key(), alias)) {
      alias = inputs.aliases.at(cluster.id);
    }
  }
  if (alias.empty() && inputs.alias_of_name) {
    alias = inputs.alias_of_name(cluster.name);
  }
  if (alias.empty()) {
    alias = remembered(inputs.aliases, cluster.id);
  }
  if (alias.empty() && inputs.alias_of_name && cluster.full_name != cluster.name) {
    alias = inputs.alias_of_name(cluster.full_name);
  }
  return alias;
}

// What speaks for giving a cluster an alias that several have a claim to, the weightiest first.
struct AliasMerits {
  bool keeps = false;      // it had the alias, and anybody in it answers
  bool replaces = false;   // its master serves, and has replicas
  bool is_current = true;  // see is_outdated()
  bool had = false;
  bool serves = false;
  std::size_t replicas = 0;

  auto operator<=>(const AliasMerits&) const = default;
};

// Of all its servers that answer.
TransactionSet transactions_of(const Cluster& cluster, const std::vector<Node>& nodes) {
  TransactionSet all;
  for (const auto member : cluster.members) {
    if (const auto& node = nodes[member]; node.observation->check.last_check_valid) {
      const auto set = TransactionSet::parse(node.instance()->version.flavour, node.instance()->executed_gtid_set);
      all = set ? all.united(*set) : all;
    }
  }
  return all;
}

// Its master is read-only, and a rival has continued its history further. That identifies an old master after the state
// was lost. Ids with a common origin show that the change of master is on record, and the record then decides.
bool is_outdated(const Cluster& cluster, const std::vector<Cluster*>& claimants, const std::vector<Node>& nodes) {
  const auto& master = nodes[cluster.root];
  if (!master.observation->check.last_check_valid || !master.instance()->read_only) {
    return false;
  }
  const auto own = transactions_of(cluster, nodes);
  return std::ranges::any_of(claimants, [&](const Cluster* rival) {
    const auto other = have_common_origin(cluster.id, rival->id) ? TransactionSet() : transactions_of(*rival, nodes);
    return other.count() > own.count() && own.subtracted(other) != own;
  });
}

AliasMerits merits_of(const Cluster& cluster, const std::string& alias, const std::vector<Cluster*>& claimants,
                      const std::vector<Node>& nodes, const TopologyInputs& inputs) {
  AliasMerits merits;
  merits.had =
      remembered(inputs.aliases, cluster.id) == alias || remembered(inputs.alias_overrides, cluster.id) == alias;
  merits.keeps = merits.had && !is_abandoned(nodes, cluster);
  merits.serves = standing_of(nodes, cluster.root) == Standing::serving;
  merits.replicas = count_living_replicas(nodes, cluster);
  merits.replaces = merits.serves && merits.replicas > 0;
  // A master whose replicas are only down does not lose its alias to a copy that has been written to.
  merits.is_current = (merits.had && cluster.members.size() > 1) || !is_outdated(cluster, claimants, nodes);
  return merits;
}

std::string reason_for(const AliasMerits& winner, const AliasMerits& next) {
  if (!winner.keeps && winner.is_current && !next.is_current) {
    return "it has transactions that the other one lacks";
  }
  if (winner.keeps != next.keeps || winner.had != next.had) {
    return winner.had ? "its cluster had the alias before" : "the cluster that had the alias before is gone";
  }
  if (winner.serves != next.serves) {
    return "the other one does not answer, or is read-only";
  }
  return winner.replicas == next.replicas ? "nothing tells the two apart but their names"
                                          : "it has more replicas (" + std::to_string(winner.replicas) + ")";
}

// Gives the alias to one of the clusters; the others are called by their names.
void settle_claims(const std::string& alias, const std::vector<Cluster*>& claimants, const std::vector<Node>& nodes,
                   const TopologyInputs& inputs) {
  std::vector<std::pair<AliasMerits, Cluster*>> ranking;
  ranking.reserve(claimants.size());
  for (auto* claimant : claimants) {
    ranking.emplace_back(claimants.size() > 1 ? merits_of(*claimant, alias, claimants, nodes, inputs) : AliasMerits(),
                         claimant);
  }
  std::stable_sort(ranking.begin(), ranking.end(),
                   [](const auto& left, const auto& right) { return left.first > right.first; });
  ranking.front().second->alias = alias;
  for (std::size_t place = 1; place < ranking.size(); ++place) {
    ranking[place].second->alias = ranking[place].second->name;
    ranking[place].second->claimed_alias = alias;
  }
  if (ranking.size() > 1 && ranking.front().second->reason.empty()) {
    ranking.front().second->reason = reason_for(ranking[0].first, ranking[1].first);
  }
}

// A cluster without an alias that split off from one that has one could still be taken for it.
void claim_alias_of_origin(std::vector<Cluster>& clusters) {
  std::unordered_map<ClusterId, Cluster*> by_id;
  for (auto& cluster : clusters) {
    by_id.emplace(cluster.id, &cluster);
  }
  for (auto& cluster : clusters) {
    const auto origin = by_id.find(origin_of(cluster.id));
    const bool has_claim = !cluster.is_guest && cluster.alias == cluster.name && cluster.claimed_alias.empty() &&
                           origin != by_id.end() && origin->second->alias != origin->second->name;
    if (has_claim) {
      cluster.claimed_alias = origin->second->alias;
      if (origin->second->reason.empty()) {
        origin->second->reason = "its cluster had the alias before";
      }
    }
  }
}

void assign_aliases(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const TopologyInputs& inputs) {
  std::map<std::string, std::vector<Cluster*>> claimants;
  for (auto& cluster : clusters) {
    const bool has_no_claim =
        cluster.is_guest || is_old_master(inputs, origin_of(cluster.id), nodes[cluster.root].key());
    const auto alias =
        has_no_claim && !inputs.alias_overrides.contains(cluster.id) ? "" : wanted_alias(cluster, nodes, inputs);
    if (alias.empty()) {
      cluster.alias = cluster.name;
    } else {
      claimants[alias].push_back(&cluster);
    }
  }
  for (const auto& [alias, claiming] : claimants) {
    settle_claims(alias, claiming, nodes, inputs);
  }
  claim_alias_of_origin(clusters);
}

}  // namespace

void TopologyInputs::remember_detected_aliases(const Topology& topology) {
  for (const auto& cluster : topology.clusters()) {
    if (alias_overrides.contains(cluster.id) || !cluster.claimed_alias.empty()) {
      continue;  // what the master says has not come into effect
    }
    const auto& master = topology.node(cluster.root);
    const auto detected = said_by_masters(cluster, topology.nodes(), &InstanceAttributes::cluster_alias);
    const auto known = detected_aliases.find(cluster.id);
    if (!detected.empty()) {
      detected_aliases[cluster.id] = {master.key(), detected, detected != cluster.alias};
    } else if (known != detected_aliases.end() && (master.instance() == nullptr || !known->second.master.is_valid())) {
      // Only a known member inherits, and only a detected alias. A query that fails for a moment changes nothing.
      detected_aliases.erase(known);
    }
  }
}

void TopologyInputs::inherit_aliases() {
  for (const auto& [id, alias] : aliases) {
    detected_aliases[id] = {InstanceKey(), alias};
  }
}

void name_clusters(std::vector<Cluster>& clusters, const std::vector<Node>& nodes, const TopologyInputs& inputs) {
  assign_aliases(clusters, nodes, inputs);
  for (auto& cluster : clusters) {
    cluster.domain = said_by_masters(cluster, nodes, &InstanceAttributes::cluster_domain);
    if (cluster.domain.empty()) {
      cluster.domain = remembered(inputs.domains, cluster.id);
    }
  }
}

}  // namespace topology
