// Starts and resumes recoveries, and backs off after a failed one. A cluster is free again as soon as the claim has
// ended, because the later hooks may take an hour.
#include "supervisor/recovery/active_recoveries.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <optional>
#include <utility>

#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovered_kind.hpp"
#include "policy/restored_cluster.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/recovery/resumption.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using recovery::RecoveryEnd;
using recovery::RecoveryReport;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::seconds unfinished_retry_pause{1};

std::string failover_key(const Finding& finding) {
  return finding.cluster.id + " " + finding.key.to_string();
}

// A failed recovery delays no other server's. A master that could not be made writable, or not be fenced, is replaced
// at once when it dies.
std::string backoff_key(const Finding& finding) {
  if (kind_of(finding) == RecoveredKind::intermediate_master) {
    return failover_key(finding) + " intermediate";
  }
  const bool is_read_only = kind_of(finding) == RecoveredKind::read_only_master;
  return failover_key(finding) + (is_read_only ? " alive" : finding.facts.is_replaced_as_stuck ? " stuck" : "");
}

// The finding of a resumed recovery lists no replicas, so the topology supplies them.
std::vector<InstanceKey> replicas_of(const Finding& finding, const Topology& topology) {
  auto replicas = finding.replicas;
  if (const auto index = topology.find(finding.key); index && replicas.empty()) {
    for (const auto replica : topology.node(*index).replicas) {
      replicas.push_back(topology.node(replica).key());
    }
  }
  return replicas;
}

void probe_participants(Discovery& discovery, const RecoveryReport& report) {
  if (report.successor) {
    discovery.discover_later(*report.successor);
  }
  for (const auto& follower : report.followers) {
    discovery.discover_later(follower);
  }
}

}  // namespace

// The result that an operator's request waits for.
struct ActiveRecoveries::Waiter {
  explicit Waiter(const asio::any_io_executor& executor) : ended(executor, steady_clock::time_point::max()) {}
  asio::steady_timer ended;
  std::optional<RecoveryReport> report;
};

void ActiveRecoveries::reconfigure() {
  pace_.limit(context_.policy.max_automatic_recoveries, context_.policy.max_automatic_recoveries_period);
}

// ---- Earlier recoveries---------------------------------------------------------------------------------------------

asio::awaitable<void> ActiveRecoveries::load_history() {
  if (!co_await context_.fence_list->load()) {
    co_return;
  }
  const auto history = co_await context_.store.ask(read_unfinished_recoveries);
  if (!history) {
    context_.log.warning({}, "recoveries are postponed, because the recovery history cannot be read: {}",
                         history.error().message());
    co_return;
  }
  const auto is_outdated = [this](const UnfinishedRecovery& each) {
    const auto& cluster = each.recovery.cluster_id;
    return unconfirmed_record(cluster, context_.view()) != nullptr && activities_.recovery_in(cluster) == nullptr;
  };
  for (const auto& unfinished : *history) {
    if (is_outdated(unfinished)) {
      if (!co_await abandon(unfinished)) {
        co_return;
      }
    }
  }
  activities_.is_history_loaded = true;
  for (const auto& unfinished : *history) {
    if (is_outdated(unfinished)) {
      continue;
    }
    if (unfinished.has_ended()) {
      context_.tasks.spawn_critical(
          "recovery hooks",
          finish_hooks_of(shared_from_this(), std::make_shared<const UnfinishedRecovery>(unfinished)));
    } else if (!activities_.must_wait(Work::recovery, unfinished.recovery.cluster_id)) {
      resume(unfinished);
    }
  }
}

// The journal comes from a backup, so the recovery has long since ended in one way or another.
asio::awaitable<bool> ActiveRecoveries::abandon(const UnfinishedRecovery& unfinished) {
  auto recovery = unfinished.recovery;
  std::vector<Command> commands;
  commands.emplace_back(RecordRecoveryStep{{.recovery_uid = recovery.uid,
                                            .epoch = recovery.epoch,
                                            .at = stored_now(),
                                            .name = std::string(to_string(recovery::Step::post_hooks)),
                                            .phase = "ended",
                                            .message = "not run after the restore"}});
  if (recovery.is_running()) {
    recovery.ended_at = stored_now();
    recovery.errors.emplace_back("abandoned, because orchestrator's state was restored");
    commands.emplace_back(UpdateRecovery{std::move(recovery)});
  }
  const auto stored = co_await context_.store.apply(std::move(commands));
  co_return stored.has_value();
}

