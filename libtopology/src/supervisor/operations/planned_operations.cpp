// Runs each operation with its locks and its journal. An interrupted one is tried again until something else has
// changed its servers.
#include "supervisor/operations/planned_operations.hpp"

#include "core/pause.hpp"
#include "core/stored_json.hpp"
#include "engine/operation.hpp"
#include "engine/run_all.hpp"
#include "net/try.hpp"
#include "operations/prediction.hpp"
#include "operations/refusal_kind.hpp"
#include "policy/commit_watch.hpp"
#include "policy/contenders.hpp"
#include "policy/destroyed_gtids.hpp"
#include "policy/restored_cluster.hpp"
#include "supervisor/fence/last_master.hpp"
#include "supervisor/fence/rejoin_options.hpp"
#include "supervisor/operations/takeover_record.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::refusal;
using std::chrono::steady_clock;

BOOST_DESCRIBE_STRUCT(StoredOperation, (), (clusters, begun_at, journal, requested_by, last_recovery, id))

namespace {

OperationResult refusal_of(const Error& error) {
  return {operations::refused_report(error), {}};
}

OperationResult with_remedy(OperationResult result, const operations::Request& request) {
  if (request.operation == "rejoin" && result.report.error.code == Errc::wrong_server) {
    result.report.message += "; if it was rebuilt, use --allow identity or --force";
    result.report.error.refusal = info(Refusal::identity).name;
  }
  return result;
}

void warn_of_reuse(operations::Report& takeover, const FleetView& view) {
  if (auto warning = takeover.successor ? describe_reuse(*takeover.successor, view) : ""; !warning.empty()) {
    takeover.warnings.push_back(std::move(warning));
  }
}

asio::awaitable<void> probe_again(Discovery& discovery, InstanceKey key) {
  [[maybe_unused]] const auto seen = co_await discovery.refresh(std::move(key));
}

// An unreachable server is seldom probed. It may be back, perhaps rebuilt with another identity. A MariaDB master whose
// commits wait has not been away, and answers no probe until they are released.
asio::awaitable<void> probe_if_unreachable(Context& context, InstanceKey key) {
  const auto ping = context.monitor.detector().last_seen(key);
  if (ping && unacknowledged_commits(*ping, std::chrono::system_clock::now(), context.policy.detection.ping_interval)) {
    co_return;
  }
  const auto topology = context.discovery.topology();
  if (const auto index = topology->find(key); index && !topology->node(*index).observation->check.last_check_valid) {
    co_await probe_again(context.discovery, std::move(key));
  }
}

// An operation on several servers takes them from the topology, which lacks those whose first probe has not ended.
// Returns warnings: a server that hangs must not prevent the operation.
asio::awaitable<std::vector<std::string>> await_discovery(Discovery& discovery, const operations::Request& request) {
  using operations::Scope;
  std::vector<std::string> warnings;
  const auto* const row = operations::find_operation(request.operation);
  if (row != nullptr && row->scope != Scope::none && row->scope != Scope::instance) {
    const auto deadline = steady_clock::now() + 3s;
    const auto settled = co_await discovery.settled(request.instance, deadline);
    if (!settled && settled.error().code == Errc::timeout) {
      warnings.push_back(settled.error().context + "; the topology may be incomplete");
    }
  }
  co_return warnings;
}

// See Job::awaits_servers. A further attempt would only hold up the rest of the cluster. Has the servers probed again.
bool awaits_servers(const StoredOperation& operation, Context& context) {
  const auto summary = operations::summarize(operation.journal);
  const auto is_unreachable = [&](const InstanceKey& server) {
    const auto seen = context.discovery.observation(server);
    return seen &&
           (context.is_silent(server) || (!seen->check.last_check_valid && seen->check.last_checked != SystemTime() &&
                                          !seen->check.partial_success));
  };
  if (!summary || summary->successor || !std::ranges::all_of(summary->servers, is_unreachable)) {
    return false;
  }
  for (const auto& server : summary->servers) {
    context.discovery.discover_later(server);
  }
  return true;
}

// A command that was meant to end an outage must not add a second writer after it.
Result<void> check_same_term(const InstanceKey& server, const recovery::WriteTerm& asked_in, const WriteTerms& terms) {
  const auto now = terms.find(server);
  if (!now || now->number == asked_in.number || now->writer == server) {
    return {};
  }
  return refusal(Refusal::busy, "{} has been made writable while this command waited; check the cluster with status",
                 now->writer);
}

// For the time in which an operation has changed a server, and has nothing to undo or to finish.
SaveOutcome interrupted(const std::string& id) {
  return {.id = id,
          .message =
              "the leader changed during the operation, and its changes until then remain; check the cluster "
              "with status"};
}

void unlock(PlannedJob& job) {
  job.stage = job.stored.journal.empty() ? PlannedJob::Stage::waiting : PlannedJob::Stage::interrupted;
  job.retry_at = steady_clock::time_point::max();
}

// A server that has gone silent delays the answer, but not the work on the rest of its cluster.
asio::awaitable<void> unlock_after(asio::awaitable<void> probes, PlannedJob& job) {
  asio::steady_timer limit(job.ended.get_executor(), 1500ms);
  const auto probe = [&]() -> asio::awaitable<void> {
    co_await std::move(probes);
    limit.expires_at(steady_clock::time_point::min());
  };
  const auto release = [&]() -> asio::awaitable<void> {
    co_await wait_on(limit);
    unlock(job);
  };
  std::vector<asio::awaitable<void>> tasks;
  tasks.push_back(probe());
  tasks.push_back(release());
  co_await recovery::run_all(std::move(tasks));
}

}  // namespace

