// Waits for what a replica must have applied before it is promoted or moved. A wait reads the state at least once a
// second, because the applier may have stopped on an error, or the wait may have been canceled.
#include <algorithm>
#include <chrono>
#include <utility>

#include "control/applier_threads.hpp"
#include "core/message_text.hpp"
#include "engine/configured_account.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/failover/replica_session.hpp"
#include "recovery/ranking.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::milliseconds first_interval{125};
constexpr std::chrono::milliseconds longest_interval{1000};

bool has_applied_all(const ReplicationChannel& channel) {
  return channel.exec_coordinates == channel.read_coordinates;
}

}  // namespace

// The position stands still during a large transaction, but its number of rows grows.
asio::awaitable<bool> ReplicaWaits::has_applied_more_rows() {
  const auto turn = co_await server_.take_turn();
  if (!turn || server_.connect_options().model) {
    co_return false;
  }
  const auto deadline = steady_clock::now() + replica_.options().statement_timeout;
  const auto threads = co_await mysql::read_applier_threads(**turn, deadline);
  std::uint64_t rows = 0;
  for (std::size_t at = 0; threads && at < threads->size(); ++at) {
    rows += (*threads)[at].waits_for_lock ? 0 : (*threads)[at].rows;
  }
  co_return std::exchange(apply_limit_->rows, rows) != rows&& rows > 0;
}

ReplicaWaits::Done ReplicaWaits::check_apply_limit(BinlogCoordinates position) {
  auto& limit = *apply_limit_;
  if (!limit.is_total) {
    bool has_progressed = std::exchange(limit.position, position) != position;
    if (!has_progressed && steady_clock::now() >= limit.deadline) {
      has_progressed = co_await has_applied_more_rows();
    }
    limit.deadline = has_progressed ? steady_clock::now() + replica_.options().apply_timeout : limit.deadline;
  }
  if (steady_clock::now() >= limit.deadline) {
    co_return make_error(
        Errc::timeout, format("{}: its relay log was not applied within {} ms{}", replica_.key(),
                              replica_.options().apply_timeout.count(), limit.is_total ? "" : " of its last progress"));
  }
  co_return !is_canceled_ ? Result<void>()
                          : make_error(Errc::canceled, format("{}: not waited for any longer", replica_.key()));
}

// Without transactions, this waits for the received position in the lost master's binary log.
ReplicaWaits::Done ReplicaWaits::wait(std::optional<TransactionSet> transactions, OnStall on_stall) {
  const auto current = [this] { return replica_.channel() == nullptr ? ReplicationChannel() : *replica_.channel(); };
  const auto begun = steady_clock::now();
  auto progressed_at = begun;
  auto position = current().exec_coordinates;
  apply_limit_ = apply_limit_.value_or(
      ApplyLimit{begun + replica_.options().apply_timeout, replica_.options().is_apply_timeout_total, position});
  const auto stall_timeout =
      tolerated_wait + (server_.touched.source
                            ? time_between(server_, replica_.context().engine.source_of(current()), Exchange::receiver)
                            : std::chrono::milliseconds(0));
  auto done = Result<void>();
  for (auto interval = first_interval; done; interval = std::min(2 * interval, longest_interval)) {
    auto target = transactions ? operations::Target(server_.prior.channel, *transactions)
                               : operations::Target(server_.prior.channel, until_.value_or(current().read_coordinates));
    const auto answer_due = steady_clock::now() + interval;
    const auto applied =
        co_await operations::poll_applied(replica_.context().engine, server_, std::move(target), interval);
    done = applied ? done : applied.error();
    replica_.take_outcome(done, answer_due);
    if (done && !transactions) {
      co_await replica_.refresh();
      co_await replica_.find_partial_transaction();
    }
    if (!done || (transactions || until_ ? *applied : has_applied_all(current()))) {
      break;
    }
    const bool has_progressed = std::exchange(position, current().exec_coordinates) != current().exec_coordinates;
    progressed_at = has_progressed ? steady_clock::now() : progressed_at;
    done = co_await check_apply_limit(position);
    if (done && on_stall == OnStall::give_way_if_slow && progressed_at - begun >= stall_timeout) {
      replica_.record_slow_applier();
      co_return make_error(Errc::timeout, format("{}: it is still applying its relay log", replica_.key()));
    }
    if (done && on_stall != OnStall::keep_waiting && steady_clock::now() - progressed_at >= stall_timeout) {
      replica_.record_stall(position);
      co_return make_error(Errc::timeout, format("{}: {}", replica_.key(), replica_.candidate().blocked_by));
    }
  }
  replica_.end_stall();
  // The engine words it as a refusal, but here a server has failed.
  co_return done || done.error().code != Errc::unsupported ? done
                                                           : make_error(Errc::query_failed, done.error().context);
}

