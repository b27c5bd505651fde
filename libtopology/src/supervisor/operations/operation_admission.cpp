// Decides when a planned operation may begin, and when it must give way.
#include "core/pause.hpp"
#include "engine/operation.hpp"
#include "net/try.hpp"
#include "supervisor/operations/planned_operations.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using operations::refusal;
using std::chrono::steady_clock;

namespace {

// Automatic work would supersede an operation that was interrupted on its server, which is therefore resumed first.
bool awaits_undo(const PlannedJob& job, const std::list<JobList::JobPtr>& jobs) {
  const auto found = std::ranges::find_if(jobs, [&](const auto& other) {
    return other->stage == PlannedJob::Stage::interrupted && !other->is_takeover() &&
           other->request.instance == job.request.instance;
  });
  if (!job.automatic || found == jobs.end() || steady_clock::now() > job.asked_at + 2s) {
    return false;
  }
  if ((*found)->has_ended) {
    (*found)->retry_at = {};
  }
  return true;
}

}  // namespace

// Null when the job may begin. A request that a hook may not make is refused at once, because the hook's operation
// waits for it.
Result<const PlannedOperations::Job*> PlannedOperations::find_blocker(const Job& job) const {
  bool is_within_recovery = false;
  for (const auto& cluster : job.locks.clusters) {
    const auto* const recovery = context_.activities.recovery_in(cluster);
    if (recovery != nullptr && recovery->hook && recovery->hook->admits(job.request, job.asked_at)) {
      is_within_recovery = true;
    } else if (context_.activities.must_wait(Work::operation, cluster)) {
      return refusal(Refusal::busy, "a recovery is running in the cluster of {}; try again when it has ended",
                     job.request.instance);
    }
  }
  // An operation that a recovery has interrupted cannot end before the recovery does.
  const bool passes_interrupted = is_within_recovery && !makes_writable(job.row);
  const bool is_healing =
      job.automatic || job.row.kind == operations::Kind::repair || job.row.kind == operations::Kind::rejoin;
  for (const auto& other : jobs_) {
    const bool is_open_takeover = other->stage == Job::Stage::interrupted && other->is_takeover() &&
                                  !job.request.allows(Refusal::interrupted_takeover) &&
                                  job.row.kind != operations::Kind::start && !(other->awaits_servers && is_healing);
    const bool is_running = other->stage == Job::Stage::running;
    const bool is_in_way = passes_interrupted ? is_running && (!other->is_revoked() || other->is_rebuild())
                                              : is_running || is_open_takeover;
    const auto& hook = other->hook;
    // Semi-sync must be kept working during a copy, which may take hours, and while a replica tries to connect.
    const bool is_return =
        other->is_rebuild() || (job.automatic && other->automatic && other->automatic->is_on_replica &&
                                (!keeps_cluster_running(other->row) || !job.automatic->is_on_replica));
    const bool passes_return =
        is_return && !job.locks.exclusive.contains(other->request.instance) && keeps_cluster_running(job.row);
    if (!is_in_way || passes_return || !other->locks.conflicts_with(job.locks) ||
        (hook && hook->admits(job.request, job.asked_at))) {
      continue;
    }
    // Afterwards even the old master is a replica, which the fence list does not keep from being made writable.
    if (is_running && other->is_takeover() && other->request.operation.ends_with("-auto") && makes_writable(job.row) &&
        job.request.instance != other->request.destination && !hook && !other->has_returned) {
      return refusal(Refusal::busy,
                     "{} of {} is running, after which {} could be a second writer; check the cluster with status",
                     other->request.operation, other->request.instance, job.request.instance);
    }
    if (hook && job.asked_at >= hook->since && hook->moment <= HookMoment::pre_failover) {
      return refusal(Refusal::busy, "{} is not allowed while {} of {} runs its {}; try again when it has ended",
                     job.request.operation, other->request.operation, other->request.instance, to_string(hook->moment));
    }
    return static_cast<const Job*>(other.get());
  }
  return static_cast<const Job*>(nullptr);
}

