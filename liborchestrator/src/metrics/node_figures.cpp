// Puts a node's figures into Prometheus' families.
#include "metrics/node_figures.hpp"

#include <prometheus/metric_family.h>

#include <array>
#include <utility>

namespace orchestrator {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;
using Labels = std::vector<ClientMetric::Label>;

ClientMetric sample(Labels labels, double value) {
  ClientMetric metric;
  metric.label = std::move(labels);
  metric.gauge.value = value;
  return metric;
}

MetricFamily gauge(std::string name, std::string help, std::vector<ClientMetric> samples) {
  return {std::move(name), std::move(help), MetricType::Gauge, std::move(samples)};
}

MetricFamily gauge(std::string name, std::string help, double value) {
  return gauge(std::move(name), std::move(help), {sample({}, value)});
}

template <class Number>
double figure(Number value) {
  return static_cast<double>(value);
}

void add_raft(std::vector<MetricFamily>& families, const NodeFigures& node) {
  constexpr std::array<std::string_view, 4> roles{"leader", "follower", "candidate", "shutdown"};
  std::vector<ClientMetric> role;
  for (const auto name : roles) {
    role.push_back(sample({{"role", std::string(name)}}, node.raft_role == name ? 1 : 0));
  }
  families.push_back(gauge("orchestrator_raft_role", "1 for the role that this node has in its group.", role));
  families.push_back(gauge("orchestrator_raft_term", "Current term.", figure(node.term)));
  families.push_back(gauge("orchestrator_raft_commit_index", "Index up to which the group's log is committed.",
                           figure(node.committed)));
  families.push_back(gauge("orchestrator_raft_applied_index", "Index up to which this node has applied the log.",
                           figure(node.applied)));
  families.push_back(gauge("orchestrator_raft_quorum",
                           "1 while this node is part of a quorum whose leader it knows, and has caught up with it.",
                           figure(node.is_part_of_quorum)));
  families.push_back(
      gauge("orchestrator_raft_members", "Members of the group, this node included.",
            {sample({{"kind", "voter"}}, figure(node.voters)), sample({{"kind", "learner"}}, figure(node.learners))}));
  families.push_back(
      gauge("orchestrator_raft_peers_heard",
            "Other members heard of within the last election timeout; followers hear of the leader only.",
            figure(node.peers_heard)));
}

void add_group_report(std::vector<MetricFamily>& families, const NodeFigures& node) {
  std::vector<ClientMetric> findings;
  for (const auto& [kind, count] : node.group_findings) {
    findings.push_back(sample({{"kind", kind}}, figure(count)));
  }
  families.push_back(
      gauge("orchestrator_raft_findings", "What this node finds wrong with its group, by kind.", findings));
  if (node.failure_tolerance) {
    families.push_back(gauge("orchestrator_raft_failure_tolerance",
                             "How many more voters may fail without loss of the quorum.",
                             figure(*node.failure_tolerance)));
  }
}

void add_recoveries(std::vector<MetricFamily>& families, const RecoveryFigures& recoveries) {
  families.push_back(gauge("orchestrator_recoveries_disabled", "1 while automatic recoveries are disabled globally.",
                           figure(recoveries.are_disabled)));
  families.push_back(gauge("orchestrator_recoveries_blocked",
                           "Failed instances whose recovery is blocked by an earlier one.",
                           figure(recoveries.blocked)));
  const auto& clusters = recoveries.clusters;
  families.push_back(gauge("orchestrator_failover_readiness",
                           "Clusters that a recovery filter names, by whether they could fail over now.",
                           {sample({{"state", "ready"}}, figure(clusters.ready)),
                            sample({{"state", "not-ready"}}, figure(clusters.not_ready)),
                            sample({{"state", "recovered"}}, figure(clusters.recovered)),
                            sample({{"state", "exempt"}}, figure(clusters.exempt))}));
}

void add_health(std::vector<MetricFamily>& families, const std::vector<HealthFigures>& clusters) {
  std::vector<ClientMetric> levels;
  std::vector<ClientMetric> problems;
  std::vector<ClientMetric> source_lags;
  std::vector<ClientMetric> guest_lags;
  for (const auto& each : clusters) {
    if (each.source_lag) {
      source_lags.push_back(sample({{"cluster", each.cluster}}, static_cast<double>(each.source_lag->count())));
    }
    for (const auto& [server, lag] : each.guest_lags) {
      guest_lags.push_back(sample({{"cluster", each.cluster}, {"server", server}}, static_cast<double>(lag.count())));
    }
    levels.push_back(sample({{"cluster", each.cluster}}, each.level));
    for (const auto& [kind, count] : each.problems) {
      problems.push_back(
          sample({{"aspect", std::string(kind.first)}, {"cluster", each.cluster}, {"level", std::string(kind.second)}},
                 figure(count)));
    }
  }
  if (!levels.empty()) {
    families.push_back(gauge("orchestrator_cluster_health",
                             "Health of a protected cluster: 0 ok, 1 notice, 2 warning, 3 critical.", levels));
  }
  if (!source_lags.empty()) {
    families.push_back(gauge("orchestrator_source_lag_seconds",
                             "How far a standby or a fed cluster is behind its source.", source_lags));
  }
  if (!guest_lags.empty()) {
    families.push_back(gauge("orchestrator_guest_lag_seconds",
                             "How far a standby or another guest is behind this cluster.", guest_lags));
  }
  if (!problems.empty()) {
    families.push_back(
        gauge("orchestrator_cluster_problems", "Problems in the health verdict of a protected cluster.", problems));
  }
}

void add_credentials(std::vector<MetricFamily>& families, const NodeFigures& node) {
  std::vector<ClientMetric> times;
  std::vector<ClientMetric> soon;
  for (const auto& each : node.credentials) {
    const auto time = static_cast<double>(each.expires_at.time_since_epoch().count());
    times.push_back(sample({{"kind", each.kind}, {"name", each.name}}, time));
    soon.push_back(sample({{"kind", each.kind}, {"name", each.name}}, figure(each.expires_soon)));
  }
  if (!times.empty()) {
    families.push_back(gauge("orchestrator_credential_expiry_timestamp_seconds",
                             "When a certificate or an API token expires.", times));
    families.push_back(gauge("orchestrator_credential_expires_soon",
                             "1 in the last 30 days, or the last quarter of a shorter lifetime.", soon));
  }
}

void add_stores(std::vector<MetricFamily>& families, const NodeFigures& node) {
  std::vector<ClientMetric> in_sync;
  for (const auto& store : node.stores) {
    in_sync.push_back(sample({{"store", store.store}}, figure(store.is_in_sync)));
  }
  if (!in_sync.empty()) {
    families.push_back(
        gauge("orchestrator_kv_in_sync", "1 while the key-value store answers and names every master.", in_sync));
  }
}

void add_instances(std::vector<MetricFamily>& families, const NodeFigures& node) {
  if (node.instances.empty()) {
    return;
  }
  std::vector<ClientMetric> up;
  std::vector<ClientMetric> lag;
  for (const auto& instance : node.instances) {
    const Labels labels{{"cluster", instance.cluster}, {"server", instance.server}};
    up.push_back(sample(labels, figure(instance.is_reachable)));
    if (instance.lag_seconds) {
      lag.push_back(sample(labels, *instance.lag_seconds));
    }
  }
  families.push_back(gauge("orchestrator_instance_up", "1 when the latest probe of the instance succeeded.", up));
  if (!lag.empty()) {
    families.push_back(
        gauge("orchestrator_instance_replication_lag_seconds", "How far the replica is behind its source.", lag));
  }
}

}  // namespace

