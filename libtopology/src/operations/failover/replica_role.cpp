// Makes a replica the master, or the replica of another server.
#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <utility>

#include "control/control_statements.hpp"
#include "control/slave_position.hpp"
#include "core/gtid_list.hpp"
#include "net/try.hpp"
#include "operations/failover/replica_session.hpp"

namespace topology::recovery {

ReplicaRole::Done ReplicaRole::make_writable() {
  replica_.set_being_promoted(true);
  auto opening = replica_.change(mysql::SetWriteAccess{mysql::WriteAccess::writable});
  const auto done = co_await std::move(opening);
  if (done) {
    replica_.take_state();
  } else if (!server_.is_read() || is_outcome_unknown(done.error())) {
    co_await replica_.refresh();
  }
  co_return done;
}

ReplicaRole::Done ReplicaRole::make_read_only() {
  auto fencing = replica_.change(mysql::SetWriteAccess{mysql::WriteAccess::super_read_only});
  CO_TRY(co_await std::move(fencing));
  replica_.set_being_promoted(false);
  replica_.take_state();
  co_return Result<void>();
}

// Any change of the source updates the position: see mysql::with_slave_position().
ReplicaRole::Done ReplicaRole::update_slave_position() {
  const auto& state = replica_.candidate().state;
  const auto received =
      MariadbGtidPosition::parse(replica_.channel() == nullptr ? "" : replica_.channel()->retrieved_gtid_set);
  const auto is_from_hook = [&](const MariadbGtid& gtid) {
    return mysql::is_applied_by_client(gtid, *received, state.channels);
  };
  if (!received || received->empty() || !replica_.channel()->uses_mariadb_gtid() ||
      std::ranges::none_of(gtids_of(state.binlog_state), is_from_hook)) {
    co_return Result<void>();
  }
  auto same = operations::change_of_source(server_.prior, replica_.channel()->source);
  same.threads = mysql::ThreadsAfterChange::none;
  co_return co_await replica_.change(std::move(same));
}

boost::asio::awaitable<BinlogCoordinates> ReplicaRole::log_position() {
  const auto position = co_await server_.ask(&mysql::ServerControl::read_log_position);
  co_return position ? *position : BinlogCoordinates();
}

boost::asio::awaitable<void> ReplicaRole::check_locks() {
  are_locks_checked_ = true;
  const auto question = mysql::full_server_statement().text;
  server_.read_ahead({.query = question});
  const auto is_blocked = co_await server_.ask(&mysql::ServerControl::is_commit_blocked);
  if (is_blocked && *is_blocked) {
    replica_.set_blocked_by("a global lock, such as that of a backup, blocks its commits");
    co_return;
  }
  const auto is_full = co_await server_.ask(&mysql::ServerControl::select, question, question);
  is_full_ = is_full && !is_full->empty();
  if (is_full_) {
    replica_.set_second_choice("it has reached max_connections, so clients and replicas could not connect");
  }
}

// The server goes on with the statements when the session ends first.
ReplicaRole::Done ReplicaRole::forget_source() {
  constexpr std::chrono::milliseconds lingering_limit{200};
  return replica_.change(mysql::ForgetSource{server_.prior.channel},
                         threads_.applier_lingers() ? lingering_limit : replica_.options().statement_timeout);
}

ReplicaRole::Done ReplicaRole::verify_following(const InstanceKey& source, operations::Rollback rollback) {
  const auto begun = std::chrono::steady_clock::now();
  auto done = Result<void>();
  if (replica_.will_receive()) {
    done = co_await operations::verify_receiving(replica_.context().engine, server_, server_.prior.channel, rollback);
  }
  replica_.take_outcome(done, begun);
  const auto* now = replica_.channel();
  const auto fault = [&](const std::string& what) {
    return make_error(Errc::query_failed, replica_.key().to_string() + ": " + what);
  };
  if (!replica_.is_usable() || !replica_.names_source(source)) {
    co_return fault(replica_.is_usable() ? "does not name " + source.to_string() + " as its source"
                                         : replica_.candidate().trouble);
  }
  if (!done) {
    co_return done;
  }
  if (server_.prior.sql_thread == ThreadState::running && now->sql_thread != ThreadState::running) {
    co_return fault("its SQL thread has stopped: " + now->last_sql_error);
  }
  is_following_ = replica_.will_receive();
  co_return Result<void>();
}

boost::asio::awaitable<Result<BinlogCoordinates>> ReplicaRole::match(InstanceKey source) {
  const auto& state = replica_.candidate().state;
  LogEnd end{replica_.channel()->relay_coordinates, server_.prior.channel, state.server_id};
  if (state.log_bin && state.log_replica_updates) {
    end.coordinates = co_await log_position();
  }
  const auto turn = co_await server_.take_turn();
  if (!turn) {
    co_return turn.error();
  }
  CO_TRY_ASSIGN(const auto marker, co_await find_last_marker(**turn, std::move(end), replica_.options().pseudo_gtid));
  auto options = replica_.options().connect_options(source);
  const auto deadline = std::chrono::steady_clock::now() + replica_.options().statement_timeout;
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto target = co_await mysql::ServerControl::connect(executor, std::move(options), deadline);
  if (!target) {
    co_return target.error();
  }
  co_return co_await match_marker(**target, marker, replica_.options().pseudo_gtid);
}

ReplicaRole::Done ReplicaRole::follow(InstanceKey source, std::optional<BinlogCoordinates> coordinates) {
  if (!replica_.is_usable()) {
    co_return make_error(Errc::connection_failed, replica_.candidate().trouble);
  }
  // Without it the change may have to wait, which is no reason not to try.
  [[maybe_unused]] const auto suspended = co_await threads_.suspend_semi_sync();
  if (replica_.ends_in_partial_transaction() && replica_.is_applying()) {
    // Otherwise the change below waits for the applier, and fails.
    const auto rolled_back = co_await threads_.roll_back_partial_transaction(InstanceKey());
    has_rolled_back_ = rolled_back.has_value();
  }
  replica_.forget_partial_transaction();
  using operations::Rollback;
  const auto rollback =
      operations::applies_partial_transaction(replica_.candidate().state) ? Rollback::expected : Rollback::none;
  auto next = operations::change_of_source(server_.prior, replica_.name_for(source));
  if (coordinates) {
    next.positioning = mysql::Positioning::coordinates;
    next.coordinates = *coordinates;
  }
  // An earlier leader has moved it. Its relay log may hold the successor's acknowledged commits.
  const bool is_moved = replica_.names_source(source) &&
                        (coordinates || (replica_.is_resumed() &&
                                         (replica_.will_receive() || is_started(replica_.channel()->io_thread))));
  const auto threads = coordinates || server_.prior.sql_thread == ThreadState::running
                           ? mysql::ReplicationThreads::both
                           : mysql::ReplicationThreads::receiver;
  auto step =
      is_moved ? mysql::Change(mysql::StartThreads{server_.prior.channel, threads}) : mysql::Change(std::move(next));
  auto done = Result<void>();
  // MySQL would keep the applier running, with a condition that may name the old source's binary log.
  if (replica_.channel() != nullptr && replica_.channel()->has_until_condition) {
    auto stopping = replica_.change(mysql::StopThreads{server_.prior.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(stopping);
  }
  if (done) {
    done = co_await replica_.change(std::move(step));
  }
  // A new session would end this one, in which the server may still get from STOP to START.
  if (!done && done.error().code == Errc::timeout) {
    co_return server_.touched.semi_sync
        ? make_error(Errc::timeout, done.error().context + "; it is no semi-sync source any more")
        : done;
  }
  // MySQL changes the source while the applier runs, which was stopped before the recovery.
  if (done && server_.touched.applier && server_.prior.sql_thread != ThreadState::running &&
      !replica_.candidate().state.version.is_mariadb()) {
    auto stopping = replica_.change(mysql::StopThreads{server_.prior.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(stopping);
  }
  // Whether or not it gets its role as a source back, it follows.
  const auto restored = co_await threads_.restore_semi_sync();
  semi_sync_error_ = restored ? "" : restored.error().message();
  CO_TRY(done);
  co_return co_await verify_following(source, rollback);
}

ReplicaRole::Done ReplicaRole::detach() {
  const auto* now = replica_.channel();
  if (!replica_.is_usable() || now == nullptr || now->source.is_detached()) {
    co_return Result<void>();
  }
  auto nowhere = operations::change_of_source(server_.prior, {"//" + now->source.hostname, now->source.port});
  nowhere.threads = mysql::ThreadsAfterChange::none;
  const auto received = replica_.candidate().state.received;
  const bool is_drained = replica_.candidate().state.executed.contains(received);
  if (!(replica_.is_frozen() || replica_.has_failed_to_freeze()) || (!replica_.is_applying() && !is_drained)) {
    co_return make_error(Errc::canceled, replica_.key().to_string() + ": what it has received is not being applied");
  }
  CO_TRY(co_await server_.ask(&mysql::ServerControl::wait_until_applied, received));
  co_return co_await replica_.change(std::move(nowhere));
}

}  // namespace topology::recovery