asio::awaitable<Result<void>> PlannedOperations::lock(JobPtr job) {
  const auto& request = job->request;
  // A client that sends its request and closes the connection at once is served if that needs no wait.
  bool has_waited = steady_clock::now() > job->asked_at + 500ms;
  bool has_awaited_takeover = false;
  for (const auto deadline = steady_clock::now() + 30s; job->row.changes_servers(); has_waited = true) {
    if (!is_loaded_) {
      co_await resume_interrupted();
    }
    job->locks = locks_of(request, *context_.discovery.topology());
    if (context_.is_stopped || !is_loaded_) {
      co_return Error{.code = Errc::busy,
                      .context = context_.is_stopped ? "this node no longer leads" : "the state cannot be read",
                      .refusal = info(Refusal::precondition).name};
    }
    if (!job->handle->abort_reason.empty()) {
      co_return refusal(Refusal::busy, "{}", job->handle->abort_reason);
    }
    if (has_waited && request.is_wanted && !request.is_wanted()) {
      const auto error = refusal(Refusal::busy, "{} of {} is not started: its client has disconnected while waiting",
                                 request.operation, request.instance);
      context_.log.warning({.instance = request.instance.to_string()}, "{}", error.context);
      co_return error;
    }
    CO_TRY_ASSIGN(const auto other, find_blocker(*job));
    if (other == nullptr && !awaits_undo(*job, jobs_)) {
      break;
    }
    if (other != nullptr && steady_clock::now() >= deadline) {
      co_return refusal(other->stage == Job::Stage::running ? Refusal::busy : Refusal::interrupted_takeover,
                        "{} of {} has not ended; try again later", other->request.operation, other->request.instance);
    }
    has_awaited_takeover = has_awaited_takeover || (other != nullptr && other->is_takeover());
    co_await pause_for(5ms);
  }
  // An undo makes the old master writable within the same write term.
  if (has_awaited_takeover && makes_writable(job->row)) {
    if (const auto term = context_.keeper->find(request.instance); term && term->writer != request.instance) {
      co_return refusal(
          Refusal::busy,
          "{} is the master after the takeover that this command waited for; check the cluster with status",
          term->writer);
    }
  }
  for (const auto& other : jobs_) {
    if (other->hook && other->locks.conflicts_with(job->locks)) {
      other->admitted.push_back(job);
    }
  }
  job->stage = Job::Stage::running;
  job->supersedes = true;
  job->stored = {{job->locks.clusters.begin(), job->locks.clusters.end()}, stored_now(), {}, request.requested_by};
  job->stored.id = request.id;
  co_return Result<void>();
}

Result<void> PlannedOperations::abort(std::string_view id, const std::string& reason) {
  const auto found = std::ranges::find_if(jobs_, [id](const JobPtr& each) { return each->request.id == id; });
  if (id.empty() || found == jobs_.end()) {
    return make_error(Errc::invalid_argument, "it is not running");
  }
  auto& job = **found;
  const bool replaces_data = job.is_rebuild() && job.stage == Job::Stage::running && !job.supersedes;
  const auto* const obstacle = job.stage == Job::Stage::interrupted || job.is_resumed
                                   ? "it was interrupted, and is being finished or undone"
                               : job.has_returned         ? "it has made all its changes"
                               : job.handle->is_committed ? "it has passed its point of no return"
                               : replaces_data            ? "it has begun to replace the server's data"
                                                          : nullptr;
  if (obstacle != nullptr) {
    return make_error(Errc::unsafe, obstacle);
  }
  job.handle->is_canceled = true;
  job.handle->abort_reason = reason;
  return {};
}

// Runs the hooks, and admits their operations meanwhile. Afterward the job has its servers to itself again.
asio::awaitable<Result<bool>> PlannedOperations::admit_during(Job& job, RunningHook hook,
                                                              asio::awaitable<Result<bool>> hooks) {
  const auto moment = hook.moment;
  if (moment == HookMoment::on_failure_detection || moment == HookMoment::pre_failover) {
    // These may fence the master, which another leader may have made writable again, or a failover may be replacing.
    const bool leads = co_await job.lease.may_act();
    if (!leads || !context_.activities.reserve(job.locks.clusters, job.uid)) {
      co_return refusal("this node no longer leads, or a failover has begun");
    }
  }
  job.hook = std::move(hook);
  const auto ran = co_await std::move(hooks);
  job.hook.reset();
  const bool is_first = moment == HookMoment::pre_graceful_takeover;
  const bool is_outdated = is_first && ran && !job.admitted.empty();
  std::list<JobPtr> admitted;
  std::ranges::transform(job.admitted, std::back_inserter(admitted), [](const auto& each) { return each.lock(); });
  admitted.remove(nullptr);
  job.admitted.clear();
  const auto deadline = steady_clock::now() + (is_first || !job.is_takeover() ? 30s : 2s);
  while (!std::ranges::all_of(admitted, &Job::has_ended) && steady_clock::now() < deadline) {
    co_await pause_for(2ms);
  }
  co_await context_.jobs->cancel(std::move(admitted));
  job.is_outdated = job.is_outdated || is_outdated;
  co_return is_outdated ? Result<bool>(refusal("the cluster was changed during the hooks")) : ran;
}

}  // namespace topology::supervisor