void ActiveRecoveries::resume(const UnfinishedRecovery& unfinished) {
  const auto& recovery = unfinished.recovery;
  context_.log.warning({.cluster = recovery.cluster_alias, .recovery_uid = recovery.uid},
                       "recovery of cluster {}: this node goes on with what {} had begun", recovery.cluster_alias,
                       recovery.node_hostname);
  RecoveryRun resumed{.order = unfinished.order, .unfinished = std::make_shared<const UnfinishedRecovery>(unfinished)};
  auto finding = failure_of(recovery, *context_.discovery.topology());
  activities_.begin_recovery(finding.cluster.id);
  context_.tasks.spawn_critical("recovery", run(shared_from_this(), nullptr, std::move(finding), std::move(resumed)));
}

asio::awaitable<void> ActiveRecoveries::finish_hooks_of(std::shared_ptr<ActiveRecoveries> self,
                                                        std::shared_ptr<const UnfinishedRecovery> unfinished) {
  co_await finish_hooks(self->context_, std::move(unfinished));
}

bool ActiveRecoveries::has_just_recovered() const noexcept {
  constexpr std::chrono::seconds a_while{2};
  return steady_clock::now() < latest_success_ + a_while;
}

void ActiveRecoveries::record_takeover(const Finding& master, const InstanceKey& successor) {
  activities_.record_change(successor).is_promotion = true;
  context_.fence_list->add_demoted(master.cluster.id, master.key, successor);
  latest_success_ = steady_clock::now();
  context_.wake();
}

// ---- Running recoveries ---------------------------------------------------------------------------------------------

bool ActiveRecoveries::is_backing_off(const Finding& finding) const {
  return pace_.is_resting(backoff_key(finding), steady_clock::now());
}

asio::awaitable<void> ActiveRecoveries::end_backoffs() {
  const auto backoffs = backoffs_;
  for (const auto& backoff : backoffs) {
    const auto& cluster = backoff.first;
    const auto& attempt = backoff.second;
    const bool is_over = !pace_.is_resting(cluster, steady_clock::now());
    bool is_lifted = false;
    for (const auto& replica : attempt.unread) {
      const auto seen = context_.discovery.observation(replica);
      is_lifted = is_lifted || (seen && seen->check.is_seen_since(attempt.ended_at));
      context_.discovery.discover_later(replica);
    }
    if (!is_over && !is_lifted && attempt.uid.empty()) {
      const auto block = recovery_block_of(attempt.cluster, *context_.discovery.topology(), context_.policy);
      const auto blockers = co_await past_blockers(context_.store, attempt.cluster, attempt.kind, block);
      is_lifted = blockers.empty();
    } else if (!is_over && !is_lifted) {
      const auto question = [uid = attempt.uid](StoreView& view) { return view.recoveries({.uid = uid}); };
      const auto found = co_await context_.store.ask(question);
      // An attempt to make a master writable is acknowledged automatically.
      is_lifted = attempt.kind != RecoveredKind::read_only_master && found && !found->empty() &&
                  found->front().acknowledgement.given;
    }
    if (is_lifted) {
      pace_.reset(cluster);
    }
    if (is_over || is_lifted) {
      backoffs_.erase(cluster);
    }
  }
}

RecoveryPace::Evidence ActiveRecoveries::evidence_for(const Finding& finding) const {
  const auto& judgements = context_.monitor.judgements();
  const auto found = judgements.find(finding.key);
  const bool is_proven = found != judgements.end() && found->second.is_proven;
  return is_proven ? RecoveryPace::Evidence::proof : RecoveryPace::Evidence::timeouts;
}

std::string ActiveRecoveries::reason_to_wait(const Finding& finding) const {
  return pace_.reason_to_wait(steady_clock::now(), evidence_for(finding));
}

// Runs the hooks, and admits their operations meanwhile. An operation that outlasts them is canceled, as at the start
// of the recovery.
asio::awaitable<HookOutcome> ActiveRecoveries::admit_during(ClusterId cluster, RunningHook hook,
                                                            asio::awaitable<HookOutcome> hooks) {
  activities_.recovery_in(cluster)->hook = std::move(hook);
  auto outcome = co_await std::move(hooks);
  activities_.recovery_in(cluster)->hook.reset();
  const InstanceKey none;  // a takeover of the failed server has ended before the recovery began
  co_await context_.jobs->preempt(cluster, none);
  co_return outcome;
}

void ActiveRecoveries::begin(Finding finding) {
  activities_.begin_recovery(finding.cluster.id);
  if (kind_of(finding) != RecoveredKind::read_only_master) {
    pace_.begun(steady_clock::now(), evidence_for(finding));
  }
  RecoveryRun automatic;
  automatic.order.may_live = finding.facts.must_be_fenced_first();
  context_.tasks.spawn_critical("recovery", run(shared_from_this(), nullptr, std::move(finding), std::move(automatic)));
}

