// Runs the periodic checks of each master. The sessions of a master that is committing are not read.
#include "supervisor/inspection/master_inspection.hpp"

#include <algorithm>

#include "core/pause.hpp"
#include "supervisor/inspection/master_checks.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

struct MasterInspection::Master {
  Master(const asio::any_io_executor& executor, const Instance& instance, Context& context)
      : key(instance.key),
        identity(identity_of(instance)),
        timer(executor),
        restart(context, key),
        dead_replicas(context, key) {}

  void retire() {
    is_retired = true;
    dead_replicas.stop();
    timer.cancel();
  }
  Task pause(steady_clock::duration time) {
    timer.expires_at(next_routine_time(steady_clock::now(), is_retired ? steady_clock::duration() : time));
    return wait_on(timer);
  }
  Task read_writers(mysql::ServerControl& control);
  Task read_events(mysql::ServerControl& control, steady_clock::duration interval);

  InstanceKey key;
  ServerIdentity identity;
  asio::steady_timer timer;
  CommitWatch commits;
  ClientAccess access;
  std::optional<std::vector<mysql::ScheduledEvent>> events;
  steady_clock::time_point next_events{};
  RestartEvidence restart;
  DeadReplicaSessions dead_replicas;
  bool lacks_privilege = false;
  bool is_retired = false;
};

MasterInspection::Task MasterInspection::Master::read_writers(mysql::ServerControl& control) {
  const auto deadline = steady_clock::now() + 2s;
  const auto writers = co_await control.read_waiting_writers(deadline);
  if (!writers) {
    co_return;
  }
  const auto now = std::chrono::system_clock::now();
  commits.take_sessions(*writers, now);
  access.record_sessions(*writers);
  if (commits.is_locked(now) && !commits.is_suspicious()) {
    co_await access.read_lock_holders(control);
  }
}

MasterInspection::Task MasterInspection::Master::read_events(mysql::ServerControl& control,
                                                             steady_clock::duration interval) {
  const auto deadline = steady_clock::now() + 2s;
  const auto scheduler = co_await control.read_variable("event_scheduler", deadline);
  auto found = scheduler ? Result<std::vector<mysql::ScheduledEvent>>() : scheduler.error();
  if (scheduler && *scheduler == "ON") {
    found = co_await control.read_enabled_events(deadline);
  }
  if (found) {
    events = std::move(*found);
  }
  lacks_privilege = !found && found.error().code == Errc::access_denied;
  next_events = steady_clock::now() + (found ? interval : lacks_privilege ? 300s : 30s);
}

// New masters are taken up a few at a time, so that a new leader's connections delay no failover.
void MasterInspection::watch(const Topology& topology) {
  constexpr int most_new_sessions = 50;
  int started = 0;
  const auto view = context_.view();
  std::map<InstanceKey, std::shared_ptr<Master>> wanted;
  for (const auto& cluster : topology.clusters()) {
    const auto index = topology.writable_master(cluster);
    const auto* const node = index ? &topology.node(*index) : nullptr;
    const auto& record = view.record_of(cluster.id);
    const bool is_durable = record.rules().manages_semi_sync;
    if (node == nullptr || cluster.is_guest || (node->replicas.empty() && !is_durable && record.members.size() < 2) ||
        node->matches(context_.policy.analysis.ignore)) {
      continue;
    }
    const auto known = masters_.find(node->key());
    if (known != masters_.end() && is_same_server(known->second->identity, identity_of(*node->instance()))) {
      if (known->second->dead_replicas.update(topology, *node, view)) {
        known->second->timer.cancel();
      }
      wanted.insert(masters_.extract(known));
    } else if (node->observation->check.last_check_valid && started++ < most_new_sessions) {
      const auto added =
          wanted.emplace(node->key(), std::make_shared<Master>(context_.executor, *node->instance(), context_)).first;
      context_.tasks.spawn_loop("master inspection",
                                [self = shared_from_this(), master = added->second] { return run(self, master); });
    }
  }
  for (const auto& [key, master] : std::exchange(masters_, std::move(wanted))) {
    master->retire();
  }
}

void MasterInspection::stop() {
  for (const auto& [key, master] : std::exchange(masters_, {})) {
    master->retire();
  }
}

