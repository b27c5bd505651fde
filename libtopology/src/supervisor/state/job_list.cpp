// Answers questions about the running operations, and cancels them for a recovery. A recovery waits only for an
// operation that has something to undo.
#include "supervisor/state/job_list.hpp"

#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "supervisor/state/planned_job.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

bool holds_cluster(const PlannedJob& job, const ClusterId& cluster) {
  return job.locks.clusters.contains(cluster) && !job.is_rebuild() &&
         (job.stage == PlannedJob::Stage::running ||
          (job.stage == PlannedJob::Stage::interrupted && job.is_takeover() && !job.awaits_servers));
}

bool suspends_repairs_of(const PlannedJob& job, const ClusterId& cluster) {
  return holds_cluster(job, cluster) && !(job.automatic && job.automatic->is_on_replica);
}

}  // namespace

ClusterActivity::Operations JobList::operations_in(const ClusterId& cluster) const {
  using enum ClusterActivity::Operations;
  const auto any = [&](auto test) {
    return std::ranges::any_of(jobs_, [&](const JobPtr& job) { return test(*job, cluster); });
  };
  return any(suspends_repairs_of) ? on_cluster : any(holds_cluster) ? on_replicas : none;
}

bool JobList::takes_over(const InstanceKey& server) const {
  return std::ranges::any_of(jobs_, [&](const JobPtr& job) {
    return job->is_takeover() && job->stage != PlannedJob::Stage::waiting && job->locks.exclusive.contains(server);
  });
}

bool JobList::has_rebuild() const {
  return std::ranges::any_of(jobs_, [](const JobPtr& job) { return job->is_rebuild() && !job->has_ended; });
}

bool JobList::changes(const InstanceKey& server) const {
  return std::ranges::any_of(jobs_, [&](const JobPtr& job) {
    return job->stage == PlannedJob::Stage::running && job->locks.exclusive.contains(server);
  });
}

bool JobList::stops(const InstanceKey& replica) const {
  return std::ranges::any_of(jobs_, [&](const JobPtr& job) {
    return job->stage == PlannedJob::Stage::running && !job->is_revoked() &&
           job->handle->stopped_replicas.contains(replica);
  });
}

// By server, not by cluster: once the candidate has forgotten its source, the old master heads a cluster of its own.
std::optional<InstanceKey> JobList::pending_successor(const InstanceKey& master) const {
  for (const auto& job : jobs_) {
    if (job->is_takeover() && job->request.instance == master && !job->stored.journal.empty()) {
      if (const auto summary = operations::summarize(job->stored.journal); summary && summary->successor) {
        return summary->successor;
      }
    }
  }
  return std::nullopt;
}

void JobList::record_change(const PlannedJob& job, const InstanceKey& server) {
  context_.activities.record_change(server).awaited_by.insert(job.locks.clusters.begin(), job.locks.clusters.end());
}

// A recovery takes the replicas from the topology, which must show them where an operation has left them. A member
// that was last seen outside may also have been attached since, and have the only copy of a commit.
asio::awaitable<void> JobList::await_probes(ClusterId cluster) {
  auto& discovery = context_.discovery;
  const auto view = context_.view();
  for (const auto& member : view.record_of(cluster).members) {
    const auto index = view.topology->find(member);
    const auto* const node = index ? &view.topology->node(*index) : nullptr;
    if (node != nullptr && node->observation->check.last_check_valid &&
        view.topology->cluster_of(*node).id != cluster) {
      context_.activities.record_change(member).awaited_by.insert(cluster);
    }
  }
  std::set<InstanceKey> asked;
  for (const auto deadline = steady_clock::now() + 1s; steady_clock::now() < deadline;) {
    bool waits = false;
    for (const auto& [server, change] : *view.changes) {
      const auto seen = change.awaited_by.contains(cluster) ? discovery.observation(server) : nullptr;
      if (seen && seen->check.last_attempted < change.at && !context_.monitor.is_dead(server)) {
        waits = true;
        if (asked.insert(server).second) {
          discovery.discover_later(server);
        }
      }
    }
    if (!waits) {
      break;
    }
    co_await pause_for(1ms);
  }
}

// An operation that may itself end the wait goes on. So does one in a hook, which a cancellation would not shorten.
void JobList::give_way_to(UrgentWork work, const ClusterId& cluster, const InstanceKey& master) {
  for (const auto& job : jobs_) {
    const bool may_help = keeps_cluster_running(job->row) || job->row.kind == operations::Kind::rejoin ||
                          job->request.destination == master || job->request.force;
    const bool is_in_way =
        suspends_repairs_of(*job, cluster) ? !may_help : work == UrgentWork::recovery && holds_cluster(*job, cluster);
    if (job->stage == PlannedJob::Stage::running && is_in_way && !job->hook && !job->handle->is_committed &&
        !job->handle->is_canceled && steady_clock::now() > job->asked_at + 3s) {
      job->handle->is_canceled = true;
      job->cancel_reason = format("{} cannot commit, so try again when that is repaired", master);
    }
  }
}

// An operation gets two seconds to undo its changes, and then loses its lease.
asio::awaitable<bool> JobList::cancel(std::list<JobPtr> jobs) {
  jobs.remove_if([](const JobPtr& job) {
    return job->stage != PlannedJob::Stage::running || job->has_returned || job->is_revoked();
  });
  for (const auto& job : jobs) {
    job->handle->is_canceled = true;
  }
  const auto deadline = steady_clock::now() + 2s;
  bool was_taken_over = false;
  for (const auto& job : jobs) {
    // A job that is still checking has nothing to undo, and may be waiting for the lost master.
    const auto has_changed = [&job] {
      return (!job->is_takeover() && !job->supersedes) || !job->stored.journal.empty() || job->hook;
    };
    while (!job->has_returned && !job->is_rebuild() &&
           (job->handle->is_committed || (has_changed() && steady_clock::now() < deadline))) {
      co_await pause_for(2ms);
    }
    job->lease.give_up();
    was_taken_over = was_taken_over || job->result.report.is_promoted;
    for (const auto& server : job->has_returned || job->is_rebuild() ? std::set<InstanceKey>() : job->locks.exclusive) {
      record_change(*job, server);
    }
  }
  co_return was_taken_over;
}

// Until a takeover has attached the old master, the topology may show its successor in a cluster with another id.
asio::awaitable<bool> JobList::preempt(ClusterId cluster, InstanceKey failed) {
  auto jobs = jobs_;
  jobs.remove_if([&](const JobPtr& job) {
    return !job->locks.clusters.contains(cluster) && !(job->is_takeover() && job->locks.exclusive.contains(failed));
  });
  const bool was_taken_over = co_await cancel(std::move(jobs));
  co_await await_probes(std::move(cluster));
  co_return was_taken_over;
}

}  // namespace topology::supervisor
