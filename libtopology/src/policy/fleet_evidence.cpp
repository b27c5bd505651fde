// Reads the picture and the annotations.
#include "policy/fleet_evidence.hpp"

#include <algorithm>
#include <chrono>
#include <ranges>
#include <set>

#include "core/other_names.hpp"
#include "topology/detail/replication_links.hpp"
#include "topology/problems.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

std::vector<WatchedMaster> masters_to_watch(const Topology& topology, const SupervisorPolicy& settings) {
  std::vector<WatchedMaster> masters;

  for (const auto& node : topology.nodes()) {
    const auto replicas = replicas_on_any_channel(node);
    const auto& cluster = topology.cluster_of(node);
    // Only a ping shows that the commits of a master without replicas wait.
    const bool is_watched = !replicas.empty() || (!node.master && node.instance() != nullptr &&
                                                  settings.analysis.settings_of(cluster).write_alone_after.count() > 0);
    if (!is_watched || cluster.is_guest || node.matches(settings.analysis.ignore)) {
      continue;
    }
    WatchedMaster master;
    master.key = node.key();
    if (node.instance() != nullptr) {
      master.server_id = node.instance()->server_id;
      master.other_names = other_names_of(*node.instance());
    }
    master.patience = settings.patience(cluster);
    master.is_intermediate = node.upstream() && !node.is_co_master;
    master.prefers_consistency = !master.is_intermediate && waits_for_silent_master(node, topology, settings);
    master.needs_acknowledgements = !master.is_intermediate && rules_of(settings.durability(cluster)).needs_proof;
    for (const auto index : replicas) {
      const auto& replica = topology.node(index);
      master.replicas.push_back(replica.key());
      if (replica.instance()->semi_sync.replica_enabled) {
        master.semi_sync_replicas.push_back(replica.key());
      }
    }
    masters.push_back(std::move(master));
  }
  return masters;
}

bool waits_for_silent_master(const Node& master, const Topology& topology, const SupervisorPolicy& settings) {
  const auto& cluster = topology.cluster_of(master);
  if (settings.prefers_consistency) {
    return settings.prefers_consistency(cluster);
  }
  // A group has its own election, and the master of a standby has no clients that write.
  const auto* const server = master.instance();
  const bool is_exempt =
      server != nullptr && (!server->group.name.empty() || (server->read_only && !server->outside_channels.empty()));
  return !is_exempt && settings.durability(cluster) == Durability::undeclared &&
         settings.analysis.recovers_master(cluster);
}

AnalysisEvidence evidence_of(const FleetView& view) {
  AnalysisEvidence evidence;
  evidence.now = view.now;
  for (const auto& [key, downtime] : view.annotations->downtimes) {
    evidence.downtimes[key] = {downtime.owner, downtime.reason, downtime.begins_at, downtime.ends_at};
  }
  for (const auto& [key, maintenance] : view.annotations->maintenances) {
    if (maintenance.expires_at > view.now) {
      evidence.maintenances.insert(key);
    }
  }
  return evidence;
}

namespace {

// One that is known by name only may be one that must not be probed.
bool is_looked_at(const Node& node) noexcept {
  return node.instance() == nullptr || node.observation->check.last_checked != SystemTime{};
}

}  // namespace

bool is_looked_at(const Topology& topology) noexcept {
  return std::ranges::all_of(topology.nodes(), [](const Node& node) { return is_looked_at(node); });
}

std::vector<const Cluster*> clusters_with_failures(const Topology& topology,
                                                   const std::unordered_map<InstanceKey, Judgement>& judgements) {
  std::set<ClusterIndex> failing;
  for (const auto& [master, judgement] : judgements) {
    if (const auto index = topology.find(master)) {
      failing.insert(topology.node(*index).cluster);
    }
  }
  for (const auto& node : topology.nodes()) {
    if (!node.observation->check.last_check_valid ||
        (node.depth == 0 && node.instance() != nullptr && node.instance()->read_only)) {
      failing.insert(node.cluster);
    }
  }
  return {std::from_range,
          failing | std::views::transform([&](ClusterIndex index) { return &topology.cluster(index); })};
}

std::unordered_set<ClusterId> clusters_awaiting_probes(const Topology& topology,
                                                       const std::unordered_map<InstanceKey, Judgement>& judgements) {
  std::unordered_set<InstanceKey> judged;
  for (const auto& [master, judgement] : judgements) {
    judged.insert(master);
    judged.insert(judgement.silent_replicas.begin(), judgement.silent_replicas.end());
  }
  std::unordered_set<ClusterId> clusters;
  for (const auto& node : topology.nodes()) {
    if (!is_looked_at(node) && !judged.contains(node.key())) clusters.insert(topology.cluster_of(node).id);
  }
  return clusters;
}

}  // namespace topology::supervisor