// A session that hung may linger on the server, so the next one comes only after a while.
MasterInspection::Task MasterInspection::run(std::shared_ptr<MasterInspection> self, std::shared_ptr<Master> master) {
  co_await master->pause(30ms);  // the first commit of a successor waits for its replicas to log in
  while (!master->is_retired) {
    const auto& options = self->context_.policy.operations;
    auto connect = options.connect_options(master->key);
    connect.expected_identity = master->identity;
    const auto deadline = steady_clock::now() + options.connect_timeout + 2s;
    const auto control = co_await mysql::ServerControl::connect(self->context_.executor, std::move(connect), deadline);
    if (control) {
      co_await self->inspect(*master, **control);
    } else {
      master->access.record_failed_login(control.error());
    }
    if (control && !self->context_.is_stopped && (master->is_retired || !(*control)->is_alive())) {
      co_await master->restart.store_data_mark();
    }
    const auto backoff = control && (*control)->is_alive() ? 0s : 3s;
    co_await master->pause(backoff);
  }
}

// A privilege that has been granted shows only in a new session.
MasterInspection::Task MasterInspection::inspect(Master& master, mysql::ServerControl& control) {
  master.lacks_privilege = false;
  const auto is_stalled = [&] {
    return master.commits.stall(std::chrono::system_clock::now(), context_.policy.detection.ping_interval).has_value();
  };
  while (!master.is_retired && control.is_alive() &&
         !(master.lacks_privilege && steady_clock::now() >= master.next_events)) {
    const bool was_stalled = is_stalled();
    const auto ping = context_.monitor.detector().last_seen(master.key);
    if (ping && master.commits.take_ping(*ping)) {
      co_await master.read_writers(control);
    } else if (ping) {
      master.access.record_commit();
    }
    if (!master.is_retired && was_stalled != is_stalled()) {
      context_.wake();
    }
    const bool is_suspicious = master.commits.is_suspicious();
    // At most 250 masters a second.
    const auto usual =
        std::max({1000ms, context_.policy.detection.ping_interval, static_cast<int>(masters_.size()) * 4ms});
    if (!is_suspicious && !master.lacks_privilege && steady_clock::now() >= master.next_events) {
      co_await master.read_events(control, 2 * usual);
    }
    if (!is_suspicious) {
      co_await master.restart.read_data_mark(control, 10 * usual);
      co_await master.dead_replicas.end(control);
      co_await master.access.read_admission(control, 5 * usual);
    }
    const auto interval = is_suspicious ? 500ms : usual;
    co_await master.pause(interval);
    if (!master.is_retired && !is_suspicious) {
      co_await routine_.pass(master.timer);
    }
  }
}

std::vector<ReadinessPoint> MasterInspection::points(const Cluster& cluster, const FleetView& view) const {
  std::vector<ReadinessPoint> points;
  const auto* const serving = serving_master(*view.topology, cluster);
  if (const auto found = serving == nullptr ? masters_.end() : masters_.find(serving->key()); found != masters_.end()) {
    const auto& master = *found->second;
    if (master.commits.is_locked(view.now)) {
      points.push_back(master.access.lock_point(master.key));
    }
    if (auto refusal = master.access.admission_point(master.key)) {
      points.push_back(*std::move(refusal));
    }
  }
  return points;
}

std::unordered_map<InstanceKey, CommitStall> MasterInspection::commit_stalls() const {
  std::unordered_map<InstanceKey, CommitStall> stalls;
  const auto now = std::chrono::system_clock::now();
  for (const auto& [key, master] : masters_) {
    if (auto stall = master->commits.stall(now, context_.policy.detection.ping_interval)) {
      stalls.emplace(key, std::move(*stall));
    }
  }
  return stalls;
}

void MasterInspection::forget_events(const InstanceKey& master) {
  if (const auto found = masters_.find(master); found != masters_.end()) {
    found->second->events.reset();
  }
}

const std::vector<mysql::ScheduledEvent>* MasterInspection::events_of(const InstanceKey& master) const {
  const auto found = masters_.find(master);
  return found == masters_.end() || !found->second->events ? nullptr : &*found->second->events;
}

}  // namespace topology::supervisor
