// Follows a failover from its finding to the clients: the blockers, the program and its state, the targets.
#include "policy/readiness_path.hpp"

#include <algorithm>
#include <iterator>

#include "core/message_text.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/readiness_action.hpp"
#include "policy/readiness_inputs.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

using Points = std::vector<ReadinessPoint>;
constexpr auto prevents = ReadinessPoint::Severity::prevents;
constexpr auto weakens = ReadinessPoint::Severity::weakens;
using PointKind = ReadinessPoint::Kind;

ReadinessPoint point_of(const Blocker& blocker, const Finding& death) {
  const auto point = [&](PointKind kind) { return ReadinessPoint{prevents, kind, {}, blocker.reason}; };
  if (blocker.kind == Blocker::Kind::global_switch) {
    return with_hold(point(PointKind::global_switch), Hold::Kind::global_switch, {"enable-global-recoveries"});
  }
  if (blocker.kind == Blocker::Kind::downtime && !death.cluster.pause.empty()) {
    return with_hold(point(PointKind::downtime), Hold::Kind::pause,
                     {.operation = "resume", .cluster = death.cluster.alias});
  }
  if (blocker.kind == Blocker::Kind::downtime) {
    const auto& server = death.downtime || death.replicas.empty() ? death.key : death.replicas.front();
    return with_hold(point(PointKind::downtime), Hold::Kind::downtime, {"end-downtime", server});
  }
  return {prevents,
          blocker.kind == Blocker::Kind::filter ? PointKind::filter : PointKind::excluded,
          {},
          blocker.reason,
          blocker.remedy};
}

void add_blockers(Points& points, const Node& master, const Finding& death, const ReadinessFacts& facts) {
  for (const auto& blocker : obstacles_to(death, facts.recoveries)) {
    // The choice of a successor has the better explanation of a finding that starts no recovery.
    if (blocker.kind != Blocker::Kind::not_actionable) {
      points.push_back(point_of(blocker, death));
    }
  }
  const auto recent = std::ranges::find(facts.recent_recoveries, death.cluster.id, &Recovery::cluster_id);
  if (recent != facts.recent_recoveries.end()) {
    const auto own = facts.policy.analysis.settings_of(facts.view.topology->cluster_of(master));
    const auto end = recent->ended_at + own.recovery_block.value_or(facts.policy.recovery_block);
    points.push_back(
        with_action({prevents,
                     PointKind::recent_recovery,
                     {},
                     "the recovery of " + recent->key.to_string() +
                         " is not acknowledged; it blocks the next automatic one until " + timestamp(end) + " UTC"},
                    conditional({.operation = "ack-cluster-recoveries", .cluster = death.cluster.alias})));
    points.back().remedy += " -r TEXT";
  }
  if (const auto* const maintenance = maintenance_of(*facts.view.annotations, death.key, facts.view.now)) {
    points.push_back(with_hold({prevents, PointKind::downtime, death.key,
                                "it is in maintenance by " + maintenance->owner + ", so its failure is not analyzed"},
                               Hold::Kind::maintenance, {"end-maintenance", death.key}));
  }
  if (master.matches(facts.policy.analysis.ignore)) {
    points.push_back({prevents, PointKind::filter, death.key, "RecoveryIgnoreHostnameFilters matches its name",
                      "remove that pattern from RecoveryIgnoreHostnameFilters"});
  }
  if (facts.supervisor_blockers) {
    std::ranges::move(facts.supervisor_blockers(death), std::back_inserter(points));
  }
}