ReplicaWaits::Done ReplicaWaits::until_applied(TransactionSet transactions, OnStall on_stall) {
  const auto done = co_await wait(std::move(transactions), on_stall);
  apply_limit_ = done ? std::nullopt : apply_limit_;
  co_return done;
}

ReplicaWaits::Done ReplicaWaits::until_position(BinlogCoordinates position) {
  CO_TRY(co_await threads_.suspend_semi_sync());
  CO_TRY(co_await replica_.change(mysql::StartThreads{server_.prior.channel}));
  until_ = std::move(position);
  auto done = co_await wait(std::nullopt, OnStall::keep_waiting);
  until_.reset();
  co_return done;
}

ReplicaWaits::Done ReplicaWaits::apply_received(OnStall on_stall) {
  const auto* now = replica_.channel();
  if (now == nullptr) {
    co_return Result<void>();
  }
  const bool applies = now->sql_thread == ThreadState::running;
  const bool receives = is_started(now->io_thread);
  const bool by_gtids = has_countable_gtids(*now);
  const bool keeps_log_only_while_running = now->uses_mariadb_gtid();
  // A writable co-master with nothing to apply keeps its clients' commits waiting until its replicas follow.
  const auto& state = replica_.candidate().state;
  auto done = Result<void>();
  if (state.read_only || receives || !(by_gtids ? state.executed.contains(state.received) : has_applied_all(*now))) {
    done = co_await threads_.suspend_semi_sync();
  }
  if (done && !applies) {
    auto starting = replica_.change(mysql::StartThreads{server_.prior.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(starting);
  }
  // The applier may stop on an error again. With the receiver stopped too, MariaDB would delete the relay log.
  if (done && !applies && receives && keeps_log_only_while_running) {
    auto waiting = wait(state.received, on_stall);
    done = co_await std::move(waiting);
    if (!done) {
      co_return done;
    }
  }
  if (done && receives) {
    done = co_await threads_.stop_receiver(threads_.stop_timeout());
  }
  if (!done) {
    replica_.end_stall();
    co_return done;
  }
  if (by_gtids && applies && state.executed.contains(state.received)) {
    replica_.end_stall();
    co_return Result<void>();
  }
  auto received = by_gtids ? std::optional(replica_.candidate().state.received) : std::nullopt;
  co_return co_await wait(std::move(received), on_stall);
}

ReplicaWaits::Done ReplicaWaits::catch_up(InstanceKey source, TransactionSet transactions) {
  if (!server_.touched.source) {
    apply_limit_.reset();
  }
  auto next = operations::change_of_source(server_.prior, replica_.name_for(source));
  next.threads = mysql::ThreadsAfterChange::both;
  auto done = co_await threads_.suspend_semi_sync();
  if (done) {
    done = co_await replica_.change(std::move(next));
  }
  if (!done) {
    replica_.end_stall();
    co_return done;
  }
  done = co_await until_applied(transactions, OnStall::give_way_if_slow);
  if (!done && replica_.is_usable()) {
    if (co_await operations::renew_password(replica_.context().engine, server_, server_.prior.channel)) {
      done = co_await until_applied(std::move(transactions), OnStall::give_way_if_slow);
    }
  }
  // A downtimed or drained server that has everything is better than waiting for the whole timeout.
  if (replica_.is_stalled() && replica_.channel() != nullptr && replica_.channel()->io_thread != ThreadState::running) {
    replica_.set_second_choice(format("it cannot connect to {}", source));
  }
  co_return done;
}

ReplicaWaits::Done ReplicaWaits::rescue(InstanceKey donor, TransactionSet transactions, mysql::Deadline deadline) {
  auto next = operations::change_of_source(server_.prior, std::move(donor));
  next.threads = mysql::ThreadsAfterChange::both;
  auto done = co_await threads_.suspend_semi_sync();
  if (done) {
    done = co_await replica_.change(std::move(next));
  }
  if (done) {
    apply_limit_ = ApplyLimit{deadline, true};
    done = co_await wait(std::move(transactions), OnStall::keep_waiting);
  }
  apply_limit_.reset();
  if (!done && replica_.is_usable() && steady_clock::now() >= deadline) {
    done = make_error(Errc::canceled, "the time limit has passed");
  } else if (!done && replica_.is_usable() && replica_.channel() != nullptr && replica_.channel()->last_io_errno != 0) {
    done = make_error(Errc::query_failed, replica_.channel()->last_io_error);
  }
  auto left = co_await threads_.stop_receiver(threads_.stop_timeout());
  // With both threads stopped, the change of the source deletes the rest of the relay log.
  if (left && !replica_.candidate().state.executed.contains(replica_.candidate().state.received)) {
    left = co_await threads_.stop();
  }
  if (left) {
    auto back = operations::change_of_source(server_.prior, server_.prior.source);
    back.threads = mysql::ThreadsAfterChange::applier;
    left = co_await replica_.change(std::move(back));
  }
  co_await replica_.refresh();
  co_return done ? left : done;
}

}  // namespace topology::recovery