SaveOutcome outcome_of(const std::string& id, const operations::Report& report) {
  using enum SaveOutcome::Kind;
  return {.id = id,
          .kind = report.has_succeeded()                   ? done
                  : report.end == operations::End::refused ? refused
                                                           : failed,
          .message = log_text(report.message),
          .has_errors = report.has_errors(),
          .promoted = report.is_promoted ? report.successor : std::nullopt};
}

operations::Options PlannedOperations::options() const {
  auto options = context_.policy.operations;
  options.resolve = [&discovery = context_.discovery](const InstanceKey& key) { return discovery.resolved(key); };
  options.unresolve = context_.unresolve;
  add_hook_options(options);
  options.describe = [this](recovery::Contender& contender) { renew(contender, context_); };
  options.known_clients = [logins = context_.logins](const InstanceKey& key) {
    return logins->contains(key) ? logins->at(key).clients : std::set<std::string>();
  };
  options.choice = context_.policy.choice;
  add_records(options, context_);
  options.maintenance = [this](const InstanceKey& key) {
    const auto view = context_.view();
    const auto* const found = maintenance_of(*view.annotations, key, view.now);
    return found == nullptr ? std::string() : format("{}: {}", found->owner, found->reason);
  };
  return options;
}

asio::awaitable<OperationResult> PlannedOperations::dry_run(operations::Request request) {
  const net::Tasks::Guest guest(context_.tasks);
  const auto warnings = co_await await_discovery(context_.discovery, request);
  auto chosen = options();
  const auto allowed = co_await check(request, chosen);
  if (!allowed) {
    co_return refusal_of(allowed.error());
  }
  OperationResult result;
  result.report = co_await operations::dry_run(request, context_.discovery.topology(), std::move(chosen));
  std::ranges::copy(warnings, std::back_inserter(result.report.warnings));
  if (operations::find_operation(request.operation)->kind == operations::Kind::takeover) {
    warn_of_reuse(result.report, context_.view());
  }
  co_return with_remedy(std::move(result), request);
}

asio::awaitable<operations::Report> PlannedOperations::predict(operations::Request request) {
  auto chosen = options();
  chosen.tries_accounts = false;
  auto allowed = co_await check(request, chosen);
  const auto topology = context_.discovery.topology();
  const bool is_takeover = allowed && operations::find_operation(request.operation)->kind == operations::Kind::takeover;
  for (const auto& other : jobs_) {
    if (is_takeover && other->is_rebuild() && other->stage == Job::Stage::running &&
        other->locks.conflicts_with(locks_of(request, *topology))) {
      allowed = refusal(Refusal::busy, "the rebuild of {} has not ended", other->request.instance);
    }
  }
  if (!allowed) {
    co_return refusal_of(allowed.error()).report;
  }
  auto prediction = (is_takeover ? operations::predict_takeover : operations::dry_run)(std::move(request), topology,
                                                                                       std::move(chosen));
  co_return co_await std::move(prediction);
}

