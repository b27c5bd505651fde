// Starts and stops a replica's threads in the order that keeps its relay log: see docs/develop/failover.md.
#include <algorithm>
#include <chrono>
#include <utility>

#include "engine/guards.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/replica_session.hpp"
#include "recovery/following.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace {

// The relay log ends with the GTID event of a transaction, as while a compressed one arrives. No worker owns that GTID,
// but STOP REPLICA waits for the rest (tried on MySQL 8.4.2). A whole transaction needs more bytes.
bool has_only_gtid_event(const ReplicationChannel& channel) {
  constexpr std::uint64_t longest_gtid_event = 128;
  const auto& read = channel.read_coordinates;
  const auto& applied = channel.exec_coordinates;
  return channel.auto_position && read.file == applied.file && read.position > applied.position &&
         read.position - applied.position <= longest_gtid_event;
}

}  // namespace

// A receiver that looks up the name of its source cannot be interrupted, and a silent name server keeps it for long.
std::chrono::milliseconds ReplicaThreads::stop_timeout() const {
  constexpr std::chrono::seconds look_up_limit{30};
  const std::chrono::milliseconds limit =
      replica_.candidate().state.version.has_uninterruptible_connect() ? longest_connection_attempt : look_up_limit;
  const auto* now = replica_.channel();
  const bool is_connecting = now != nullptr && now->io_thread == ThreadState::other;
  return is_connecting ? std::max(replica_.options().statement_timeout, limit) : replica_.options().statement_timeout;
}

bool ReplicaThreads::is_left_acknowledging() const {
  return replica_.is_usable() && !replica_.has_failed_to_freeze() && replica_.is_receiving() &&
         is_from(*replica_.channel(), replica_.lost()) &&
         (replica_.candidate().state.semi_sync.replica_enabled || replica_.candidate().state.semi_sync.replica_status);
}

boost::asio::awaitable<void> ReplicaThreads::stop_acknowledging() {
  const auto stopped = co_await stop_receiver(replica_.options().statement_timeout);
  if (!stopped) {
    replica_.exclude("its receiver cannot be stopped: " + stopped.error().message());
  }
}

ReplicaThreads::Done ReplicaThreads::stop_receiver(std::chrono::milliseconds timeout) {
  replica_.record_receiver_stop();  // also when the answer does not come: the server may have stopped it
  auto stopping =
      replica_.change(mysql::StopThreads{server_.prior.channel, mysql::ReplicationThreads::receiver}, timeout);
  const auto stopped = co_await std::move(stopping);
  if (stopped) {
    replica_.take_state();
  }
  co_return stopped;
}

boost::asio::awaitable<void> ReplicaThreads::freeze(std::function<bool()> is_needed) {
  if (!replica_.is_usable() || !replica_.is_applying()) {
    co_return;
  }
  if (!is_started(replica_.channel()->io_thread)) {
    replica_.record_receiver_stop();
    server_.touched.receiver =
        server_.touched.receiver || replica_.will_receive();  // an undo starts a receiver that had given up
    co_await replica_.find_partial_transaction();
    co_return;
  }
  const auto limit = std::chrono::steady_clock::now() + stop_timeout();
  auto deadline = limit;
  auto stopped = Result<void>();
  for (bool again = true; again;) {
    deadline = std::chrono::steady_clock::now() + replica_.options().statement_timeout;
    stopped = co_await stop_receiver(replica_.options().statement_timeout);
    const auto now = std::chrono::steady_clock::now();
    again = !stopped && now >= deadline && now < limit && is_needed();
  }
  // A statement that has used all of its time was slow; on a lost or silent host it ends earlier.
  if (!stopped && !server_.is_connected() && std::chrono::steady_clock::now() < deadline) {
    replica_.take_error(stopped.error());
  } else if (!stopped) {
    auto reason = stopped.error().message();
    co_await replica_.fail(std::move(reason));
  } else {
    co_await replica_.find_partial_transaction();
  }
}

