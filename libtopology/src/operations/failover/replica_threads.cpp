// Starts and stops a replica's threads in the order that keeps its relay log: see docs/develop/failover.md.
#include <algorithm>
#include <chrono>
#include <utility>

#include "engine/guards.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/replica_session.hpp"
#include "recovery/following.hpp"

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

bool ReplicaSession::is_left_acknowledging() const {
  return is_usable() && !frozen_ && is_receiving() && is_from(*channel(), lost_) &&
         (contender_.state.semi_sync.replica_enabled || contender_.state.semi_sync.replica_status);
}

boost::asio::awaitable<void> ReplicaSession::stop_acknowledging() {
  const auto stopped = co_await stop_receiver(options_.statement_timeout);
  if (!stopped) {
    exclude("its receiver cannot be stopped: " + stopped.error().message());
  }
}

ReplicaSession::Done ReplicaSession::stop_receiver(std::chrono::milliseconds timeout) {
  frozen_ = will_receive();  // also when the answer does not come: the server may have stopped it
  auto stopping = change(mysql::StopThreads{before_.channel, mysql::ReplicationThreads::receiver}, timeout);
  const auto stopped = co_await std::move(stopping);
  if (stopped) {
    take_state();
  }
  co_return stopped;
}

boost::asio::awaitable<void> ReplicaSession::freeze(std::function<bool()> is_needed) {
  if (!is_usable() || !is_applying()) {
    co_return;
  }
  if (!is_started(channel()->io_thread)) {
    frozen_ = will_receive();
    touched_.receiver = touched_.receiver || frozen_;  // an undo starts a receiver that had given up
    co_await find_partial_transaction();
    co_return;
  }
  const auto limit = std::chrono::steady_clock::now() + stop_timeout();
  auto deadline = limit;
  auto stopped = Result<void>();
  for (bool again = true; again;) {
    deadline = statement_deadline();
    stopped = co_await stop_receiver(options_.statement_timeout);
    const auto now = std::chrono::steady_clock::now();
    again = !stopped && now >= deadline && now < limit && is_needed();
  }
  // A statement that has used all of its time was slow; on a lost or silent host it ends earlier.
  if (!stopped && !server_.is_connected() && std::chrono::steady_clock::now() < deadline) {
    set_trouble(stopped.error());
  } else if (!stopped) {
    auto reason = stopped.error().message();
    co_await fail(std::move(reason));
  } else {
    co_await find_partial_transaction();
  }
}

// A MariaDB applier that fails after the freeze leaves both threads stopped. With GTID positioning, an operator's
// START SLAVE would then delete what may be the only copy of acknowledged commits.
ReplicaSession::Done ReplicaSession::keep_relay_log() {
  const mysql::Change start = mysql::StartThreads{before_.channel};
  const auto* const now = server_.is_read() ? discarded_relay_log(start, server_.state) : nullptr;
  if (now == nullptr || now->last_sql_errno == 0 || !touched_.receiver || touched_.source) {
    co_return Result<void>();
  }
  const auto is_elsewhere = co_await check_relay_log(context_.engine, server_, start);
  if (is_elsewhere) {
    co_return is_elsewhere;
  }
  const auto begun = std::chrono::steady_clock::now();
  auto by_position = operations::change_of_source(before_, before_.source);
  by_position.positioning = mysql::Positioning::coordinates;
  by_position.keeps_relay_log = true;
  const auto earlier = touched_;
  const auto kept = co_await change(std::move(by_position));
  if (kept) {
    // CHANGE MASTER clears the error, which the operator needs to see.
    auto starting = change(mysql::StartThreads{before_.channel, mysql::ReplicationThreads::applier});
    [[maybe_unused]] const auto started = co_await std::move(starting);
    context_.failed(Step::thaw, begun, key(),
                    "now replicates by file and position, which keeps its relay log; correct the applier's error and "
                    "start it, then use enable-gtid if it is still a replica");
  }
  touched_ = earlier;
  co_return kept;
}

// A STOP that waits for a lock takes effect when the lock is released, although the threads seem to run until then.
// A START queues behind it on the server (tried on MariaDB 10.11 and MySQL 8.4.2).
ReplicaSession::Done ReplicaSession::thaw() {
  using Threads = mysql::ReplicationThreads;
  [[maybe_unused]] const auto kept = co_await keep_relay_log();  // or else the undo is refused, and says what to do
  auto done = co_await context_.engine.restore(server_);
  if (may_stop_late_ && server_.is_read() && before_.sql_thread == ThreadState::running &&
      (done || done.error().code == Errc::timeout)) {
    auto starting = change(mysql::StartThreads{before_.channel, will_receive() ? Threads::both : Threads::applier});
    const auto started = co_await std::move(starting);
    done = done ? started : done;
  }
  if (done && server_.is_read() && will_receive()) {
    done = co_await operations::restart_other_receivers(context_.engine, server_, before_.channel);
  }
  co_return done;
}