asio::awaitable<OperationResult> PlannedOperations::run(operations::Request request,
                                                        std::optional<AutomaticRun> automatic) {
  if (operations::find_operation(request.operation) == nullptr) {
    co_return refusal_of(make_error(Errc::invalid_argument, format("there is no operation '{}'", request.operation)));
  }
  // If it waited, it would replace the data of the finished replica again.
  const auto is_same_rebuild = [&](const JobPtr& other) {
    return other->is_rebuild() && other->request.instance == request.instance && !other->has_returned &&
           other->stage != Job::Stage::interrupted;
  };
  if (request.operation == "rebuild" && std::ranges::any_of(jobs_, is_same_rebuild)) {
    co_return refusal_of(
        refusal(Refusal::busy, "{} is being rebuilt already; status shows the progress", request.instance));
  }
  const auto job = jobs_.emplace_back(std::make_shared<Job>(context_.executor, context_.store, std::move(request)));
  job->automatic = std::move(automatic);
  spawn(job);
  while (!job->has_ended) {
    co_await wait_on(job->ended);
  }
  co_return with_remedy(job->result, job->request);
}

void PlannedOperations::spawn(const JobPtr& job) {
  context_.tasks.spawn_critical("operation", work(shared_from_this(), job));
}

// The job is about to change a server. Undoing an interrupted operation there later would undo this one.
asio::awaitable<bool> PlannedOperations::may_act(Job& job) {
  const bool is_first_change = std::exchange(job.supersedes, false);
  // Without a journal, a later leader would conclude that nothing has been changed.
  if (is_first_change && !job.stored.id.empty() && job.stored.journal.empty() && !job.lease.is_lost()) {
    if (const auto stored = co_await context_.store.apply({interrupted(job.stored.id)}); !stored) {
      co_return false;
    }
  }
  const auto others = is_first_change ? jobs_ : std::list<JobPtr>();
  for (const auto& other : others) {
    const auto is_taken = [&](const InstanceKey& key) { return job.locks.exclusive.contains(key); };
    if (other->stage == Job::Stage::interrupted && std::ranges::any_of(other->locks.exclusive, is_taken) &&
        (!other->is_takeover() || job.request.allows(Refusal::interrupted_takeover))) {
      auto reason = job.request.operation + " has been run on its servers";
      co_await abandon(other, std::move(reason));
    }
  }
  std::vector<InstanceKey> servers(job.locks.exclusive.begin(), job.locks.exclusive.end());
  co_await context_.await_receiver_restarts(std::move(servers));
  co_return co_await job.lease.may_act();
}

asio::awaitable<Result<void>> PlannedOperations::save(Job& job, std::string journal) {
  if (job.stored.journal.empty() && !job.stored.last_recovery) {
    const auto question = [](StoreView& view) { return view.recoveries({.page = {0, 1}}); };
    const auto latest = co_await context_.store.ask(question);
    if (latest) {
      job.stored.last_recovery = latest->empty() ? 0 : latest->front().id;
    }
  }
  auto commands = Result<std::vector<Command>>();
  if (journal.empty()) {
    commands = co_await commands_to_end_journal(context_.store, job.uid);
  }
  if (!commands) {
    co_return commands.error();
  }
  if (job.lease.is_lost()) {
    co_return refusal("this node no longer leads, or a failover has begun");
  }
  auto next = job.stored;
  next.journal = std::move(journal);
  // What a takeover leaves to be done on a replica does not change its outcome.
  const auto& outcome = job.handle->outcome;
  if (!next.id.empty() && (next.journal.empty() || (outcome && outcome->has_succeeded()))) {
    commands->emplace_back(outcome ? outcome_of(next.id, *outcome) : interrupted(next.id));
    next.id = next.journal.empty() ? next.id : "";
  }
  if (!next.journal.empty()) {
    commands->emplace_back(SaveJournal{job.uid, stored::to_text(next)});
  }
  const auto sent = steady_clock::now();
  const auto answers = co_await context_.store.apply(std::move(*commands));
  if (answers || !next.journal.empty()) {  // a failed attempt may have been stored
    job.stored = std::move(next);
  }
  if (!answers) {
    co_return answers.error();
  }
  job.lease.confirm(sent);
  co_return Result<void>();
}