// A MariaDB applier that fails after the freeze leaves both threads stopped. With GTID positioning, an operator's
// START SLAVE would then delete what may be the only copy of acknowledged commits.
ReplicaThreads::Done ReplicaThreads::keep_relay_log() {
  const mysql::Change start = mysql::StartThreads{server_.prior.channel};
  const auto* const now = server_.is_read() ? discarded_relay_log(start, server_.state) : nullptr;
  if (now == nullptr || now->last_sql_errno == 0 || !server_.touched.receiver || server_.touched.source) {
    co_return Result<void>();
  }
  const auto is_elsewhere = co_await check_relay_log(replica_.context().engine, server_, start);
  if (is_elsewhere) {
    co_return is_elsewhere;
  }
  const auto begun = std::chrono::steady_clock::now();
  auto by_position = operations::change_of_source(server_.prior, server_.prior.source);
  by_position.positioning = mysql::Positioning::coordinates;
  by_position.keeps_relay_log = true;
  const auto earlier = server_.touched;
  const auto kept = co_await replica_.change(std::move(by_position));
  if (kept) {
    // CHANGE MASTER clears the error, which the operator needs to see.
    auto starting = replica_.change(mysql::StartThreads{server_.prior.channel, mysql::ReplicationThreads::applier});
    [[maybe_unused]] const auto started = co_await std::move(starting);
    replica_.context().failed(
        Step::thaw, begun, replica_.key(),
        "now replicates by file and position, which keeps its relay log; correct the applier's error and "
        "start it, then use enable-gtid if it is still a replica");
  }
  server_.touched = earlier;
  co_return kept;
}

// A STOP that waits for a lock takes effect when the lock is released, although the threads seem to run until then.
// A START queues behind it on the server (tried on MariaDB 10.11 and MySQL 8.4.2).
ReplicaThreads::Done ReplicaThreads::thaw() {
  using Threads = mysql::ReplicationThreads;
  [[maybe_unused]] const auto kept = co_await keep_relay_log();  // or else the undo is refused, and says what to do
  auto done = co_await replica_.context().engine.restore(server_);
  if (replica_.may_stop_late() && server_.is_read() && server_.prior.sql_thread == ThreadState::running &&
      (done || done.error().code == Errc::timeout)) {
    auto starting = replica_.change(
        mysql::StartThreads{server_.prior.channel, replica_.will_receive() ? Threads::both : Threads::applier});
    const auto started = co_await std::move(starting);
    done = done ? started : done;
  }
  if (done && server_.is_read() && replica_.will_receive()) {
    done = co_await operations::restart_other_receivers(replica_.context().engine, server_, server_.prior.channel);
  }
  co_return done;
}

void ReplicaThreads::thaw_later() {
  if (replica_.is_resumed() && replica_.will_receive() && is_started(server_.prior.sql_thread)) {
    replica_.context().engine.terms().begin_interruption({replica_.key(), replica_.candidate().instance->started});
  }
}

// An applier that has no whole transaction left, and does not stop, waits for the rest of one. It can commit nothing
// more, so the recovery does not wait for it.
ReplicaThreads::Done ReplicaThreads::stop() {
  constexpr std::chrono::milliseconds drained_limit{1000};
  if (applier_lingers_ || (replica_.is_resumed() && replica_.channel() == nullptr)) {
    co_return Result<void>();
  }
  const auto* now = replica_.channel();
  const auto& state = replica_.candidate().state;
  const bool is_drained = now != nullptr && !is_started(now->io_thread) && state.executed.contains(state.received) &&
                          (now->auto_position || now->uses_mariadb_gtid() || replica_.ends_in_partial_transaction());
  replica_.record_receiver_stop();
  auto stopping = replica_.change(mysql::StopThreads{server_.prior.channel},
                                  is_drained ? std::min(drained_limit, stop_timeout()) : stop_timeout());
  const auto stopped = co_await std::move(stopping);
  if (stopped || !is_drained || stopped.error().code != Errc::timeout) {
    co_return stopped;
  }
  co_await replica_.refresh();
  applier_lingers_ = replica_.is_usable();
  co_return applier_lingers_ ? Result<void>() : stopped;
}

// The position of a parallel applier of MySQL lags behind, but its worker owns the GTID. The coordinator gets a moment
// to hand it over.
boost::asio::awaitable<bool> ReplicaThreads::has_partial_transaction() {
  constexpr std::chrono::milliseconds hand_over{2};
  if (replica_.ends_in_partial_transaction()) {
    co_return replica_.is_usable() && replica_.is_applying();
  }
  // With the receiver stopped, an applier that was at the end stays there.
  if (const auto* now = replica_.channel();
      now != nullptr && !is_started(now->io_thread) && now->read_coordinates == now->exec_coordinates) {
    co_return false;
  }
  const ReplicaConnection::Condition is_at_end = [](const ReplicationChannel& now) {
    return now.read_coordinates == now.exec_coordinates;
  };
  const bool is_mariadb = replica_.candidate().state.version.is_mariadb();
  const auto limit = is_mariadb ? std::chrono::milliseconds(0) : hand_over;
  const bool has_ended = co_await replica_.await_channel(is_at_end, limit);
  co_return !has_ended && replica_.is_usable() && replica_.is_applying() &&
      (is_mariadb || !replica_.candidate().state.gtid_owners.empty() || has_only_gtid_event(*replica_.channel()));
}

