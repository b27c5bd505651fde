// A master that is committing is not asked for its sessions at all.
#include "supervisor/master_inspection.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "engine/restart_checks.hpp"
#include "engine/write_terms.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/own_settings.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "supervisor/lease.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using std::chrono::steady_clock;

namespace {

// The names and addresses of unreachable replicas that the master still counts, although it can commit without them.
std::vector<std::string> hosts_of_lost_replicas(const Topology& topology, const Node& master,
                                                const ClusterRecord& record, const RecoveryTools& tools) {
  std::vector<std::string> lost;
  std::vector<std::string> living;
  std::uint32_t ackers = 0;
  for (const auto index : master.replicas) {
    const auto& replica = topology.node(index);
    const auto& check = replica.observation->check;
    const auto latest = tools.parts.discovery.observation(replica.key());
    const bool is_lost =
        (!check.last_check_valid && !proves_alive(check.error_number) && check.last_checked != SystemTime()) ||
        (latest && is_overdue(*latest, tools.policy.analysis.view.poll_interval, std::chrono::system_clock::now()));
    auto& hosts = is_lost && record.term().find(replica.key()) != nullptr ? lost : living;
    const auto* const kept = record.find_replica(replica.key());  // this leader may never have reached it
    hosts.insert(hosts.end(),
                 {replica.key().hostname, replica.observation->address, kept == nullptr ? "" : kept->address});
    ackers += !is_lost && recovery::is_acknowledging(replica) ? 1 : 0;
  }
  const auto& role = master.instance()->semi_sync;
  const bool are_spare = role.master_clients > ackers && ackers >= std::max(1U, role.master_wait_for_replica_count);
  std::erase_if(lost, [&](const std::string& host) {
    return !are_spare || host.empty() || std::ranges::count(living, host) > 0;
  });
  return lost;
}

}  // namespace

struct MasterInspection::Master {
  Master(const asio::any_io_executor& executor, const Instance& instance)
      : key(instance.key), identity(identity_of(instance)), timer(executor) {}

  void retire() {
    is_retired = true;
    timer.cancel();
  }
  Task pause(steady_clock::duration time) {
    timer.expires_after(is_retired ? steady_clock::duration() : time);
    return wait_on(timer);
  }
  Task read_events(mysql::ServerControl& control, steady_clock::duration interval);
  Task read_data_mark(mysql::ServerControl& control, steady_clock::duration interval);

  InstanceKey key;
  ServerIdentity identity;
  asio::steady_timer timer;
  CommitWatch commits;
  std::optional<std::vector<mysql::ScheduledEvent>> events;
  steady_clock::time_point next_events{};
  std::vector<std::string> lost_hosts;  // see hosts_of_lost_replicas()
  std::vector<std::string> disconnected_hosts;
  steady_clock::time_point next_disconnect{};   // of the same hosts
  std::optional<recovery::DataMark> data_mark;  // from the present session
  steady_clock::time_point next_data_mark{};
  bool has_write_term = false;
  bool lacks_privilege = false;
  bool is_retired = false;
};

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

// The gtid_slave_pos of a master with a source moves on.
MasterInspection::Task MasterInspection::Master::read_data_mark(mysql::ServerControl& control,
                                                                steady_clock::duration interval) {
  const auto deadline = steady_clock::now() + 2s;
  const auto state = co_await control.read_state(deadline);
  auto mark = co_await operations::read_data_mark(control, deadline);
  if (mark && state && !state->read_only && state->channels.empty()) {
    mark->process = state->started;
    data_mark = std::move(*mark);
  }
  next_data_mark = steady_clock::now() + interval;
}

// Only when the master has failed or has been replaced, so that a healthy one causes no writes to the store.
MasterInspection::Task MasterInspection::store_data_mark(Master& master) {
  const auto mark = std::exchange(master.data_mark, std::nullopt);
  master.next_data_mark = {};
  if (mark && !is_stopped_) {
    const std::function<void(MemberNote&)> change = [&](MemberNote& note) { note.data_mark = mark; };
    [[maybe_unused]] const auto stored = co_await tools_.parts.amend(master.key, change);
  }
}

