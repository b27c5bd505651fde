// Gives the analysis and the recoveries a cluster in which some servers are dead, and a model of the others.
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "engine/run_all.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovered_kind.hpp"
#include "policy/recovery_history.hpp"
#include "supervisor/recovery_model.hpp"
#include "supervisor/supervisor_impl.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

// What the scenarios of all clusters share.
struct Assumptions {
  FleetView view;
  std::set<InstanceKey> dead;
  SupervisorPolicy policy;
  const FailureDetector& detector;
  const ReadinessService& readiness;
  GlobalRecoveries recoveries = GlobalRecoveries::enabled;
  std::set<std::pair<ClusterId, RecoveredKind>> blocked{};  // by an earlier recovery
};

std::shared_ptr<const Topology> with_deaths(const Cluster& cluster, const Assumptions& given) {
  TopologyInputs inputs;
  inputs.alias_overrides[cluster.id] = cluster.alias;
  inputs.masters[cluster.id] = given.view.topology->node(cluster.root).key();
  for (const auto index : cluster.members) {
    auto observation = *given.view.topology->node(index).observation;
    if (given.dead.contains(observation.key)) {
      observation.check.last_check_valid = false;
      observation.check.error = "assumed to be dead";
    }
    inputs.cluster_ids[observation.key] = cluster.id;
    inputs.observations.push_back(std::make_shared<const Observation>(std::move(observation)));
  }
  return std::make_shared<const Topology>(Topology::build(inputs));
}

// The master has what its last ping showed, and sends all of it to the receivers that run.
std::shared_ptr<mysql::ServerModel> model_of(const Topology& topology, const Assumptions& given) {
  auto model = std::make_shared<mysql::ServerModel>();
  for (const auto& node : topology.nodes()) {
    if (node.instance() == nullptr) {
      model->servers[node.key()].is_dead = true;
      continue;
    }
    auto state = observed_state(*node.instance());
    state.uptime = node.instance()->uptime;
    given.view.note_on(node.key()).show_applier_error(state);
    if (const auto ping = given.detector.last_seen(node.key())) {
      const auto latest = TransactionSet::parse(state.version.flavour, ping->gtid);
      state.executed = latest ? state.executed.united(*latest) : state.executed;
      state.received = state.received.united(state.executed);
    }
    model->add({std::move(state), node.instance()->self_coordinates, false, !node.observation->check.last_check_valid});
  }
  model->before_change = [&readiness = given.readiness](const InstanceKey& server, const mysql::Change&) {
    return readiness.lacks_grants(server) ? mysql::ServerModel::Fault::refused : mysql::ServerModel::Fault::none;
  };
  return model;
}

std::vector<Finding> failures_of(const FleetView& view, const Assumptions& given) {
  auto evidence = evidence_of(view);
  for (const auto& node : view.topology->nodes()) {
    if (!node.observation->check.last_check_valid) {
      evidence.judgements[node.key()] = {FailureVerdict::dead, "assumed to be dead"};
    }
  }
  auto policy = given.policy.analysis;
  policy.include_downtimed = true;
  return analyze(*view.topology, evidence, policy);
}

void take_master_plan(WhatIf& result, const recovery::RecoveryReport& report) {
  if (!report.successful()) {
    result.obstacles.push_back("no replica could take over: " + join(report.errors, "; "));
    return;
  }
  result.successor = report.successor;
  result.verdict = report.certificate ? std::optional(report.certificate->verdict) : std::nullopt;
}

// A replica that lives, and whose chain of sources no longer ends at a living master.
void find_lost_replicas(WhatIf& result, const Topology& topology, const mysql::ServerModel& model) {
  const auto master = result.successor.value_or(result.master);
  const auto source_of = [&](const InstanceKey& key) -> std::optional<InstanceKey> {
    const auto& channels = model.servers.at(key).state.channels;
    const auto& node = topology.node(*topology.find(key));
    const bool is_moved = !channels.empty() && channels.front().source != node.instance()->master_key();
    const auto source = channels.empty() ? std::nullopt
                        : is_moved       ? topology.find(model.source_key(channels.front()))
                                         : node.master;
    return source ? std::optional(topology.node(*source).key()) : std::nullopt;
  };
  for (const auto& node : topology.nodes()) {
    std::optional<InstanceKey> at = node.key();
    for (auto hops = topology.nodes().size(); hops > 0 && at && *at != master && !model.servers.at(*at).is_dead;
         --hops) {
      at = source_of(*at);
    }
    if (node.observation->check.last_check_valid && (at != master || model.servers.at(master).is_dead)) {
      result.lost_replicas.push_back(node.key());
    }
  }
}

void check_semi_sync(WhatIf& result, const Topology& topology, const mysql::ServerModel& model) {
  const auto* const old_master = topology.node(*topology.find(result.master)).instance();
  const auto& now = model.servers.at(result.successor.value_or(result.master)).state.semi_sync;
  if (old_master == nullptr || !old_master->semi_sync.master_enabled || !result.survives()) {
    return;
  }
  const auto wanted = std::max(1U, old_master->semi_sync.master_wait_for_replica_count);
  const auto text =
      format("{} semi-sync replicas would be left, of {} that the master waits for", now.master_clients, wanted);
  if (now.master_clients < wanted && result.successor) {
    result.warnings.push_back(text);
  } else if (now.master_clients < wanted) {
    const bool is_outage = now.master_timeout > std::chrono::minutes(1);
    (is_outage ? result.obstacles : result.warnings)
        .push_back(format("{}; commits would wait for up to {} ms", text, now.master_timeout.count()));
  }
}

