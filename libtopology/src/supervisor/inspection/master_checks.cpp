// Checks the data, the clients and the replica sessions of a master.
#include "supervisor/inspection/master_checks.hpp"

#include <algorithm>

#include "control/control_statements.hpp"
#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "core/outside_channels.hpp"
#include "core/server_start.hpp"
#include "engine/restart_checks.hpp"
#include "engine/write_terms.hpp"
#include "policy/absent_members.hpp"
#include "policy/holds.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

using std::chrono::steady_clock;

using namespace std::chrono_literals;

RestartEvidence::Task RestartEvidence::read_data_mark(mysql::ServerControl& control, steady_clock::duration interval) {
  if (!control.version().is_mariadb() || steady_clock::now() < next_data_mark_) {
    co_return;
  }
  const auto deadline = steady_clock::now() + 2s;
  auto mark = co_await operations::read_data_mark(control, deadline);
  // The session belongs to one process, and a new role would have changed gtid_slave_pos or the probed channels.
  const auto probed = context_.keeper->last_probe(master_);
  if (mark && data_mark_ && probed && !probed->read_only && !has_channels(*probed) && !data_mark_->has_source &&
      mark->slave_position == data_mark_->slave_position) {
    mark->process = data_mark_->process;
  } else if (mark) {
    const auto state = co_await control.read_state(deadline);
    if (state && !state->read_only) {
      mark->process = state->started;
      mark->has_source = has_channels(*state);
    }
  }
  if (mark && mark->process != std::chrono::sys_seconds()) {
    data_mark_ = std::move(*mark);
    record_data_mark();
  }
  next_data_mark_ = steady_clock::now() + interval;
}

// The periodic save stores the note. Mere progress is noted at every sixth reading, and the readings slow down as the
// fleet grows, so that any fleet causes at most about four changed records a second.
void RestartEvidence::record_data_mark() {
  constexpr int readings_per_note = 6;
  auto& keeper = *context_.keeper;
  if (!keeper.notes().contains(master_)) {  // a snapshot of the topology is too costly for each reading
    const auto view = context_.view();
    const auto* const node = view.find(master_);
    // Before the records are loaded, a new note would hide the stored one.
    if (node == nullptr || !keeper.is_loaded()) {
      return;
    }
    file_note(keeper.notes(), master_, view.topology->cluster_of(*node).id);
  }
  auto& noted = keeper.notes().at(master_).data_mark;
  if (!noted || !is_still_valid(*noted, *data_mark_) || ++unnoted_readings_ >= readings_per_note) {
    noted = data_mark_;
    unnoted_readings_ = 0;
  }
}

RestartEvidence::Task RestartEvidence::store_data_mark() {
  auto mark = std::exchange(data_mark_, std::nullopt);
  next_data_mark_ = {};
  if (mark) {
    const std::function<void(MemberNote&)> change = [&](MemberNote& note) {
      if (!note.data_mark || is_still_valid(*note.data_mark, *mark)) {  // else an operation has given it a source since
        mark->flushed_lsn = std::max(mark->flushed_lsn, note.data_mark ? note.data_mark->flushed_lsn : 0);
        note.data_mark = mark;
      }
    };
    [[maybe_unused]] const auto stored = co_await context_.keeper->amend(master_, change);
  }
}

void ClientAccess::record_sessions(const mysql::WaitingWriters& writers) {
  if (std::exchange(sessions_, writers.sessions) != writers.sessions) {
    sessions_changed_at_ = Clock::now();
  }
  if (writers.lock != lock_) {
    holders_ = {};
  }
  lock_ = writers.lock.value_or(lock_);
}

void ClientAccess::record_failed_login(const Error& error) {
  constexpr unsigned too_many_connections = 1040;
  record_admission(error.number == too_many_connections ? Admission::full : Admission::open);
}

void ClientAccess::record_admission(Admission admission) {
  admission_read_at_ = Clock::now();
  if (std::exchange(admission_, admission) != admission) {
    admission_since_ = admission_read_at_;
  }
}

boost::asio::awaitable<void> ClientAccess::read_admission(mysql::ServerControl& control, Clock::duration interval) {
  const bool is_idle =
      admission_ == Admission::open && std::max(committed_at_, sessions_changed_at_) < admission_read_at_;
  if (Clock::now() < admission_read_at_ + (is_idle ? 12 : 1) * interval) {
    co_return;
  }
  const auto deadline = Clock::now() + 2s;
  const auto question = mysql::no_free_connection_statement().text;
  const auto full = co_await control.select(question, question, deadline);
  auto admission = full && !full->empty() ? Admission::full : Admission::open;
  if (!control.version().is_mariadb()) {
    const auto offline = co_await control.read_variable("offline_mode", deadline);
    admission = offline && (*offline == "1" || *offline == "ON") ? Admission::offline : admission;
  }
  record_admission(admission);
}