// Operations during the first hooks of a takeover may have moved replicas. It then begins again from a new snapshot,
// with the candidate that the hooks were told.
asio::awaitable<operations::Report> PlannedOperations::perform(Job& job, operations::Options options,
                                                               operations::Ports ports) {
  auto report = co_await operations::run(job.request, context_.discovery.topology(), options, ports);
  if (!job.is_outdated || job.handle->is_canceled) {
    co_return report;
  }
  auto request = job.request;
  request.destination = report.successor;
  const auto allowed = co_await check(request, options);
  if (!allowed) {
    co_return refusal_of(allowed.error()).report;
  }
  const auto topology = context_.discovery.topology();
  job.locks.exclusive.merge(locks_of(request, *topology).exclusive);
  job.handle->steps.clear();
  job.handle->outcome.reset();
  report = co_await operations::run(std::move(request), topology, std::move(options), std::move(ports));
  co_return report;
}

PlannedOperations::Task PlannedOperations::execute(Job& job, operations::Options options) {
  const auto topology = context_.discovery.topology();
  operations::Ports ports;
  ports.handle = job.handle;
  ports.save = [this, &job](std::string journal) { return save(job, std::move(journal)); };
  ports.may_act = [this, &job] { return may_act(job); };
  ports.on_servers_read = std::bind_front(&RecordKeeper::record_servers, context_.keeper, topology);
  std::optional<TakeoverRecord> takeover;
  if (job.is_takeover()) {
    takeover.emplace(context_, *active_, job.request, job.uid, job.stored.journal).connect(ports);
  } else {
    connect(job, ports);
  }
  admit_during_hooks(job, ports);
  auto& report = job.result.report;
  const bool is_resumed = !job.stored.journal.empty();
  const auto set_in_progress = [&](bool is_in_progress) {
    for (const auto& server : job.locks.exclusive) {
      context_.activities.record_change(server).is_in_progress = is_in_progress;
    }
  };
  set_in_progress(true);
  if (!is_resumed) {
    report = co_await perform(job, std::move(options), std::move(ports));
  } else {
    report = co_await operations::resume(job.stored.journal, topology, std::move(options), std::move(ports));
    context_.log.warning({.instance = job.request.instance.to_string()}, "resumed {} of {}, now {}: {}",
                         job.request.operation, job.request.instance, to_string(report.end), report.message);
  }
  if (!job.cancel_reason.empty() && report.end != operations::End::done) {
    report.message += "; " + job.cancel_reason;
  }
  co_await record_outcome(job);
  job.has_returned = true;
  set_in_progress(false);
  context_.activities.end_reservation(job.uid);
  for (const auto& statement : report.statements) {
    context_.jobs->record_change(job, statement.server);
  }
  if (takeover) {
    warn_of_reuse(report, context_.view());
    job.hook = RunningHook{.moment = HookMoment::post_takeover_window};
    co_await takeover->close_window(report, is_resumed);
    job.hook.reset();
  }
  if (!job.handle->is_canceled || !job.cancel_reason.empty() || !job.handle->abort_reason.empty()) {
    auto probes = refresh(job);
    co_await unlock_after(std::move(probes), job);
  } else {
    unlock(job);
  }
  auto ran = Result<bool>(false);
  if (takeover && takeover->is_recorded()) {
    job.result.recovery_uid = job.uid;
    ran = co_await takeover->run_post_hooks();
  } else if (takeover) {
    ran = co_await takeover->run_failure_hooks(report, is_resumed);
  }
  if (!ran) {
    report.errors.push_back(ran.error().context);
  }
}

