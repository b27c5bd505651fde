// What a replica must have applied before it is promoted or moved. The waits look up at least once a second: the
// applier may have stopped on an error, or the result may not be wanted any more.
#include <algorithm>
#include <chrono>
#include <utility>

#include "core/pause.hpp"
#include "engine/log_scan.hpp"
#include "operations/failover/replica_session.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

constexpr std::chrono::milliseconds first_look{125};
constexpr std::chrono::milliseconds longest_pause{1000};
constexpr std::chrono::seconds stall_limit{3};

bool uses_gtids(const ReplicationChannel& channel) noexcept {
  return channel.auto_position || channel.uses_mariadb_gtid() ||
         (channel.mariadb_using_gtid.empty() && !channel.retrieved_gtid_set.empty());
}

bool has_applied_all(const ReplicationChannel& channel) {
  return channel.exec_coordinates == channel.read_coordinates;
}

}  // namespace

// No server tells when a channel changes.
asio::awaitable<bool> ReplicaSession::await_channel(const Condition& condition, std::chrono::milliseconds limit) {
  constexpr std::chrono::milliseconds longest_interval{50};
  const auto deadline = steady_clock::now() + limit;
  for (std::chrono::milliseconds pause{2};; pause = std::min(2 * pause, longest_interval)) {
    const bool is_last = steady_clock::now() >= deadline;
    co_await refresh();
    const auto* now = is_usable() ? channel() : nullptr;
    if (now == nullptr || condition(*now) || is_last) {
      co_return now != nullptr&& condition(*now);
    }
    co_await pause_for(pause);
  }
}

asio::awaitable<void> ReplicaSession::find_partial_transaction() {
  if (!is_usable() || channel() == nullptr || uses_gtids(*channel())) {
    co_return;
  }
  const auto now = *channel();
  const auto turn = co_await server_.take_turn();
  if (!turn) {
    co_return;
  }
  const bool is_partial =
      co_await has_only_partial_transaction(**turn, now, contender_.state.server_id, options_.pseudo_gtid);
  if (is_partial) {
    partial_end_ = now.read_coordinates;
    take_state();
  }
}

// Without transactions: by the position in the lost master's binary log.
ReplicaSession::Done ReplicaSession::wait(std::optional<TransactionSet> transactions, OnStall on_stall) {
  const auto fault = [this](Errc code, const std::string& what) {
    return make_error(code, key().to_string() + ": " + what);
  };
  apply_deadline_ = apply_deadline_.value_or(steady_clock::now() + options_.apply_timeout);
  auto progressed_at = steady_clock::now();
  auto position = channel() == nullptr ? BinlogCoordinates() : channel()->exec_coordinates;
  auto done = Result<void>();
  for (auto pause = first_look; done; pause = std::min(2 * pause, longest_pause)) {
    if (transactions) {
      const auto turn = co_await server_.take_turn();
      if (!turn) {
        done = turn.error();
        break;
      }
      const auto next_look =
          std::max(std::min(*apply_deadline_, steady_clock::now() + pause), steady_clock::now() + first_look);
      const auto& wanted = *transactions;
      done = co_await (*turn)->wait_until_applied(wanted, next_look);
    } else {
      const Condition is_applied = has_applied_all;
      bool applied = co_await await_channel(is_applied, pause);
      if (!applied) {
        co_await find_partial_transaction();
        applied = channel() != nullptr && has_applied_all(*channel());
      }
      done = applied ? Result<void>() : fault(Errc::timeout, "has not applied all that it received");
    }
    if (done || done.error().code != Errc::timeout || !server_.is_connected() ||
        steady_clock::now() >= *apply_deadline_) {
      break;
    }
    if (!is_waiting_) {
      done = fault(Errc::canceled, "not waited for any longer");
      break;
    }
    co_await refresh();
    const auto* now = channel();
    if (now != nullptr && now->sql_thread != ThreadState::running) {
      done = fault(Errc::query_failed, "the SQL thread has stopped: " + now->last_sql_error);
      break;
    }
    if (now != nullptr && std::exchange(position, now->exec_coordinates) != now->exec_coordinates) {
      progressed_at = steady_clock::now();
    } else if (on_stall == OnStall::give_way && steady_clock::now() - progressed_at >= stall_limit) {
      stalled_at_ = position;
      contender_.blocked_by = "its SQL thread makes no progress";
      co_return done;
    }
    done = Result<void>();
  }
  end_stall();
  co_return done;
}

ReplicaSession::Done ReplicaSession::wait_until_applied(TransactionSet transactions, OnStall on_stall) {
  return wait(std::move(transactions), on_stall);
}

ReplicaSession::Done ReplicaSession::apply_received(OnStall on_stall) {
  const auto* now = channel();
  if (now == nullptr) {
    co_return Result<void>();
  }
  const bool applies = now->sql_thread == ThreadState::running;
  const bool receives = is_started(now->io_thread);
  const bool by_gtids = uses_gtids(*now);
  // A writable co-master with nothing to apply keeps its clients' commits waiting until its replicas follow.
  const auto& state = contender_.state;
  auto done = Result<void>();
  if (state.read_only || receives || !(by_gtids ? state.executed.contains(state.received) : has_applied_all(*now))) {
    done = co_await suspend_semi_sync();
  }
  if (done && !applies) {
    auto starting = change(mysql::StartThreads{before_.channel, mysql::ReplicationThreads::applier});
    done = co_await std::move(starting);
  }
  if (done && receives) {
    done = co_await stop_receiver(stop_timeout());
  }
  if (!done) {
    end_stall();
    co_return done;
  }
  auto received = by_gtids ? std::optional(contender_.state.received) : std::nullopt;
  done = co_await wait(std::move(received), on_stall);
  co_return done;
}

ReplicaSession::Done ReplicaSession::catch_up(InstanceKey source, TransactionSet transactions) {
  if (!touched_.source) {
    apply_deadline_.reset();
  }
  auto next = operations::change_of_source(before_, std::move(source));
  next.threads = mysql::ThreadsAfterChange::both;
  auto done = co_await suspend_semi_sync();
  if (done) {
    done = co_await change(std::move(next));
  }
  if (done) {
    done = co_await wait_until_applied(std::move(transactions), OnStall::give_way);
  } else {
    end_stall();
  }
  co_return done;
}

}  // namespace topology::recovery
