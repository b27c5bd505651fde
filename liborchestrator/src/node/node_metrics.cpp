// Counts instances and members.
#include "node/node_metrics.hpp"

#include <algorithm>
#include <variant>

#include "api/group_findings.hpp"
#include "state/annotations.hpp"
#include "topology/problems.hpp"

namespace orchestrator {
namespace {

using Kind = group::GroupMember::Kind;

std::string_view role_of(api::GroupRole role) {
  switch (role) {
    case api::GroupRole::leader:
      return "leader";
    case api::GroupRole::follower:
      return "follower";
    case api::GroupRole::candidate:
      return "candidate";
    case api::GroupRole::shutdown:
      return "shutdown";
  }
  return "shutdown";
}

std::size_t count(const group::GroupStatus& status, Kind kind) {
  return static_cast<std::size_t>(std::ranges::count(status.members, kind, &group::GroupMember::kind));
}

void add_group(NodeFigures& figures, const group::GroupStatus& status) {
  figures.is_part_of_quorum = status.is_part_of_quorum;
  figures.term = status.term;
  figures.committed = status.committed;
  figures.applied = status.applied;
  figures.voters = count(status, Kind::voter);
  figures.learners = count(status, Kind::learner);
  figures.peers_heard = static_cast<std::size_t>(std::ranges::count_if(
      status.members, [&](const group::GroupMember& member) { return member.heard && member.name != status.name; }));
}

void add_report(NodeFigures& figures, const api::GroupReport& report) {
  figures.failure_tolerance = report.failure_tolerance;
  for (const auto name : topology::enum_names<api::GroupFinding::Kind>) {
    const auto found = std::ranges::count(report.findings, name, [](const auto& each) { return to_string(each.kind); });
    figures.group_findings.emplace_back(name, static_cast<std::size_t>(found));
  }
}

void add_fleet(NodeFigures& figures, topology::Discovery& discovery, bool by_instance) {
  const auto topology = discovery.topology();
  figures.probes_active = discovery.active_probes();
  figures.probes_waiting = discovery.waiting_probes();
  figures.clusters = topology->clusters().size();
  for (const auto& node : topology->nodes()) {
    const bool is_reachable = node.observation->check.last_check_valid;
    ++(is_reachable ? figures.reachable : figures.unreachable);
    if (!by_instance) {
      continue;
    }
    InstanceFigures instance{node.key().to_string(), topology->cluster_of(node).alias, is_reachable};
    if (is_reachable && node.instance() != nullptr && node.instance()->lag) {
      instance.lag_seconds = static_cast<double>(node.instance()->lag->count());
    }
    figures.instances.push_back(std::move(instance));
  }
}

void add_problems(NodeFigures& figures, const topology::Topology& fleet, const topology::ViewPolicy& policy,
                  const state::Annotations& annotations) {
  const auto now = std::chrono::system_clock::now();
  for (const auto& node : fleet.nodes()) {
    if (downtime_of(annotations, node.key(), now) != nullptr) {
      continue;
    }
    for (const auto problem : topology::problems(node, now, policy)) {
      figures.not_replicating += problem == topology::Problem::not_replicating ? 1 : 0;
      figures.lagging += problem == topology::Problem::replication_lag ? 1 : 0;
      figures.stale += problem == topology::Problem::not_recently_checked ? 1 : 0;
    }
  }
}

}  // namespace

NodeFigures NodeMetrics::figures() const {
  NodeFigures figures;
  const auto leader_services = controller.leader_services();
  figures.leads = leader_services != nullptr;
  figures.is_healthy = health.trouble().empty();
  figures.is_ready = readiness().is_ready;
  figures.poll_stretch = load.stretch();
  figures.longest_hold = load.longest_hold();
  figures.credentials = credentials.figures();
  const auto status = health.group_status();
  figures.raft_role = role_of(status.role);
  add_report(figures, api::examine_group(status));
  add_group(figures, group.status());
  if (leader_services) {
    add_fleet(figures, leader_services->discovery(), configuration.http.metrics_by_instance);
    const topology::ViewPolicy policy{.poll_interval = configuration.discovery.poll_interval,
                                      .reasonable_lag = configuration.maintenance.reasonable_replication_lag};
    add_problems(figures, *leader_services->discovery().topology(), policy, *recoveries.annotations());
    figures.recoveries = recoveries.figures();
    for (const auto& store : leader_services->publishing().health()) {
      figures.stores.push_back({store.store, store.is_in_sync});
    }
  }
  return figures;
}

api::NodeReadiness NodeMetrics::readiness() const {
  if (!health.failure().empty()) {
    return {false, "this node can take no further part in its group"};
  }
  if (!backend.answers()) {
    return {false, "the state's database does not answer"};
  }
  if (std::holds_alternative<http::NobodyLeads>(health.leadership())) {
    return {false, "no leader is known"};
  }
  return {};
}

}  // namespace orchestrator