// New masters are taken up a few at a time, so that a new leader's connections delay no failover.
void MasterInspection::watch(const Topology& topology) {
  constexpr int most_new_sessions = 50;
  int started = 0;
  const auto view = tools_.parts.view();
  std::map<InstanceKey, std::shared_ptr<Master>> wanted;
  for (const auto& cluster : topology.clusters()) {
    const auto index = topology.writable_master(cluster);
    const auto* const node = index ? &topology.node(*index) : nullptr;
    if (node == nullptr || (node->replicas.empty() && !view.record_of(cluster.id).has_term()) ||
        node->matches(tools_.policy.analysis.ignore)) {
      continue;
    }
    const auto known = masters_.find(node->key());
    if (known != masters_.end() && is_same_server(known->second->identity, identity_of(*node->instance()))) {
      const bool waits = tools_.policy.durability(cluster) == Durability::wait &&
                         tools_.policy.analysis.recovers_master(cluster) && !is_paused(cluster, tools_.policy);
      auto lost = waits ? hosts_of_lost_replicas(topology, *node, view.record_of(cluster.id), tools_)
                        : std::vector<std::string>();
      if (std::exchange(known->second->lost_hosts, lost) != lost && !lost.empty()) {
        known->second->timer.cancel();
      }
      known->second->has_write_term = view.record_of(cluster.id).has_term();
      wanted.insert(masters_.extract(known));
    } else if (node->observation->check.last_check_valid && started++ < most_new_sessions) {
      const auto added = wanted.emplace(node->key(), std::make_shared<Master>(executor_, *node->instance())).first;
      added->second->has_write_term = view.record_of(cluster.id).has_term();
      tools_.parts.tasks.spawn_loop("master inspection",
                                    [self = shared_from_this(), master = added->second] { return run(self, master); });
    }
  }
  for (const auto& [key, master] : std::exchange(masters_, std::move(wanted))) {
    master->retire();
  }
}

void MasterInspection::stop() {
  is_stopped_ = true;
  for (const auto& [key, master] : std::exchange(masters_, {})) {
    master->retire();
  }
}

// A session that hung may linger on the server, so the next one comes only after a while.
MasterInspection::Task MasterInspection::run(std::shared_ptr<MasterInspection> self, std::shared_ptr<Master> master) {
  while (!master->is_retired) {
    const auto& options = self->tools_.policy.operations;
    auto connect = options.connect_options(master->key);
    connect.expected_identity = master->identity;
    const auto deadline = steady_clock::now() + options.connect_timeout + 2s;
    const auto control = co_await mysql::ServerControl::connect(self->executor_, std::move(connect), deadline);
    if (control) {
      co_await self->inspect(*master, **control);
    }
    if (control && (master->is_retired || !(*control)->is_alive())) {
      co_await self->store_data_mark(*master);
    }
    const auto backoff = control && (*control)->is_alive() ? 0s : 3s;
    co_await master->pause(backoff);
  }
}

// A master counts a replica whose host has lost power until TCP gives up, and a failover would wait for that replica
// meanwhile. Ending its session settles the question: a replica that lives connects again at once.
MasterInspection::Task MasterInspection::disconnect_lost_replicas(Master& master, mysql::ServerControl& control) {
  master.next_disconnect = steady_clock::now() + 1min;
  master.disconnected_hosts = master.lost_hosts;
  Lease lease(tools_.parts.store);
  const auto disabled = co_await tools_.parts.store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  const auto deadline = steady_clock::now() + 2s;
  const std::string question = "SELECT ID, HOST FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'";
  const auto sessions = co_await control.select(question, question, deadline);
  for (std::size_t at = 0; disabled && !*disabled && sessions && at < sessions->size(); ++at) {
    const std::string peer(sessions->row(at).text("HOST"));
    const auto session = sessions->row(at).number<std::uint64_t>("ID").value_or(0);
    const bool leads = co_await lease.may_act();
    if (leads && !master.is_retired && std::ranges::count(master.lost_hosts, peer.substr(0, peer.rfind(':'))) > 0) {
      const auto ended = co_await control.end_session(session, deadline);
      tools_.parts.log.info({.instance = master.key.to_string()},
                            "{}: ending the session of the unreachable replica at {}: {}", master.key, peer,
                            ended ? "done" : ended.error().message());
    }
  }
}