void ReplicaSession::thaw_later() {
  if (is_resumed_ && will_receive() && is_started(before_.sql_thread) && options_.write_terms) {
    options_.write_terms->begin_interruption({key(), contender_.instance->started});
  }
}

// An applier that has nothing whole left and does not stop waits for the rest of a transaction. It can commit nothing
// more, so nobody waits for it.
ReplicaSession::Done ReplicaSession::stop_replication() {
  constexpr std::chrono::milliseconds drained_limit{1000};
  if (applier_lingers_ || (is_resumed_ && channel() == nullptr)) {
    co_return Result<void>();
  }
  const auto* now = channel();
  const auto& state = contender_.state;
  const bool is_drained = now != nullptr && !is_started(now->io_thread) && state.executed.contains(state.received) &&
                          (now->auto_position || now->uses_mariadb_gtid() || partial_end_);
  frozen_ = will_receive();
  auto stopping = change(mysql::StopThreads{before_.channel},
                         is_drained ? std::min(drained_limit, stop_timeout()) : stop_timeout());
  const auto stopped = co_await std::move(stopping);
  if (stopped || !is_drained || stopped.error().code != Errc::timeout) {
    co_return stopped;
  }
  co_await refresh();
  applier_lingers_ = is_usable();
  co_return applier_lingers_ ? Result<void>() : stopped;
}

// The position of a parallel applier of MySQL lags behind, but its worker owns the GTID. The coordinator gets a moment
// to hand it over.
boost::asio::awaitable<bool> ReplicaSession::has_partial_transaction() {
  constexpr std::chrono::milliseconds hand_over{2};
  if (partial_end_) {
    co_return is_usable() && is_applying();
  }
  // With the receiver stopped, an applier that was at the end stays there.
  if (const auto* now = channel();
      now != nullptr && !is_started(now->io_thread) && now->read_coordinates == now->exec_coordinates) {
    co_return false;
  }
  const Condition is_at_end = [](const ReplicationChannel& now) {
    return now.read_coordinates == now.exec_coordinates;
  };
  const bool is_mariadb = contender_.state.version.is_mariadb();
  const auto limit = is_mariadb ? std::chrono::milliseconds(0) : hand_over;
  const bool has_ended = co_await await_channel(is_at_end, limit);
  co_return !has_ended && is_usable() && is_applying() &&
      (is_mariadb || !contender_.state.gtid_owners.empty() || has_only_gtid_event(*channel()));
}

// STOP REPLICA waits a minute for the rest of the transaction when the applier is parallel (MySQL bug 96400) or has
// changed a non-transactional table. Killing the applier takes SYSTEM_USER on MySQL 8. Without it, any new connection
// of the receiver does: the source's first event makes the applier roll back (tried on 8.0.33 and 8.4.2).
ReplicaSession::Done ReplicaSession::roll_back_partial_transaction(InstanceKey helper) {
  const bool has_owner = !contender_.state.gtid_owners.empty();
  auto killing = change(mysql::KillApplier());
  auto done = co_await std::move(killing);
  const auto* now = channel();
  // On MariaDB a stop that overtakes the kill would begin the wait.
  const Condition is_rolled_back = [this, has_owner](const ReplicationChannel& each) {
    const auto& state = contender_.state;
    const bool has_ended = each.sql_thread != ThreadState::running;
    return state.version.is_mariadb() || partial_end_ ? has_ended
           : has_owner                                ? state.gtid_owners.empty()
                                                      : has_ended || each.read_coordinates == each.exec_coordinates;
  };
  if (done) {
    const bool has_ended = co_await await_channel(is_rolled_back, options_.statement_timeout);
    co_return has_ended ? done : make_error(Errc::timeout, "its applier was killed and has not ended yet");
  }
  if (partial_end_) {  // an applier that is not parallel rolls back when it is stopped
    const auto stopped = co_await stop_replication();
    co_return applier_lingers_ ? done : stopped;
  }
  if (now == nullptr || !now->auto_position) {
    co_return done;
  }
  if (helper.is_valid()) {
    auto detour = operations::change_of_source(before_, name_for(helper));
    detour.threads = mysql::ThreadsAfterChange::receiver;
    const auto changed = co_await change(std::move(detour));
    const auto limit =
        changed ? options_.connect_timeout + server_.network_time(Exchange::receiver) : std::chrono::milliseconds(0);
    const bool has_ended = co_await await_channel(is_rolled_back, limit);
    if (changed && has_ended) {
      co_return changed;
    }
  }
  // While the applier lingers the server must not follow the lost master, nor be taken for its replica.
  auto nowhere =
      operations::change_of_source(before_, {"//" + before_.source.reattached().hostname, before_.source.port});
  nowhere.threads = mysql::ThreadsAfterChange::none;
  const auto detached = co_await change(std::move(nowhere));
  co_await refresh();
  applier_lingers_ = detached.has_value();
  co_return done;
}

}  // namespace topology::recovery