// Probes the changed servers, so that the answer and the next operation see them as they are now.
PlannedOperations::Task PlannedOperations::refresh(const Job& job) {
  const auto& report = job.result.report;
  std::set<InstanceKey> changed;
  for (const auto& statement : report.statements) {
    changed.insert(statement.server);
  }
  // A new co-master gets no statement, but a replica.
  if (report.end == operations::End::done &&
      (job.row.answer == operations::Answer::instance || job.row.answer == operations::Answer::moved)) {
    changed.insert(job.request.instance);
  }
  std::vector<Task> probes;
  for (const auto& key : changed) {
    const auto has_failed = [&](const recovery::StepReport& step) { return step.failed && step.instance == key; };
    if (report.end == operations::End::done || (report.is_promoted && std::ranges::none_of(report.steps, has_failed))) {
      probes.push_back(probe_again(context_.discovery, key));
    } else {
      context_.discovery.discover_later(key);  // it may be the server that does not answer
    }
  }
  co_await recovery::run_all(std::move(probes));
  // The donor of a standby belongs to another site, and must not become a cluster of this group.
  if (!changed.empty() && job.request.destination && context_.discovery.observation(*job.request.destination)) {
    context_.discovery.discover_later(*job.request.destination);
  }
}

PlannedOperations::Task PlannedOperations::work(std::shared_ptr<PlannedOperations> self, JobPtr job) {
  auto options = self->options();
  auto allowed = Result<void>();
  std::vector<std::string> warnings;
  if (job->stage == Job::Stage::waiting) {
    const auto& terms = *self->context_.keeper;
    const auto term = terms.find(job->request.instance);
    warnings = co_await await_discovery(self->context_.discovery, job->request);
    co_await probe_if_unreachable(self->context_, job->request.instance);
    allowed = co_await self->check(job->request, options);
    if (allowed) {
      allowed = co_await self->lock(job);
    }
    if (allowed && term && makes_writable(job->row)) {
      allowed = check_same_term(job->request.instance, *term, terms);
    }
    if (allowed && job->automatic) {
      allowed = co_await job->automatic->confirm();
      options.connect_options = expecting(options, job->automatic->identities).connect_options;
    }
    if (allowed) {  // the operation that it waited for may have changed the fence list
      allowed = co_await self->check(job->request, options);
    }
  }
  if (allowed) {
    co_await self->execute(*job, std::move(options));
    std::ranges::move(warnings, std::back_inserter(job->result.report.warnings));
  } else {
    job->result = refusal_of(allowed.error());
  }
  // A finished takeover may leave the journal of a smaller operation, which is loaded as such.
  const bool is_handed_on = job->stage == Job::Stage::interrupted && job->result.report.is_promoted &&
                            !self->context_.jobs->pending_successor(job->request.instance);
  if (job->stage != Job::Stage::interrupted || is_handed_on) {
    self->jobs_.remove(job);
    self->is_loaded_ = self->is_loaded_ && !is_handed_on;
    if (job->is_resumed) {
      self->context_.events.on_interruption_ended(job->request, job->result.report);
    }
  }
  job->retry_at = steady_clock::now() + 3s;
  job->has_returned = job->has_ended = true;
  job->ended.cancel();
}

PlannedOperations::Task PlannedOperations::abandon(JobPtr job, std::string reason) {
  jobs_.remove(job);
  context_.log.warning({.instance = job->request.instance.to_string()}, "the interrupted {} of {} is left as it is: {}",
                       job->request.operation, job->request.instance, reason);
  const operations::Report report{.end = operations::End::partial,
                                  .message = "it was interrupted, and is left as it is: " + reason};
  auto commands = co_await commands_to_end_journal(context_.store, job->uid);
  if (!commands) {
    is_loaded_ = false;
    co_return;
  }
  if (!job->stored.id.empty()) {
    commands->emplace_back(outcome_of(job->stored.id, report));
  }
  const auto deleted = co_await context_.store.apply(std::move(*commands));
  if (deleted) {
    context_.events.on_interruption_ended(job->request, report);
  }
  is_loaded_ = is_loaded_ && deleted.has_value();
}