// A restart may reset the settings, so they must be on record before a crash.
MasterInspection::Task MasterInspection::check_flushing(Master& master, mysql::ServerControl& control) {
  const auto& terms = *tools_.policy.operations.write_terms;
  const auto deadline = steady_clock::now() + 2s;
  const std::string question =
      "SELECT @@GLOBAL.innodb_flush_log_at_trx_commit AS flush_log, @@GLOBAL.sync_binlog AS sync_log";
  const auto values = co_await control.select(question, question, deadline);
  if (!values || values->empty()) {
    co_return;
  }
  const auto value = [&](std::string_view name) { return values->row(0).number<std::uint64_t>(name).value_or(0); };
  const bool flushes = recovery::flushes_each_commit(value("flush_log"), value("sync_log"));
  const auto recorded = terms.unflushed_process(master.key);
  if (flushes && !recorded) {
    co_return;
  }
  const auto state = co_await control.read_state(deadline);
  if (state && !state->read_only && (flushes || !recorded || !is_same_start(*recorded, state->started))) {
    const std::function<void(MemberNote&)> change = [&](MemberNote& note) {
      note.unflushed_process = flushes ? std::nullopt : std::optional(state->started);
    };
    [[maybe_unused]] const auto stored = co_await tools_.parts.amend(master.key, change);
  }
}

// A privilege that has been granted shows only in a new session.
MasterInspection::Task MasterInspection::inspect(Master& master, mysql::ServerControl& control) {
  master.lacks_privilege = false;
  const auto is_stalled = [&] {
    return master.commits.stall(std::chrono::system_clock::now(), tools_.policy.detection.ping_interval).has_value();
  };
  while (!master.is_retired && control.is_alive() &&
         !(master.lacks_privilege && steady_clock::now() >= master.next_events)) {
    const bool was_stalled = is_stalled();
    const auto ping = tools_.parts.monitor.detector().last_seen(master.key);
    if (ping && master.commits.take_ping(*ping)) {
      const auto deadline = steady_clock::now() + 2s;
      const auto sessions = co_await control.read_waiting_writers(deadline);
      if (sessions) {
        master.commits.take_sessions(*sessions, std::chrono::system_clock::now());
      }
    }
    if (!master.is_retired && was_stalled != is_stalled()) {
      on_stall_();
    }
    const bool is_suspicious = master.commits.is_suspicious();
    // At most 250 masters a second.
    const auto usual =
        std::max({1000ms, tools_.policy.detection.ping_interval, static_cast<int>(masters_.size()) * 4ms});
    if (!is_suspicious && !master.lacks_privilege && steady_clock::now() >= master.next_events) {
      co_await master.read_events(control, 2 * usual);
    }
    if (!is_suspicious && control.version().is_mariadb() && steady_clock::now() >= master.next_data_mark) {
      co_await master.read_data_mark(control, 10 * usual);
    }
    if (master.has_write_term) {
      co_await check_flushing(master, control);
    }
    if (master.lost_hosts.empty()) {
      master.next_disconnect = std::min(master.next_disconnect, steady_clock::now() + 10s);
    } else if (!is_suspicious &&
               (steady_clock::now() >= master.next_disconnect || master.lost_hosts != master.disconnected_hosts)) {
      co_await disconnect_lost_replicas(master, control);
    }
    const auto interval = is_suspicious ? 500ms : usual;
    co_await master.pause(interval);
    if (!master.is_retired && !is_suspicious) {
      co_await routine_.pass(master.timer);
    }
  }
}

bool MasterInspection::is_locked(const InstanceKey& master) const {
  const auto found = masters_.find(master);
  return found != masters_.end() && found->second->commits.is_locked(std::chrono::system_clock::now());
}

std::unordered_map<InstanceKey, CommitStall> MasterInspection::commit_stalls() const {
  std::unordered_map<InstanceKey, CommitStall> stalls;
  const auto now = std::chrono::system_clock::now();
  for (const auto& [key, master] : masters_) {
    if (auto stall = master->commits.stall(now, tools_.policy.detection.ping_interval)) {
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
