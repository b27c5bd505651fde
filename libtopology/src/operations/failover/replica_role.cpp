// What makes a replica the master, or the replica of another one.
#include <algorithm>
#include <chrono>
#include <utility>

#include "control/control_statements.hpp"
#include "control/slave_position.hpp"
#include "core/gtid_list.hpp"
#include "operations/failover/replica_session.hpp"

namespace topology::recovery {

ReplicaSession::Done ReplicaSession::make_writable() {
  is_being_promoted_ = true;
  auto opening = change(mysql::SetWriteAccess{mysql::WriteAccess::writable});
  const auto done = co_await std::move(opening);
  if (done) {
    take_state();
  } else if (!server_.is_read() || is_outcome_unknown(done.error())) {
    co_await refresh();
  }
  co_return done;
}

ReplicaSession::Done ReplicaSession::make_read_only() {
  auto fencing = change(mysql::SetWriteAccess{mysql::WriteAccess::super_read_only});
  const auto done = co_await std::move(fencing);
  if (done) {
    is_being_promoted_ = false;
    take_state();
  }
  co_return done;
}

// Any change of the source does that: see mysql::with_slave_position().
ReplicaSession::Done ReplicaSession::update_slave_position() {
  const auto& state = contender_.state;
  const auto received = MariadbGtidPosition::parse(channel() == nullptr ? "" : channel()->retrieved_gtid_set);
  const auto is_from_hook = [&](const MariadbGtid& gtid) {
    return mysql::is_applied_by_client(gtid, *received, state.channels);
  };
  if (!received || received->empty() || !channel()->uses_mariadb_gtid() ||
      std::ranges::none_of(gtids_of(state.binlog_state), is_from_hook)) {
    co_return Result<void>();
  }
  auto same = operations::change_of_source(before_, channel()->source);
  same.threads = mysql::ThreadsAfterChange::none;
  const auto done = co_await change(std::move(same));
  co_return done;
}

ReplicaSession::Done ReplicaSession::persist_role() {
  return change(mysql::PersistRole());
}

boost::asio::awaitable<BinlogCoordinates> ReplicaSession::log_position() {
  const auto position = co_await server_.ask(&mysql::ServerControl::read_log_position);
  co_return position ? *position : BinlogCoordinates();
}

boost::asio::awaitable<void> ReplicaSession::check_locks() {
  const auto question = mysql::full_server_statement().text;
  server_.read_ahead({.query = question});
  const auto is_blocked = co_await server_.ask(&mysql::ServerControl::is_commit_blocked);
  if (is_blocked && *is_blocked) {
    contender_.blocked_by = "a global lock, such as that of a backup, blocks its commits";
    co_return;
  }
  const auto is_full = co_await server_.ask(&mysql::ServerControl::select, question, question);
  is_full_ = is_full && !is_full->empty();
  if (is_full_) {
    contender_.second_choice = "it has reached max_connections, so clients and replicas could not connect";
  }
}

ReplicaSession::Done ReplicaSession::set_semi_sync(mysql::SemiSyncSource source) {
  return change(source);
}

ReplicaSession::Done ReplicaSession::suspend_semi_sync() {
  const auto& role = contender_.state.semi_sync;
  // The clients of a writable co-master would get asynchronous commits, and its own replicas keep its applier going.
  const bool is_serving =
      !contender_.state.read_only && contender_.semi_sync_replicas >= std::max(1U, role.master_wait_for_replica_count);
  if (touched_.semi_sync || !role.master_enabled || !role.master_status || is_serving) {
    co_return Result<void>();
  }
  const mysql::SemiSyncSource off{.enabled = false, .wait_for_replica_count = 0};
  const auto done = co_await set_semi_sync(off);
  touched_.semi_sync = touched_.semi_sync && (done || is_outcome_unknown(done.error()));
  co_return done;
}

ReplicaSession::Done ReplicaSession::restore_semi_sync() {
  const auto as_before = operations::semi_sync_of(before_);
  auto done = Result<void>();
  if (touched_.semi_sync) {
    done = co_await set_semi_sync(as_before);
  }
  touched_.semi_sync = !done;
  co_return done;
}

// The server goes on with the statements when the session ends first.
ReplicaSession::Done ReplicaSession::forget_source() {
  constexpr std::chrono::milliseconds lingering_limit{200};
  return change(mysql::ForgetSource{before_.channel}, applier_lingers_ ? lingering_limit : options_.statement_timeout);
}

ReplicaSession::Done ReplicaSession::verify_following(const InstanceKey& source, operations::Rollback rollback) {
  const auto begun = std::chrono::steady_clock::now();
  auto done = Result<void>();
  if (will_receive()) {
    done = co_await operations::verify_receiving(context_.engine, server_, before_.channel, rollback);
  }
  take_outcome(done, begun);
  const auto* now = channel();
  const auto fault = [&](const std::string& what) {
    return make_error(Errc::query_failed, key().to_string() + ": " + what);
  };
  if (!is_usable() || !names_source(source)) {
    co_return fault(is_usable() ? "does not name " + source.to_string() + " as its source" : contender_.trouble);
  }
  if (!done) {
    co_return done;
  }
  if (before_.sql_thread == ThreadState::running && now->sql_thread != ThreadState::running) {
    co_return fault("its SQL thread has stopped: " + now->last_sql_error);
  }
  is_following_ = will_receive();
  co_return Result<void>();
}

boost::asio::awaitable<Result<BinlogCoordinates>> ReplicaSession::match(InstanceKey source) {
  const auto& state = contender_.state;
  LogEnd end{channel()->relay_coordinates, before_.channel, state.server_id};
  if (state.log_bin && state.log_replica_updates) {
    end.coordinates = co_await log_position();
  }
  const auto turn = co_await server_.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  const auto marker = co_await find_last_marker(**turn, std::move(end), options_.pseudo_gtid);
  if (!marker) {
    co_return marker.error();
  }
  auto options = options_.connect_options(source);
  const auto deadline = statement_deadline();
  const auto target = co_await mysql::ServerControl::connect(executor_, std::move(options), deadline);
  if (!target) {
    co_return target.error();
  }
  const auto matched = co_await match_marker(**target, *marker, options_.pseudo_gtid);
  co_return matched;
}

ReplicaSession::Done ReplicaSession::follow(InstanceKey source, std::optional<BinlogCoordinates> coordinates) {
  if (!is_usable()) {
    co_return make_error(Errc::connection_failed, contender_.trouble);
  }
  // Without it the change may have to wait, which is no reason not to try.
  [[maybe_unused]] const auto suspended = co_await suspend_semi_sync();
  if (partial_end_ && is_applying()) {
    // Otherwise the change below waits for the applier, and fails.
    const auto rolled_back = co_await roll_back_partial_transaction(InstanceKey());
    has_rolled_back_ = rolled_back.has_value();
  }
  partial_end_.reset();
  using operations::Rollback;
  const auto rollback = operations::applies_partial_transaction(contender_.state) ? Rollback::expected : Rollback::none;
  auto next = operations::change_of_source(before_, name_for(source));
  if (coordinates) {
    next.positioning = mysql::Positioning::coordinates;
    next.coordinates = *coordinates;
  }
  // The program that began this recovery has moved it. Its relay log may hold the successor's acknowledged commits.
  const bool is_moved =
      names_source(source) && (coordinates || (is_resumed_ && (will_receive() || is_started(channel()->io_thread))));
  const auto threads = coordinates || before_.sql_thread == ThreadState::running ? mysql::ReplicationThreads::both
                                                                                 : mysql::ReplicationThreads::receiver;
  auto step = is_moved ? mysql::Change(mysql::StartThreads{before_.channel, threads}) : mysql::Change(std::move(next));
  auto done = Result<void>();
  // MySQL would keep the applier running, with a condition that may name the old source's binary log.
  if (channel() != nullptr && channel()->has_until_condition) {
    auto stopping = change(mysql::StopThreads{before_.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(stopping);
  }
  if (done) {
    done = co_await change(std::move(step));
  }
  // A new session would end this one, in which the server may still get from STOP to START.
  if (!done && done.error().code == Errc::timeout) {
    co_return touched_.semi_sync
        ? make_error(Errc::timeout, done.error().context + "; it is no semi-sync source any more")
        : done;
  }
  // MySQL changes the source while the applier runs, which was stopped before the recovery.
  if (done && touched_.applier && before_.sql_thread != ThreadState::running &&
      !contender_.state.version.is_mariadb()) {
    auto stopping = change(mysql::StopThreads{before_.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(stopping);
  }
  // Whether or not it gets its role as a source back, it follows.
  const auto restored = co_await restore_semi_sync();
  semi_sync_trouble_ = restored ? "" : restored.error().message();
  if (done) {
    done = co_await verify_following(source, rollback);
  }
  co_return done;
}

ReplicaSession::Done ReplicaSession::detach() {
  const auto* now = channel();
  if (!is_usable() || now == nullptr || now->source.is_detached()) {
    co_return Result<void>();
  }
  auto nowhere = operations::change_of_source(before_, {"//" + now->source.hostname, now->source.port});
  nowhere.threads = mysql::ThreadsAfterChange::none;
  const auto received = contender_.state.received;
  const bool is_drained = contender_.state.executed.contains(received);
  if (!frozen_ || (!is_applying() && !is_drained)) {
    co_return make_error(Errc::canceled, key().to_string() + ": what it has received is not being applied");
  }
  auto done = co_await server_.ask(&mysql::ServerControl::wait_until_applied, received);
  if (done) {
    done = co_await change(std::move(nowhere));
  }
  co_return done;
}

}  // namespace topology::recovery
