// Checks each replica and its sources, and delays the changes of its health.
#include "topology/detail/replica_health.hpp"

#include <algorithm>
#include <utility>

namespace topology {
namespace {

constexpr std::chrono::seconds first_probe_timeout{30};
constexpr const char* not_probed_text = "it has not been probed recently";

// Its master does not answer, so no server has newer data to offer.
bool waits_for_dead_master(const Topology& topology, const Node& node) {
  const auto root = topology.cluster_of(node).root;
  const Instance* instance = node.instance();
  if (instance == nullptr || node.upstream() != root || topology.node(root).observation->check.last_check_valid) {
    return false;
  }
  return std::ranges::all_of(instance->channels, [&](const ReplicationChannel& channel) {
    const bool is_trying = is_started(channel.io_thread) || channel.last_io_errno != 0;
    return channel.sql_thread == ThreadState::running &&
           (channel.io_thread == ThreadState::running || (is_trying && &channel == instance->primary_channel()));
  });
}

// Of one server, without its sources; "" if there is none.
std::string replication_problem(const Node& node, std::chrono::seconds max_lag, bool is_excused) {
  const Instance* instance = node.instance();
  if (instance == nullptr || !node.observation->check.last_check_valid) return "does not answer";
  const bool is_secondary = is_group_secondary(*instance);
  if (is_secondary ? instance->group.member_state != "ONLINE" : !is_excused && !is_replicating(*instance)) {
    return "is not replicating";
  }
  if (!instance->lag && !is_secondary && !is_excused) return "has an unknown lag";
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
std::string chain_problem(const Topology& topology, const Node& replica, std::chrono::seconds max_lag,
                          bool was_healthy) {
  const auto problem_of = [&](const Node& node) {
    return replication_problem(node, max_lag, was_healthy && waits_for_dead_master(topology, node));
  };
  if (auto problem = problem_of(replica); !problem.empty()) return "it " + problem;
  const Cluster& cluster = topology.cluster_of(replica);
  if (!cluster.claimed_alias.empty()) return "it does not follow the master of " + cluster.claimed_alias;
  auto source = replica.upstream();
  for (std::size_t hops = 0; source && *source != cluster.root && hops < cluster.members.size(); ++hops) {
    const Node& node = topology.node(*source);
    const auto problem = node.observation->check.last_check_valid ? problem_of(node) : "";
    if (!problem.empty()) return "its source " + node.key().to_string() + " " + problem;
    source = node.upstream();
  }
  return {};
}

// They come from a common option file. If the master's cannot be read, several replicas must all have them.
bool are_filters_shared(const Topology& topology, const Node& master, const std::string& filters) {
  if (master.instance() != nullptr && master.instance()->replication_filters) {
    return master.instance()->replication_filters == filters;
  }
  return master.replicas.size() > 1 && std::ranges::all_of(master.replicas, [&](NodeIndex index) {
           const auto* const replica = topology.node(index).instance();
           return replica != nullptr &&
                  std::ranges::count(replica->channels, filters, &ReplicationChannel::filters) > 0;
         });
}

std::string exclusion_of(const Topology& topology, const Node& replica, ReaderChoice choice) {
  if (choice != ReaderChoice::none) return choice == ReaderChoice::excluded ? "it has the tag no-reads" : "";
  const Cluster& cluster = topology.cluster_of(replica);
  const Node& root = topology.node(cluster.root);
  const Node* node = &replica;
  for (std::size_t hops = 0; node != &root && hops < cluster.members.size(); ++hops) {
    const auto* const channel = node->instance() == nullptr ? nullptr : node->instance()->primary_channel();
    if (channel != nullptr && !channel->filters.empty() && !are_filters_shared(topology, root, channel->filters)) {
      return (node == &replica ? "it" : "its source " + node->key().to_string()) + " has replication filters (" +
             channel->filters + "); the tag filtered-reads allows reads from it";
    }
    node = &topology.node(node->upstream().value_or(cluster.root));
  }
  return {};
}

}  // namespace

void ReplicaHealth::follow_check(Health& health, std::string problem, SystemTime checked_at) const {
  if (problem.empty() != health.problem.empty()) {
    health.differs_since = health.differs_since.value_or(checked_at);
    if (checked_at - *health.differs_since < (problem.empty() ? policy_.add_after : policy_.remove_after)) {
      if (problem.empty()) health.problem = "it has passed its checks for too short a time";
      return;
    }
  }
  health.problem = std::move(problem);
  health.differs_since.reset();
}

void ReplicaHealth::follow_cluster(Membership& membership, const ClusterId& cluster, SystemTime now) const {
  if (membership.cluster != cluster && lists_.contains(membership.cluster) &&
      have_common_origin(membership.cluster, cluster)) {
    membership.split_since = membership.split_since.value_or(now);
    if (now - *membership.split_since < policy_.remove_after) return;
  }
  membership.cluster = cluster;
  membership.split_since.reset();
}

void ReplicaHealth::update(const Topology& topology, const IsDowntimed& is_downtimed, SystemTime now,
                           const ChoiceOf& choice_of) {
  std::erase_if(replicas_, [&](const auto& each) {
    const auto index = topology.find(each.first);
    return !index || topology.cluster_of(topology.node(*index)).root == *index;
  });
  lists_.clear();
  std::unordered_map<ClusterId, std::vector<InstanceKey>> last_readers;  // of clusters whose master does not answer
  for (const Cluster& cluster : topology.clusters()) lists_[cluster.id].emplace();
  for (NodeIndex index = 0; index < topology.nodes().size(); ++index) {
    const Node& node = topology.node(index);
    const Cluster& cluster = topology.cluster_of(node);
    if (cluster.root == index) continue;
    auto& [health, membership] = replicas_[node.key()];
    const CheckStatus& check = node.observation->check;
    const bool is_probed = check.last_checked >= start_;
    const auto exclusion = is_downtimed(node.key())
                               ? "it is downtimed"
                               : exclusion_of(topology, node, choice_of ? choice_of(node.key()) : ReaderChoice::none);
    if (exclusion.empty() && health.is_decided && health.problem.empty() && check.last_check_valid &&
        cluster.claimed_alias.empty() && !topology.node(cluster.root).observation->check.last_check_valid) {
      last_readers[cluster.id].push_back(node.key());
    }
    if (!exclusion.empty()) {
      health = {exclusion, std::nullopt, true};
    } else if (!health.is_decided && !is_probed && now - start_ > first_probe_timeout) {
      health = {not_probed_text, std::nullopt, true};
    } else if (!health.is_decided) {
      health = {chain_problem(topology, node, policy_.max_lag, true), std::nullopt, is_probed};
    } else if (!freshness(check, now, {.poll_interval = policy_.poll_interval}).recently_checked) {
      follow_check(health, not_probed_text, now);
    } else {
      follow_check(health, chain_problem(topology, node, policy_.max_lag, health.problem.empty()), check.last_checked);
    }
    follow_cluster(membership, cluster.id, now);
    auto& list = lists_[membership.cluster];
    if (!health.is_decided) list.reset();
    if (list && health.problem.empty()) list->push_back(node.key());
  }
  for (auto& [cluster, readers] : last_readers) {
    if (auto& list = lists_[cluster]; list && list->empty()) {
      for (const auto& key : readers) replicas_[key].health.problem.clear();
      list = std::move(readers);
    }
  }
}

std::string ReplicaHealth::problem_of(const InstanceKey& instance) const {
  const auto replica = replicas_.find(instance);
  return replica == replicas_.end() ? "it is not a replica" : replica->second.health.problem;
}

std::optional<std::vector<InstanceKey>> ReplicaHealth::healthy_replicas(const ClusterId& cluster) const {
  const auto list = lists_.find(cluster);
  return list == lists_.end() ? std::nullopt : list->second;
}

}  // namespace topology
