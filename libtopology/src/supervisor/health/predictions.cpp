// Builds a model of a cluster in which some servers are dead, and runs its recoveries there.
#include "supervisor/health/predictions.hpp"

#include <boost/container_hash/hash.hpp>

#include "core/message_text.hpp"
#include "core/time_slice.hpp"
#include "engine/run_all.hpp"
#include "policy/recovered_kind.hpp"
#include "policy/scenario.hpp"
#include "supervisor/recovery/recovery_model.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;

namespace {

struct Assumptions {
  const ReadinessFacts& facts;
  const FailureDetector& detector;
};

ServerState latest_state(const Node& node, const Assumptions& given) {
  auto state = recovery::observed_state(*node.instance());
  state.uptime = node.instance()->uptime;
  given.facts.view.note_on(node.key()).show_applier_error(state);
  if (const auto ping = given.detector.last_seen(node.key())) {
    const auto latest = TransactionSet::parse(state.version.flavour, ping->gtid);
    state.executed = latest ? state.executed.united(*latest) : state.executed;
    state.received = state.received.united(state.executed);
  }
  return state;
}

bool is_unprivileged(const InstanceKey& server, const ReadinessFacts& facts) {
  const auto asked = facts.settings.find(server);
  return asked != facts.settings.end() && asked->second && !asked->second->may_promote;
}

// The receiver of an unprivileged replica cannot be stopped, but it sees the closed port of a source that has crashed.
void assume_crashes(WhatIf& result, mysql::ServerModel& model, const ReadinessFacts& facts) {
  constexpr unsigned cannot_connect = 2003;
  for (auto& [key, server] : model.servers) {
    for (auto& channel : server.state.channels) {
      const auto source = model.servers.find(model.source_key(channel));
      if (server.is_dead || !is_unprivileged(key, facts) || channel.io_thread != ThreadState::running ||
          source == model.servers.end() || !source->second.is_dead) {
        continue;
      }
      channel.io_thread = ThreadState::other;
      channel.last_io_errno = cannot_connect;
      channel.last_io_error = "(111 \"Connection refused\")";
      server.disconnected.emplace(channel.name, channel);
      result.warnings.push_back(format(
          "the receiver of {} cannot be stopped, so a failover may wait if {} becomes silent instead of crashing", key,
          source->first));
    }
  }
}

// The master has what its last ping or any replica has shown, and sends all of it to the receivers that run.
asio::awaitable<std::shared_ptr<mysql::ServerModel>> model_of(const Topology& topology, const Assumptions& given) {
  constexpr unsigned access_denied = 1045;
  auto model = std::make_shared<mysql::ServerModel>();
  std::vector<const Node*> nodes;
  std::ranges::transform(topology.nodes(), std::back_inserter(nodes), [](const Node& each) { return &each; });
  std::ranges::stable_sort(nodes, {}, &Node::depth);
  std::set<InstanceKey> unprivileged;
  for (const auto* const node : nodes) {
    co_await TimeSlice::await();
    const auto& key = node->key();
    if (node->instance() == nullptr) {
      model->servers[key].is_dead = true;
      continue;
    }
    const bool is_dead = !node->observation->check.last_check_valid;
    model->add({latest_state(*node, given), node->instance()->self_coordinates, false, is_dead});
    if (const auto* const refused = given.facts.refused_login(key)) {
      auto& error = model->servers.at(key).login_error;
      error = make_error(refused->is_silent ? Errc::timeout : Errc::access_denied, key.to_string());
      error.number = refused->is_silent ? 0 : access_denied;
    }
    if (is_unprivileged(key, given.facts)) {
      unprivileged.insert(key);
    }
  }
  model->before_change = [unprivileged](const InstanceKey& server, const mysql::Change&) {
    return unprivileged.contains(server) ? mysql::ServerModel::Fault::refused : mysql::ServerModel::Fault::none;
  };
  co_return model;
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

// The blockers of a master's recovery are part of readiness, so it is played in any case.
asio::awaitable<void> play(WhatIf& result, const Assumptions& given) {
  const auto& facts = given.facts;
  const auto& cluster = facts.view.topology->cluster_of(*facts.view.find(result.master));
  const auto scenario =
      assume_deaths(cluster, {result.dead.begin(), result.dead.end()}, facts.view, facts.policy.analysis);
  const auto& topology = *scenario.view.topology;
  const auto model = co_await model_of(topology, given);
  assume_crashes(result, *model, facts);
  for (const auto& finding : scenario.findings) {
    const bool is_master = finding.key == result.master;
    const auto source = scenario.view.find(finding.key)->master;
    // The recovery of a dead server also moves the replicas of the dead servers below it.
    if (finding.facts.reachability != Reachability::lost || (!is_master && finding.replicas.empty()) ||
        (!is_master && source && model->servers.at(topology.node(*source).key()).is_dead)) {
      continue;
    }
    auto blockers = is_master ? std::vector<Blocker>() : obstacles_to(finding, facts.recoveries);
    if (!is_master && std::ranges::count(facts.blocked_moves, cluster.id) > 0) {
      blockers.push_back(
          {Blocker::Kind::recent_recovery, "a recent recovery is not acknowledged", "ack-cluster-recoveries"});
    }
    if (!can_replace(finding) || !blockers.empty()) {
      const auto reason = can_replace(finding) ? to_text(blockers) : std::string(info(finding.code).description);
      (is_master ? result.obstacles : result.warnings)
          .push_back(format("{} would not be recovered automatically: {}", finding.key, reason));
      continue;
    }
    const FailureDetails details{finding, facts.policy, given.detector.last_seen(finding.key),
                                 given.detector.pings(finding.key)};
    RecoveryOrder automatic;
    const auto plan = co_await run_on_model(scenario.view, details, std::move(automatic), model);
    if (is_master) {
      take_master_plan(result, plan.report);
    }
  }
  if (model->servers.at(result.master).is_dead && !result.successor && result.survives()) {
    result.obstacles.push_back(
        format("{} is in maintenance or ignored, so its failure is not analyzed", result.master));
  }
  find_lost_replicas(result, topology, *model);
  check_semi_sync(result, topology, *model);
}

// Workers share the list, because a recovery that fails on the model waits for its timeouts.
asio::awaitable<void> play_next(std::vector<WhatIf>& results, std::size_t& next, const Assumptions& given) {
  while (next < results.size()) {
    auto& result = results[next++];
    co_await TimeSlice::await();
    co_await play(result, given);
  }
}

asio::awaitable<void> play_all(std::vector<WhatIf>& results, Assumptions given) {
  constexpr std::size_t workers = 32;
  std::size_t next = 0;
  std::vector<asio::awaitable<void>> tasks;
  while (tasks.size() < std::min(workers, results.size())) {
    tasks.push_back(play_next(results, next, given));
  }
  co_await recovery::run_all(std::move(tasks));
}

// Covers what decides a failover, except the positions, which change all the time.
std::size_t fingerprint_of(const ClusterReadiness& cluster, const FleetView& view) {
  std::size_t hash = 0;
  const auto add = [&hash](const auto&... values) { (boost::hash_combine(hash, values), ...); };
  const std::hash<InstanceKey> hash_of;
  const auto& holders = view.record_of(cluster.cluster.id).holders;
  add(hash_of(cluster.master), holders.wait_count, holders.replicas.size(), holders.bypass_count.value_or(0),
      holders.released_at_shutdown);
  for (const auto& point : cluster.points) {
    add(point.kind, hash_of(point.instance));
  }
  for (const auto index : view.topology->cluster_of(*view.find(cluster.master)).members) {
    const auto& node = view.topology->node(index);
    const auto* const server = node.instance();
    add(hash_of(node.key()), node.observation->check.last_check_valid,
        promotion_rule_of(*view.annotations, node.key(), server, view.now),
        downtime_of(*view.annotations, node.key(), view.now) != nullptr,
        maintenance_of(*view.annotations, node.key(), view.now) != nullptr);
    if (server != nullptr) {
      add(server->read_only, server->semi_sync.master_status, server->semi_sync.replica_status,
          server->lag > std::chrono::seconds(1), server->lacks_semi_sync_source, server->semi_sync.available);
      for (const auto& each : server->channels) {
        add(hash_of(each.source), each.io_thread, each.sql_thread, each.last_sql_errno, each.sql_delay.count());
      }
    }
  }
  return hash;
}

void add_obstacles(WhatIf& result, const ClusterReadiness& cluster) {
  using enum ReadinessPoint::Kind;
  const bool is_refused_by_model = !result.survives();
  for (const auto& point : cluster.points) {
    const bool repeats_model =
        point.kind == no_replica || point.kind == no_candidate || point.kind == excluded || point.kind == durability;
    if (point.severity == ReadinessPoint::Severity::prevents && !(is_refused_by_model && repeats_model)) {
      result.obstacles.push_back(format("{} would not be recovered automatically: {}{}{}", result.master,
                                        point.instance.is_valid() ? point.instance.to_string() + ": " : "",
                                        point.problem, point.remedy.empty() ? "" : " (" + point.remedy + ")"));
    }
  }
}

}  // namespace

asio::awaitable<void> Predictions::confirm(std::vector<ClusterReadiness>& clusters, const ReadinessFacts& facts,
                                           SettingsAge age) {
  constexpr std::chrono::minutes lifetime{5};
  const auto now = std::chrono::steady_clock::now();
  std::erase_if(confirmed_, [now](const auto& each) { return each.second.expires < now; });
  std::vector<WhatIf> results;
  std::vector<ClusterReadiness*> asked;
  for (auto& cluster : clusters) {
    if (!cluster.is_ready() || !cluster.successor) {
      continue;
    }
    const auto known = confirmed_.find(cluster.cluster.id);
    if (age == SettingsAge::recent && known != confirmed_.end() &&
        known->second.fingerprint == fingerprint_of(cluster, facts.view)) {
      cluster.successor = known->second.successor;
    } else {
      results.push_back({.dead = {cluster.master}, .master = cluster.master});
      asked.push_back(&cluster);
    }
  }
  const Assumptions given{facts, detector_};
  co_await play_all(results, given);
  for (std::size_t at = 0; at < asked.size(); ++at) {
    auto& cluster = *asked[at];
    cluster.successor = results[at].successor;
    if (cluster.successor) {
      confirmed_[cluster.cluster.id] = {fingerprint_of(cluster, facts.view), now + lifetime, *cluster.successor};
      continue;
    }
    confirmed_.erase(cluster.cluster.id);
    // Probes of different ages may show a state that never existed, which the next ones correct.
    cluster.points.insert(cluster.points.begin(), {.severity = ReadinessPoint::Severity::prevents,
                                                   .kind = ReadinessPoint::Kind::no_candidate,
                                                   .instance = cluster.master,
                                                   .problem = join(results[at].obstacles, "; "),
                                                   .remedy = client_command("explain", cluster.cluster.alias),
                                                   .is_pending = true});
  }
}

asio::awaitable<std::vector<WhatIf>> Predictions::what_if(const std::vector<ClusterReadiness>& clusters,
                                                          const std::set<InstanceKey>& dead,
                                                          const ReadinessFacts& facts) const {
  const auto& topology = *facts.view.topology;
  std::vector<WhatIf> results;
  for (const auto& each : clusters) {
    const auto& cluster = topology.cluster_of(*facts.view.find(each.master));
    auto& result = results.emplace_back(WhatIf{.cluster = cluster_info(topology, cluster), .master = each.master});
    for (const auto index : cluster.members) {
      if (dead.contains(topology.node(index).key())) {
        result.dead.push_back(topology.node(index).key());
      }
    }
  }
  const Assumptions given{facts, detector_};
  co_await play_all(results, given);
  for (std::size_t at = 0; at < results.size(); ++at) {
    const auto& master = results[at].master;
    if (dead.contains(master) || !facts.view.find(master)->observation->check.last_check_valid) {
      add_obstacles(results[at], clusters[at]);
    }
  }
  co_return results;
}

}  // namespace topology::supervisor