boost::asio::awaitable<void> ClientAccess::read_lock_holders(mysql::ServerControl& control) {
  if (Clock::now() >= next_holders_) {
    const auto deadline = Clock::now() + 2s;
    holders_ = co_await mysql::read_lock_holders(control, lock_, deadline);
    next_holders_ = Clock::now() + 5s;
  }
}

ReadinessPoint ClientAccess::lock_point(const InstanceKey& master) const {
  using Lock = mysql::WaitingWriters::Lock;
  const auto holders = holders_.sessions.empty() ? ""
                       : holders_.are_certain    ? "; the lock is held by " + join(holders_.sessions, " and ")
                                                 : "; the lock may be held by " + join(holders_.sessions, " or ");
  if (lock_ == Lock::global) {
    return {ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::locked, master,
            "a global read lock blocks its writes",
            "end the backup, or KILL the session that ran FLUSH TABLES WITH READ LOCK" + holders};
  }
  return {
      ReadinessPoint::Severity::weakens, ReadinessPoint::Kind::lock_wait, master,
      format("its writers wait for a {} lock, and nothing commits{}", lock_ == Lock::row ? "row" : "table or metadata",
             holders),
      format("end the transaction that holds the lock, or KILL its session{}",
             lock_ == Lock::row ? "" : "; if a DDL statement waits ahead of the writers, you can cancel that instead")};
}

std::optional<ReadinessPoint> ClientAccess::admission_point(const InstanceKey& master) const {
  using enum ReadinessPoint::Kind;
  if (admission_ == Admission::open || admission_read_at_ == admission_since_) {
    return std::nullopt;
  }
  if (admission_ == Admission::offline) {
    return ReadinessPoint{ReadinessPoint::Severity::weakens, connections_refused, master,
                          "its master is in offline mode", "SET GLOBAL offline_mode = OFF"};
  }
  const bool commits = Clock::now() < committed_at_ + 10s;
  return ReadinessPoint{
      ReadinessPoint::Severity::weakens, commits ? connection_limit : connections_refused, master,
      commits ? "it has too many connections, and admits no new client" : "its master has too many connections",
      "end idle sessions, or raise max_connections"};
}

namespace {

// A master that is idle or cut off does not notice that a receiver has stopped or moved either.
bool has_no_receiver(const Node& replica, const Node& master, Context& context) {
  const auto& check = replica.observation->check;
  if (context.is_silent(replica.key())) {
    return true;
  }
  if (!check.last_check_valid) {
    return !proves_alive(check.error_number) && check.last_checked != SystemTime();
  }
  const auto may_receive = [&](const ReplicationChannel& channel) {
    return is_started(channel.io_thread) &&
           (channel.source == master.key() || channel.source_server_id == master.instance()->server_id);
  };
  return std::ranges::none_of(replica.instance()->channels, may_receive) &&
         context.view().changed_at(replica.key()) < check.last_attempted;
}

bool is_connecting(const Node& replica) {
  const auto& check = replica.observation->check;
  const auto* const channel = check.last_check_valid ? replica.instance()->primary_channel() : nullptr;
  return channel != nullptr && channel->io_thread == ThreadState::other;
}

// The listed replicas that the master only seems to have, if it can commit without them.
AbsentReplicas find_absent_replicas(const Topology& topology, const Node& master, const ClusterRecord& record,
                                    Context& context) {
  const auto hosts_of = [&](const InstanceKey& replica) {
    const auto seen = context.discovery.observation(replica);
    const auto* const kept = record.find_replica(replica);  // this leader may never have reached it
    return std::array{replica.hostname, seen ? seen->address : "", kept == nullptr ? "" : kept->address};
  };
  std::vector<InstanceKey> lost;
  AbsentReplicas absent;
  auto& hosts = absent.hosts;
  const auto is_absent = [&](const ReplicaProcess& holder) {
    const auto index = topology.find(holder.key);
    return !index || record.has_departed(holder.key) || has_no_receiver(topology.node(*index), master, context);
  };
  if (std::ranges::none_of(record.holders.replicas, is_absent)) {
    return {};
  }
  // The old session of a receiver that is trying to connect cannot be told from an absent replica's by their number.
  for (const auto& holder : record.holders.replicas) {
    if (is_absent(holder) || is_connecting(topology.node(*topology.find(holder.key)))) {
      lost.push_back(holder.key);
      std::ranges::remove_copy(hosts_of(holder.key), std::back_inserter(hosts), std::string());
      const auto seen = context.discovery.observation(holder.key);
      if (const auto* const channel = seen && seen->instance ? seen->instance->primary_channel() : nullptr) {
        absent.users.push_back(channel->user);
      }
    }
  }
  std::uint32_t acknowledging = 0;
  for (const auto index : master.replicas) {
    if (const auto& replica = topology.node(index); !hosts.empty() && std::ranges::count(lost, replica.key()) == 0) {
      std::ranges::for_each(hosts_of(replica.key()), [&](const std::string& shared) { std::erase(hosts, shared); });
      std::ranges::remove_copy(hosts_of(replica.key()), std::back_inserter(absent.present_hosts), std::string());
      acknowledging += recovery::is_acknowledging(replica) && !context.is_silent(replica.key()) ? 1 : 0;
    }
  }
  const auto& role = master.instance()->semi_sync;
  const bool are_spare =
      role.master_clients > acknowledging && acknowledging >= std::max(1U, role.master_wait_for_replica_count);
  return are_spare ? absent : AbsentReplicas();
}

bool is_from(std::string_view peer, const std::vector<std::string>& hosts) {
  return std::ranges::any_of(
      hosts, [&](const std::string& host) { return peer.starts_with(host + ":") || peer.starts_with(host + "."); });
}

}  // namespace