void add_program(Points& points, const Node& master, const ReadinessFacts& facts) {
  std::ranges::copy(facts.program.points, std::back_inserter(points));
  if (facts.policy.recovery.promotion != recovery::Promotion::writable && !facts.has_promotion_hook &&
      !facts.view.record_of(facts.view.topology->cluster_of(master).id).is_standby()) {
    points.push_back({prevents,
                      PointKind::hook,
                      {},
                      "ApplyMySQLPromotionAfterMasterFailover is false, and no hook would make the successor writable",
                      "remove that key, or add PostMasterFailoverProcesses"});
  }
  if (facts.state_server && master.instance() != nullptr &&
      is_same_server(*facts.state_server, identity_of(*master.instance()))) {
    const bool has_other_nodes = facts.policy.has_other_nodes || facts.program.has_other_voters;
    points.push_back({has_other_nodes ? weakens : prevents, PointKind::state_on_master, master.key(),
                      "this node keeps its state database on it, and cannot record a recovery while it is down",
                      "use BackendDB sqlite, or a MySQLOrchestratorHost outside this cluster"});
  }
}

// Nothing tells which target the clients use, so each one counts.
void add_targets(Points& points, const std::string& alias, const ReadinessFacts& facts) {
  std::vector<std::string> errors;
  std::vector<std::string> problems;
  std::vector<std::string> remedies;
  for (const auto& store : facts.stores) {
    const auto routing = store.routing_errors.find(alias);
    if ((!store.is_reachable && (!store.publishes || store.publishes(alias))) ||
        routing != store.routing_errors.end()) {
      const auto& error = store.is_reachable ? routing->second : store.error;
      errors.push_back(error.starts_with(store.store) ? error : store.store + " (" + error + ")");
    }
    if (const auto stream = store.stream_errors.find(alias); stream != store.stream_errors.end()) {
      points.push_back({weakens,
                        PointKind::stream,
                        {},
                        "the stream replica is not published to " + store.store + ": " + stream->second,
                        "repair the target; kv-status shows its state"});
    }
    for (const auto& advice : store.advice) {
      if (advice.alias == alias) {
        problems.push_back(store.store + ": " + advice.problem);
        remedies.insert(remedies.end(), std::ranges::count(remedies, advice.remedy) == 0 ? 1 : 0, advice.remedy);
      }
    }
  }
  if (!errors.empty()) {
    points.push_back({prevents,
                      PointKind::store,
                      {},
                      "a new master could not be published to " + join(errors, "; "),
                      "repair the target; kv-status shows its state"});
  }
  if (!problems.empty()) {
    points.push_back({weakens, PointKind::store_settings, {}, join(problems, "; "), join(remedies, "; ")});
  }
}

}  // namespace

std::optional<ReadinessPoint> judge_lost_host(const Node& master, const Instance& successor,
                                              const ReadinessFacts& facts) {
  const auto& server = *master.instance();
  const auto is_here = [&](const Instance& each) {
    return !facts.hostname.empty() &&
           each.hostname.substr(0, each.hostname.find('.')) == facts.hostname.substr(0, facts.hostname.find('.'));
  };
  if (is_here(server) && !is_here(successor) && !facts.policy.has_other_nodes && !facts.program.has_other_voters) {
    return ReadinessPoint{weakens, PointKind::lost_host, server.key,
                          "the only node runs on its host, so nothing would replace it if that host failed",
                          "move the node to another host, or run three nodes"};
  }
  if (!server.read_only && !waits_indefinitely(server.semi_sync) &&
      waits_for_silent_master(master, *facts.view.topology, facts.policy)) {
    return ReadinessPoint{weakens, PointKind::lost_host, server.key,
                          "it would not be replaced if its host were lost, because a silent master may still commit",
                          "to accept a second writer, leave the cluster out of PreferConsistencyClusterFilters, which "
                          "may be []; to rule one out, run: " +
                              setup_command(server, facts.policy)};
  }
  return std::nullopt;
}

std::vector<ReadinessPoint> check_path(const Node& master, const Finding& death, const ReadinessFacts& facts) {
  Points points;
  add_blockers(points, master, death, facts);
  add_program(points, master, facts);
  add_targets(points, death.cluster.alias, facts);
  return points;
}

}  // namespace topology::supervisor