// STOP REPLICA waits a minute for the rest of the transaction when the applier is parallel (MySQL bug 96400) or has
// changed a non-transactional table. Killing the applier takes SYSTEM_USER on MySQL 8. Without it, any new connection
// of the receiver does: the source's first event makes the applier roll back (tried on 8.0.33 and 8.4.2).
ReplicaThreads::Done ReplicaThreads::roll_back_partial_transaction(InstanceKey helper) {
  const bool has_owner = !replica_.candidate().state.gtid_owners.empty();
  auto killing = replica_.change(mysql::KillApplier());
  auto done = co_await std::move(killing);
  const auto* now = replica_.channel();
  // On MariaDB a stop that overtakes the kill would begin the wait.
  const ReplicaConnection::Condition is_rolled_back = [this, has_owner](const ReplicationChannel& each) {
    const auto& state = replica_.candidate().state;
    const bool has_ended = each.sql_thread != ThreadState::running;
    return state.version.is_mariadb() || replica_.ends_in_partial_transaction() ? has_ended
           : has_owner ? state.gtid_owners.empty()
                       : has_ended || each.read_coordinates == each.exec_coordinates;
  };
  if (done) {
    const bool has_ended = co_await replica_.await_channel(is_rolled_back, replica_.options().statement_timeout);
    co_return has_ended ? done : make_error(Errc::timeout, "its applier was killed and has not ended yet");
  }
  if (replica_.ends_in_partial_transaction()) {  // an applier that is not parallel rolls back when it is stopped
    const auto stopped = co_await stop();
    co_return applier_lingers_ ? done : stopped;
  }
  if (now == nullptr || !now->auto_position) {
    co_return done;
  }
  if (helper.is_valid()) {
    auto detour = operations::change_of_source(server_.prior, replica_.name_for(helper));
    detour.threads = mysql::ThreadsAfterChange::receiver;
    const auto changed = co_await replica_.change(std::move(detour));
    const auto limit = changed ? replica_.options().connect_timeout + server_.network_time(Exchange::receiver)
                               : std::chrono::milliseconds(0);
    const bool has_ended = co_await replica_.await_channel(is_rolled_back, limit);
    if (changed && has_ended) {
      co_return changed;
    }
  }
  // While the applier lingers the server must not follow the lost master, nor be taken for its replica.
  auto nowhere = operations::change_of_source(
      server_.prior, {"//" + server_.prior.source.reattached().hostname, server_.prior.source.port});
  nowhere.threads = mysql::ThreadsAfterChange::none;
  const auto detached = co_await replica_.change(std::move(nowhere));
  co_await replica_.refresh();
  applier_lingers_ = detached.has_value();
  co_return done;
}

ReplicaThreads::Done ReplicaThreads::suspend_semi_sync() {
  const auto& role = replica_.candidate().state.semi_sync;
  // The clients of a writable co-master would get asynchronous commits, and its own replicas keep its applier going.
  const bool is_serving = !replica_.candidate().state.read_only &&
                          replica_.candidate().semi_sync_replicas >= std::max(1U, role.master_wait_for_replica_count);
  if (server_.touched.semi_sync || !role.master_enabled || !role.master_status || is_serving) {
    co_return Result<void>();
  }
  const mysql::SemiSyncSource off{.enabled = false, .wait_for_replica_count = 0};
  const auto done = co_await replica_.change(off);
  server_.touched.semi_sync = server_.touched.semi_sync && (done || is_outcome_unknown(done.error()));
  co_return done;
}

ReplicaThreads::Done ReplicaThreads::restore_semi_sync() {
  const auto as_before = operations::semi_sync_of(server_.prior);
  auto done = Result<void>();
  if (server_.touched.semi_sync) {
    done = co_await replica_.change(as_before);
  }
  server_.touched.semi_sync = !done;
  co_return done;
}

}  // namespace topology::recovery