// A replica may connect from an address that no probe shows, on a replication network or behind NAT. The process list
// does not tell a session's server_id, so every session that could be its own is ended then.
std::vector<std::size_t> rows_to_end(const mysql::ResultSet& sessions, const AbsentReplicas& absent) {
  std::vector<std::size_t> certain;
  std::vector<std::size_t> possible;
  for (std::size_t at = 0; at < sessions.size(); ++at) {
    const auto row = sessions.row(at);
    if (is_from(row.text("HOST"), absent.hosts)) {
      certain.push_back(at);
    } else if (!is_from(row.text("HOST"), absent.present_hosts) &&
               std::ranges::count(absent.users, row.text("USER")) > 0) {
      possible.push_back(at);
    }
  }
  return certain.empty() ? possible : certain;
}

bool DeadReplicaSessions::update(const Topology& topology, const Node& master, const FleetView& view) {
  const auto& cluster = topology.cluster_of(master);
  const auto& record = view.record_of(cluster.id);
  auto lost = record.needs_proof() ? find_absent_replicas(topology, master, record, context_) : AbsentReplicas();
  if (!lost.hosts.empty()) {
    if (const auto intent = intent_of(cluster, view, context_.policy);
        !intent.recovers_master || hold_on(Activity::release, master_, intent)) {
      lost = {};
    }
  }
  // A switchover moves replicas away, and needs the session of its candidate, so none is ended on a mere guess.
  if (context_.jobs->changes(master_)) {
    lost.users.clear();
  }
  return std::exchange(absent_, lost).hosts != lost.hosts && !lost.hosts.empty();
}

// A master counts a replica whose host has lost power until TCP gives up, and a failover would wait for that replica
// meanwhile. Ending its session settles the question: a replica that lives connects again at once.
boost::asio::awaitable<void> DeadReplicaSessions::end(mysql::ServerControl& control) {
  if (absent_.hosts.empty()) {
    next_ = std::min(next_, steady_clock::now() + 10s);
  }
  if (absent_.hosts.empty() || (steady_clock::now() < next_ && absent_.hosts == disconnected_hosts_)) {
    co_return;
  }
  // A replica that only this node has lost comes back each time, so it is tested less and less often.
  const bool is_repeated = absent_.hosts == disconnected_hosts_ && steady_clock::now() < next_ + 1min;
  interval_ = is_repeated ? std::min<steady_clock::duration>(2 * interval_, 1min) : 2s;
  next_ = steady_clock::now() + interval_;
  disconnected_hosts_ = absent_.hosts;
  Lease lease(context_.store);
  const auto deadline = steady_clock::now() + 2s;
  const std::string question =
      "SELECT ID, USER, HOST FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'";
  const auto sessions = co_await control.select(question, question, deadline);
  const auto rows = sessions ? rows_to_end(*sessions, absent_) : std::vector<std::size_t>();
  for (const auto at : rows) {
    const std::string peer(sessions->row(at).text("HOST"));
    const auto session = sessions->row(at).number<std::uint64_t>("ID").value_or(0);
    const bool leads = co_await lease.may_act();
    if (leads && !absent_.hosts.empty()) {
      const auto ended = co_await control.end_session(session, deadline);
      context_.log.info({.instance = master_.to_string()}, "{}: ending the session of the absent replica at {}: {}",
                        master_, peer, ended ? "done" : ended.error().message());
    }
  }
}

}  // namespace topology::supervisor