asio::awaitable<void> PlannedOperations::resume_interrupted() {
  auto& store = context_.store;
  if (!is_loaded_) {
    const bool has_records = co_await context_.keeper->load();
    const auto journals = co_await store.ask(std::mem_fn(&StoreView::journals));
    if (!has_records || !journals) {
      co_return;
    }
    for (const auto& [uid, text] : *journals) {
      auto stored = stored::from_text<StoredOperation>(text);
      auto summary =
          stored ? operations::summarize(stored->journal) : Result<operations::JournalSummary>(stored.error());
      if (!summary || operations::find_operation(summary->request.operation) == nullptr) {
        context_.log.error({}, "operation {} was interrupted, and this release cannot read its journal", uid);
      } else if (std::ranges::count(jobs_, uid, &Job::uid) == 0) {
        auto& job = *jobs_.emplace_back(std::make_shared<Job>(context_.executor, store, std::move(summary->request)));
        job.uid = uid;
        job.request.requested_by = stored->requested_by;
        job.request.id = stored->id;
        job.stage = Job::Stage::interrupted;
        job.locks = {
            {summary->servers.begin(), summary->servers.end()}, {}, {stored->clusters.begin(), stored->clusters.end()}};
        job.stored = std::move(*stored);
      }
    }
    is_loaded_ = true;
  }
  const auto jobs = jobs_;
  for (const auto& job : jobs) {
    const auto is_unconfirmed = [this](const ClusterId& id) {
      return unconfirmed_record(id, context_.view()) != nullptr;
    };
    if (job->stage == Job::Stage::interrupted && std::ranges::any_of(job->locks.clusters, is_unconfirmed)) {
      co_await abandon(job, "orchestrator's state was restored");
      continue;
    }
    job->awaits_servers =
        job->stage == Job::Stage::interrupted && job->has_ended && awaits_servers(job->stored, context_);
    if (job->stage != Job::Stage::interrupted || steady_clock::now() < job->retry_at) {
      continue;
    }
    const auto question = [](StoreView& view) { return view.recoveries({.page = {0, most_recoveries}}); };
    auto later = co_await store.ask(question);
    if (!later || context_.is_stopped || job->stage != Job::Stage::interrupted || std::ranges::count(jobs_, job) == 0) {
      continue;
    }
    std::erase_if(*later, [&](const Recovery& each) {
      return each.uid == job->uid || !job->locks.clusters.contains(each.cluster_id) || !job->stored.precedes(each);
    });
    const bool is_in_use = std::ranges::any_of(job->locks.clusters,
                                               [this](const ClusterId& id) {
                                                 return context_.activities.must_wait(Work::operation_resume, id);
                                               }) ||
                           std::ranges::any_of(later.value(), &Recovery::is_running) ||
                           std::ranges::any_of(jobs_, [&](const JobPtr& each) {
                             return each->stage == Job::Stage::running && each->locks.conflicts_with(job->locks);
                           });
    // The undo of a repair is still right after its master has merely been made writable again.
    const auto supersedes = [&](const Recovery& each) {
      return each.successful && (each.successor != each.key || job->row.kind != operations::Kind::repair);
    };
    if (std::ranges::any_of(*later, supersedes)) {
      co_await abandon(job, "its cluster has been recovered since");
    } else if (stored_now() > job->stored.begun_at + 1h && job->has_ended) {
      co_await abandon(job, "it could not be ended within an hour");
    } else if (job->awaits_servers) {
      job->retry_at = steady_clock::now() + 1s;
    } else if (!is_in_use) {
      // A new job, since the lease of this one may have been revoked.
      const auto again = std::make_shared<Job>(context_.executor, store, job->request);
      again->uid = job->uid;
      again->stage = Job::Stage::running;
      again->is_resumed = true;
      again->locks = job->locks;
      again->automatic = job->automatic;
      again->stored = job->stored;
      std::ranges::replace(jobs_, job, again);
      spawn(again);
    }
  }
}

std::vector<RunningOperation> PlannedOperations::running() const {
  std::vector<RunningOperation> all;
  for (const auto& job : jobs_) {
    if (!job->has_ended) {
      all.push_back({job->request, job->handle->steps});
    }
  }
  return all;
}

asio::awaitable<Result<std::set<std::string>>> PlannedOperations::journaled_ids() {
  CO_TRY_ASSIGN(const auto journals, co_await context_.store.ask(std::mem_fn(&StoreView::journals)));
  std::set<std::string> ids;
  if (!co_await context_.keeper->load()) {
    co_return make_error(Errc::busy, "the records of the clusters cannot be read");
  }
  for (const auto& [cluster, record] : context_.keeper->stored()) {
    if (record.pair && record.pair->change) {
      ids.insert(record.pair->change->id);
    }
  }
  for (const auto& [uid, text] : journals) {
    if (const auto stored = stored::from_text<StoredOperation>(text)) {
      ids.insert(stored->id);
    }
  }
  co_return ids;
}

}  // namespace topology::supervisor