asio::awaitable<void> play(WhatIf& result, const Cluster& cluster, const Assumptions& given) {
  auto view = given.view;
  view.topology = with_deaths(cluster, given);
  const auto model = model_of(*view.topology, given);
  const auto findings = failures_of(view, given);
  const bool loses_master = model->servers.at(result.master).is_dead;
  for (const auto& finding : findings) {
    const bool is_master = finding.key == result.master;
    const auto source = view.topology->node(*view.topology->find(finding.key)).master;
    // The recovery of a dead server also moves the replicas of the dead servers below it.
    if (finding.facts.reachability != Reachability::lost || (!is_master && finding.replicas.empty()) ||
        (!is_master && source && model->servers.at(view.topology->node(*source).key()).is_dead)) {
      continue;
    }
    auto blockers = obstacles_to(finding, given.recoveries);
    if (given.blocked.contains({cluster.id, kind_of(finding)})) {
      blockers.push_back(
          {Blocker::Kind::recent_recovery, "a recent recovery is not acknowledged", "ack-cluster-recoveries"});
    }
    if (!blockers.empty()) {
      const auto reason = can_replace(finding) ? to_text(blockers) : std::string(info(finding.code).description);
      (is_master ? result.obstacles : result.warnings)
          .push_back(format("{} would not be recovered automatically: {}", finding.key, reason));
    }
    if (can_replace(finding) && (is_master || blockers.empty())) {
      const FailureDetails details{finding, given.policy, given.detector.last_seen(finding.key),
                                   given.detector.pings(finding.key)};
      RecoveryOrder automatic;
      const auto plan = co_await run_on_model(view, details, std::move(automatic), model);
      if (is_master) {
        take_master_plan(result, plan.report);
      }
    }
  }
  if (loses_master && !result.successor && result.survives()) {
    result.obstacles.push_back(
        format("{} is in maintenance or ignored, so its failure is not analyzed", result.master));
  }
  find_lost_replicas(result, *view.topology, *model);
  check_semi_sync(result, *view.topology, *model);
}

// Workers share the list. Each yields between two clusters, so that pings and real recoveries go on.
asio::awaitable<void> play_all(std::vector<std::pair<WhatIf, const Cluster*>>& scenarios, std::size_t& next,
                               const Assumptions& given) {
  const auto executor = co_await asio::this_coro::executor;
  while (next < scenarios.size()) {
    auto& [result, cluster] = scenarios[next++];
    co_await play(result, *cluster, given);
    co_await asio::post(executor, asio::use_awaitable);
  }
}

std::vector<std::pair<WhatIf, const Cluster*>> scenarios_of(const Assumptions& given) {
  const auto& topology = *given.view.topology;
  std::vector<std::pair<WhatIf, const Cluster*>> scenarios;
  for (const auto& cluster : topology.clusters()) {
    WhatIf result;
    for (const auto index : cluster.members) {
      if (given.dead.contains(topology.node(index).key())) {
        result.dead.push_back(topology.node(index).key());
      }
    }
    if (!result.dead.empty() && !is_left_behind(cluster, given.view)) {
      result.cluster = cluster_info(topology, cluster);
      result.master = topology.node(topology.writable_master(cluster).value_or(cluster.root)).key();
      scenarios.emplace_back(std::move(result), &cluster);
    }
  }
  return scenarios;
}

}  // namespace

asio::awaitable<std::vector<WhatIf>> Supervisor::Impl::what_if(std::shared_ptr<Impl> self, std::set<InstanceKey> dead) {
  constexpr std::size_t workers = 32;
  const net::Tasks::Guest guest(self->parts_.tasks);
  Assumptions given{self->parts_.view(), std::move(dead), self->policy_, self->monitor_.detector(), *self->readiness_};
  given.recoveries = co_await self->parts_.read_global_switch();
  const auto since = stored_now() - longest_recovery_block(*given.view.topology, given.policy);
  const auto question = [since](StoreView& view) { return view.recoveries({.ended_since = since}); };
  const auto recent = co_await self->parts_.store.ask(question);
  for (const auto& recovery : recent ? *recent : std::vector<Recovery>()) {
    for (const auto kind : {RecoveredKind::master, RecoveredKind::intermediate_master}) {
      if (recovery.blocks_next(stored_now() -
                               recovery_block_of(recovery.cluster_id, *given.view.topology, given.policy)) &&
          can_block(recovery, kind)) {
        given.blocked.emplace(recovery.cluster_id, kind);
      }
    }
  }
  auto scenarios = scenarios_of(given);
  std::size_t next = 0;
  std::vector<asio::awaitable<void>> tasks;
  while (tasks.size() < std::min(workers, scenarios.size())) {
    tasks.push_back(play_all(scenarios, next, given));
  }
  co_await recovery::run_all(std::move(tasks));
  std::vector<WhatIf> results;
  std::ranges::transform(scenarios, std::back_inserter(results), [](auto& each) { return std::move(each.first); });
  co_return results;
}

}  // namespace topology::supervisor