// An attempt that is bound to be refused may take seconds for silent servers, and is repeated. A hook of the attempt
// may itself be the caller.
asio::awaitable<bool> ActiveRecoveries::await_automatic_attempt(ClusterId cluster) {
  const auto deadline = steady_clock::now() + std::chrono::seconds(20);
  const auto is_running = [&] {
    const auto* const running = activities_.recovery_in(cluster);
    return running != nullptr && running->is_automatic && !running->hook;
  };
  const bool waits = is_running();
  while (is_running() && !context_.is_stopped && steady_clock::now() < deadline) {
    co_await pause_for(std::chrono::milliseconds(20));
  }
  co_return waits && !context_.is_stopped;
}

asio::awaitable<Result<RecoveryReport>> ActiveRecoveries::recover(Finding finding, RecoveryOrder order) {
  const bool has_waited = co_await await_automatic_attempt(finding.cluster.id);
  if (const auto successor = context_.fence_list->successor_of(finding.key); has_waited && successor) {
    co_return make_error(Errc::canceled, format("{} has been replaced by {} meanwhile", finding.key, *successor));
  }
  if (activities_.must_wait(Work::recovery, finding.cluster.id)) {
    const auto* const other = activities_.recovery_in(finding.cluster.id) != nullptr ? "recovery" : "takeover";
    co_return make_error(Errc::canceled, format("a {} of cluster {} is under way", other, finding.cluster.alias));
  }
  activities_.begin_recovery(finding.cluster.id);
  const auto waiter = std::make_shared<Waiter>(context_.executor);
  RecoveryRun ordered{.order = std::move(order)};
  context_.tasks.spawn_critical("recovery", run(shared_from_this(), waiter, std::move(finding), std::move(ordered)));
  while (!waiter->report) {
    co_await wait_on(waiter->ended);
  }
  co_return *waiter->report;
}

asio::awaitable<void> ActiveRecoveries::run(std::shared_ptr<ActiveRecoveries> self, std::shared_ptr<Waiter> waiter,
                                            Finding finding, RecoveryRun recovery) {
  auto& running = *self->activities_.recovery_in(finding.cluster.id);
  running.keeps_writer = true;
  running.is_automatic = recovery.order.is_automatic();
  // The first repetition is immediate. A cause that lasts, such as a full disk, must not fill the log.
  if (!waiter && self->unfinished_attempts_.count(finding.cluster.id) > 1) {
    co_await pause_for(unfinished_retry_pause);
  }
  const bool was_taken_over = co_await self->context_.jobs->preempt(finding.cluster.id, finding.key);
  running.keeps_writer = false;
  if (was_taken_over && !recovery.unfinished) {
    self->activities_.end_recovery(finding.cluster.id);
    self->pace_.outdated(backoff_key(finding), steady_clock::now());
    if (waiter) {
      waiter->report = {.failed = finding.key,
                        .end = RecoveryEnd::outdated,
                        .errors = {"a takeover has changed the cluster meanwhile"}};
      waiter->ended.cancel();
    }
    co_return;
  }
  const bool is_automatic = recovery.order.is_automatic();
  self->context_.events.on_recovery_begun(finding);
  if (kind_of(finding) != RecoveredKind::read_only_master) {
    // No other recovery of this server begins meanwhile, in whichever cluster the topology shows it.
    running.replaced = finding.key;
    auto replicas = replicas_of(finding, *self->context_.discovery.topology());
    co_await self->context_.await_receiver_restarts(std::move(replicas));
  }
  running.keeps_writer =
      kind_of(finding) == RecoveredKind::intermediate_master || (!is_automatic && recovery.order.may_live);
  bool has_ended = false;
  recovery.on_old_master = [self, &finding](const std::vector<DeposedMaster>& servers) {
    self->context_.fence_list->add(servers);
    self->context_.keeper->announce(finding.cluster.id);
    // The rest of the failover may wait for a silent replica, which a review can retire meanwhile.
    if (self->activities_.role_of(finding.key) == MasterRole::being_replaced &&
        self->context_.fence_list->successor_of(finding.key) ==
            self->context_.view().record_of(finding.cluster.id).last_writer()) {
      self->activities_.recovery_in(finding.cluster.id)->keeps_writer = true;
    }
  };
  recovery.on_claim_ended = [self, finding, is_automatic, &has_ended](const RecoveryReport& report) {
    has_ended = true;
    self->ended(finding, report, is_automatic);
  };
  recovery.around_pre_hooks = [self, &finding](HookMoment moment, asio::awaitable<HookOutcome> hooks) {
    const auto kind = kind_of(finding);
    RunningHook hook{.moment = moment, .replaces_master = kind != RecoveredKind::intermediate_master};
    hook.writer = kind == RecoveredKind::read_only_master ? std::optional(finding.key) : std::nullopt;
    return self->admit_during(finding.cluster.id, std::move(hook), std::move(hooks));
  };
  auto report = co_await run_recovery(self->context_, finding, std::move(recovery));
  if (!has_ended) {
    self->ended(finding, report, is_automatic);
  }
  if (waiter) {
    waiter->report = std::move(report);
    waiter->ended.cancel();
  }
}