std::vector<MetricFamily> families_of(const NodeFigures& node) {
  std::vector<MetricFamily> families;
  families.push_back(gauge("orchestrator_leader",
                           "1 while this node leads: it probes, recovers and publishes, and no other does.",
                           figure(node.leads)));
  families.push_back(
      gauge("orchestrator_healthy", "1 while /api/health says that this node is healthy.", figure(node.is_healthy)));
  families.push_back(gauge("orchestrator_ready", "1 while /health/ready answers 200.", figure(node.is_ready)));
  families.push_back(gauge("orchestrator_poll_stretch",
                           "The factor of the poll interval; above 1 while this node is overloaded.",
                           node.poll_stretch));
  families.push_back(gauge("orchestrator_event_loop_longest_hold_seconds",
                           "The longest time for which work had to wait for the event loop, in the last minutes.",
                           node.longest_hold.count()));
  add_raft(families, node);
  add_group_report(families, node);
  add_recoveries(families, node.recoveries);
  add_health(families, node.recoveries.health);
  add_stores(families, node);
  add_credentials(families, node);
  families.push_back(gauge("orchestrator_discovery_active_probes", "Probes under way.", figure(node.probes_active)));
  families.push_back(gauge("orchestrator_discovery_queue_length", "Instances that wait for a place to be probed.",
                           figure(node.probes_waiting)));
  families.push_back(gauge("orchestrator_instances", "Known instances, by how their latest probe went.",
                           {sample({{"state", "reachable"}}, figure(node.reachable)),
                            sample({{"state", "unreachable"}}, figure(node.unreachable))}));
  families.push_back(gauge("orchestrator_instance_problems", "Reachable instances that are not downtimed, by problem.",
                           {sample({{"problem", "not_replicating"}}, figure(node.not_replicating)),
                            sample({{"problem", "replication_lag"}}, figure(node.lagging)),
                            sample({{"problem", "not_recently_checked"}}, figure(node.stale))}));
  families.push_back(gauge("orchestrator_clusters", "Known clusters.", figure(node.clusters)));
  add_instances(families, node);
  return families;
}

}  // namespace orchestrator
