// Checks each replica and its sources, and delays the changes of its health.
#include "topology/replica_health.hpp"

#include <algorithm>
#include <utility>

namespace topology {
namespace {

// Of one server, without its sources; "" if there is none.
std::string replication_problem(const Node& node, std::chrono::seconds max_lag) {
  const Instance* instance = node.instance();
  if (instance == nullptr || !node.observation->check.last_check_valid) return "does not answer";
  const bool is_secondary = is_group_secondary(*instance);
  if (is_secondary ? instance->group.member_state != "ONLINE" : !is_replicating(*instance)) {
    return "is not replicating";
  }
  if (!instance->lag && !is_secondary) return "has an unknown lag";
  auto lag = instance->lag.value_or(std::chrono::seconds(0));
  for (const auto& channel : instance->channels) {
    lag = std::max(lag, channel.sql_delay);
    if (&channel != instance->primary_channel()) lag = std::max(lag, channel.behind_source.value_or(lag));
  }
  if (lag <= max_lag) return {};
  return "lags by " + std::to_string(lag.count()) + " s; the limit is " + std::to_string(max_lag.count()) + " s";
}

// A replica of a stopped intermediate master reports no lag, however old its data is. An intermediate master that only
// this program cannot reach is left to its replica's receiver.
std::string chain_problem(const Topology& topology, const Node& replica, std::chrono::seconds max_lag) {
  if (auto problem = replication_problem(replica, max_lag); !problem.empty()) return "it " + problem;
  const Cluster& cluster = topology.cluster_of(replica);
  auto source = replica.upstream();
  for (std::size_t hops = 0; source && *source != cluster.root && hops < cluster.members.size(); ++hops) {
    const Node& node = topology.node(*source);
    const auto problem = node.observation->check.last_check_valid ? replication_problem(node, max_lag) : "";
    if (!problem.empty()) return "its source " + node.key().to_string() + " " + problem;
    source = node.upstream();
  }
  return {};
}

}  // namespace

void ReplicaHealth::follow_check(Entry& entry, std::string problem, SystemTime checked_at) const {
  if (problem.empty() != entry.problem.empty()) {
    entry.differs_since = entry.differs_since.value_or(checked_at);
    if (checked_at - *entry.differs_since < (problem.empty() ? policy_.add_after : policy_.remove_after)) {
      if (problem.empty()) entry.problem = "it has passed its checks for too short a time";
      return;
    }
  }
  entry.problem = std::move(problem);
  entry.differs_since.reset();
}

void ReplicaHealth::update(const Topology& topology, const IsDowntimed& is_downtimed, SystemTime now) {
  std::erase_if(entries_, [&](const auto& each) {
    const auto index = topology.find(each.first);
    return !index || topology.cluster_of(topology.node(*index)).root == *index;
  });
  for (NodeIndex index = 0; index < topology.nodes().size(); ++index) {
    const Node& node = topology.node(index);
    const Cluster& cluster = topology.cluster_of(node);
    if (cluster.root == index) continue;
    Entry& entry = entries_[node.key()];
    const CheckStatus& check = node.observation->check;
    if (is_downtimed(node.key())) {
      entry = {"it is downtimed", std::nullopt, true};
    } else if (!cluster.claimed_alias.empty()) {
      entry = {"it does not follow the master of " + cluster.claimed_alias, std::nullopt, true};
    } else if (!entry.is_decided) {
      entry = {chain_problem(topology, node, policy_.max_lag), std::nullopt, check.last_checked >= start_};
    } else if (!freshness(check, now, {.poll_interval = policy_.poll_interval}).recently_checked) {
      follow_check(entry, "it has not been probed recently", now);
    } else {
      follow_check(entry, chain_problem(topology, node, policy_.max_lag), check.last_checked);
    }
  }
}

std::string ReplicaHealth::problem_of(const InstanceKey& instance) const {
  const auto entry = entries_.find(instance);
  return entry == entries_.end() ? "it is not a replica" : entry->second.problem;
}

std::optional<std::vector<NodeIndex>> ReplicaHealth::healthy_replicas(const Topology& topology,
                                                                      const Cluster& cluster) const {
  std::vector<NodeIndex> healthy;
  for (const NodeIndex index : cluster.members) {
    if (index == cluster.root) continue;
    const auto entry = entries_.find(topology.node(index).key());
    if (entry == entries_.end() || !entry->second.is_decided) return std::nullopt;
    if (entry->second.problem.empty()) healthy.push_back(index);
  }
  return healthy;
}

}  // namespace topology