void ActiveRecoveries::back_off(const Finding& finding, const RecoveryReport& report) {
  const auto cluster = backoff_key(finding);
  const bool stood_down = report.end == RecoveryEnd::master_is_alive;
  const auto is_undo_of_fence = [&](const recovery::StepReport& step) {
    return step.step == recovery::Step::thaw && step.instance == finding.key;
  };
  if (finding.facts.is_replaced_as_stuck && std::ranges::any_of(report.steps, is_undo_of_fence)) {
    pace_.disturbed_clients(cluster, steady_clock::now());
    backoffs_[cluster] = {finding.cluster.id, kind_of(finding), report.uid, {}};
    context_.log.warning({.cluster = finding.cluster.alias, .recovery_uid = report.uid},
                         "recovery of cluster {}: {} is not fenced again for an hour, or until ack-cluster-recoveries; "
                         "it is still replaced if it dies",
                         finding.cluster.alias, finding.key.to_string());
  } else if (stood_down && !context_.monitor.is_dead(finding.key)) {
    pace_.reset(cluster);
  } else if (stood_down || report.end == RecoveryEnd::outdated) {
    pace_.outdated(cluster, steady_clock::now());
  } else {
    pace_.failed(cluster, steady_clock::now());
    const auto silent = context_.monitor.detector().pings(finding.key).silent_replicas;
    auto unread = report.epoch == 0 ? std::vector<InstanceKey>() : replicas_of(finding, *context_.discovery.topology());
    std::erase_if(unread, [&](const InstanceKey& each) {
      return context_.live_probe(each) && std::ranges::count(silent, each) == 0;
    });
    const auto view = context_.view();
    // The topology may not show all of these as replicas.
    for (const auto& holder : view.record_of(finding.cluster.id).holders.replicas) {
      if (report.epoch > 0 && !context_.live_probe(holder.key)) {
        unread.push_back(holder.key);
      }
    }
    if (report.end == RecoveryEnd::no_successor && finding.facts.reachability == Reachability::lost) {
      unread.push_back(finding.key);  // its next failure is a new one
    }
    backoffs_[cluster] = {finding.cluster.id, kind_of(finding), report.epoch == 0 ? std::string() : report.uid,
                          std::move(unread)};
  }
}

void ActiveRecoveries::ended(const Finding& finding, const RecoveryReport& report, bool is_automatic) {
  context_.events.on_recovery_ended(finding, report, is_automatic);
  if (report.successful() && kind_of(finding) != RecoveredKind::intermediate_master) {
    activities_.record_change(*report.successor).is_promotion = true;
  }
  if (const auto seen = context_.keeper->last_probe(finding.key);
      report.successful() && is_automatic && kind_of(finding) == RecoveredKind::read_only_master && seen &&
      is_same_start(seen->started, context_.view().record_of(finding.cluster.id).started)) {
    activities_.reopened_at[finding.key] = steady_clock::now();
  }
  if (report.end != RecoveryEnd::unfinished) {
    unfinished_attempts_.erase(finding.cluster.id);
  } else if (unfinished_attempts_.count(finding.cluster.id) < 2) {
    unfinished_attempts_.insert(finding.cluster.id);
  }
  if (report.successful()) {
    probe_participants(context_.discovery, report);
    latest_success_ = steady_clock::now();
    pace_.reset(backoff_key(finding));
    pace_.reset(failover_key(finding));  // a failover may have waited for the master that has now returned
    if (kind_of(finding) != RecoveredKind::read_only_master) {
      context_.monitor.forget(finding.key);
    }
  } else if (report.end == RecoveryEnd::unfinished) {
    activities_.is_history_loaded = false;  // the present leader resumes it, which may be this node
  } else if (is_automatic || finding.facts.is_replaced_as_stuck) {  // a failed request must not delay a failover
    back_off(finding, report);
  }
  if (report.successful() && kind_of(finding) == RecoveredKind::intermediate_master) {
    context_.fence_list->remove(*report.successor);
  }
  activities_.end_recovery(finding.cluster.id);
  context_.wake();
}

}  // namespace topology::supervisor
