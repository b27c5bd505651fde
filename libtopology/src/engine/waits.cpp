// The waits are the servers' own where they have one.
#include "engine/waits.hpp"

#include "core/pause.hpp"
#include "engine/log_scan.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

// "" while it may still get there.
std::string why_stuck(const ServerState& state, const Target& target) {
  const bool by_gtid = target.coordinates.empty();
  std::string reason = "it does not replicate";
  for (const auto& channel : state.channels) {
    const bool is_received =
        by_gtid ? state.received.contains(target.transactions) : channel.read_coordinates >= target.coordinates;
    if (!by_gtid && channel.name != target.channel) {
      continue;
    }
    if (!is_started(channel.sql_thread)) {
      reason = "its SQL thread is stopped" + (channel.last_sql_error.empty() ? "" : ": " + channel.last_sql_error);
    } else if (!is_received && (!is_started(channel.io_thread) || channel.last_io_errno != 0)) {
      reason = "it does not receive from " + channel.source.to_string();
    } else {
      return {};
    }
  }
  return reason;
}

boost::asio::awaitable<bool> ends_in_partial_transaction(Operation& operation, Server& replica, std::string channel) {
  const auto turn = co_await replica.take_turn();
  const auto* now = replica.state.channel(channel);
  if (!turn || now == nullptr) {
    co_return false;
  }
  const bool is_partial = co_await recovery::has_only_partial_transaction(**turn, *now, replica.state.server_id,
                                                                          operation.options.pseudo_gtid);
  co_return is_partial;
}

}  // namespace

boost::asio::awaitable<Result<bool>> await_state(Operation& operation, Server& server,
                                                 std::function<bool(const ServerState&)> condition,
                                                 Clock::time_point deadline) {
  for (Clock::duration pause = 1ms; !condition(server.state); pause = std::min<Clock::duration>(pause * 3 / 2, 50ms)) {
    if (Clock::now() >= deadline) {
      co_return false;
    }
    co_await pause_for(pause);
    auto done = co_await server.read();
    done = done ? operation.check_canceled() : done;
    if (!done) {
      co_return done.error();
    }
  }
  co_return true;
}

Done wait_until_applied(Operation& operation, Server& server, Target target, Clock::time_point deadline) {
  const auto begun = Clock::now();
  const bool by_gtid = target.coordinates.empty();
  for (bool is_shown = false;;) {
    auto done = operation.check_canceled();
    if (done) {
      // In short waits, so that a cancellation or a stopped applier is noticed.
      const auto turn = co_await server.take_turn();
      const auto limit = Clock::now() + 550ms;
      if (!turn) {
        co_return turn.error();
      }
      if (by_gtid) {
        done = co_await (*turn)->wait_until_applied(target.transactions, limit);
      } else {
        done = co_await (*turn)->wait_for_position(target.channel, target.coordinates, limit);
      }
    }
    if (done || done.error().code != Errc::timeout) {
      co_return done;
    }
    done = co_await server.read();
    const auto* channel = server.state.channel(target.channel);
    if (!done || (!by_gtid && channel != nullptr && channel->exec_coordinates >= target.coordinates)) {
      co_return done;
    }
    const auto what =
        by_gtid ? target.transactions.subtracted(server.state.executed).to_string() : target.coordinates.to_string();
    const auto reason = why_stuck(server.state, target);
    if (!what.empty() && (!reason.empty() || Clock::now() >= deadline)) {
      co_return refusal("{} has not applied {}: {}", server.key(), what,
                        reason.empty() ? format("waited {} ms", (Clock::now() - begun) / 1ms) : reason);
    }
    if (!std::exchange(is_shown, true)) {
      operation.step(recovery::Step::apply, begun, server.key(), "waiting until it has applied " + what);
    }
  }
}

// A receiver stops after any event, also in the middle of a transaction, and then the applier never reaches its
// coordinates. One that was running fetches the rest.
Done drain_relay_log(Operation& operation, Server& replica, std::string channel) {
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  const auto* now = replica.state.channel(channel);
  const bool was_receiving = now != nullptr && now->io_thread == ThreadState::running;
  for (;;) {
    Changes stop{mysql::StopThreads{channel, mysql::ReplicationThreads::receiver}};
    auto done = co_await operation.apply(replica, std::move(stop));
    now = replica.state.channel(channel);
    if (!done || now == nullptr) {
      co_return done;
    }
    const bool by_gtid = now->uses_gtid();
    const Target received(channel, now->read_coordinates);
    if (by_gtid) {
      Target whole(replica.state.received);
      done = co_await wait_until_applied(operation, replica, std::move(whole), deadline);
    }
    if (!done || (by_gtid && (!was_receiving || received.coordinates.empty()))) {
      co_return done;
    }
    const auto limit = std::min(deadline, Clock::now() + 500ms);
    done = co_await wait_until_applied(operation, replica, received, limit);
    if (done || Clock::now() < limit || Clock::now() >= deadline) {
      co_return done;
    }
    const bool is_partial = co_await ends_in_partial_transaction(operation, replica, channel);
    if (is_partial ? !was_receiving : by_gtid) {
      co_return Result<void>();
    }
    if (is_partial) {
      Changes start{mysql::StartThreads{channel, mysql::ReplicationThreads::receiver}};
      done = co_await operation.apply(replica, std::move(start));
      if (done) {
        done = co_await wait_until_applied(operation, replica, received, deadline);
      }
      if (!done) {
        co_return done;
      }
    }
  }
}

// A source names its binary log only after it has accepted a GTID position. Coordinates are shown before that, so they
// are judged a moment later.
Done verify_receiving(Operation& operation, Server& replica, std::string channel) {
  const auto has_failed = [](const ReplicationChannel& now) {
    return now.last_io_errno != 0 || now.last_sql_errno != 0;
  };
  std::function<bool(const ServerState&)> is_decided = [&](const ServerState& state) {
    const auto* now = state.channel(channel);
    return now == nullptr || !is_started(now->io_thread) || has_failed(*now) ||
           (now->io_thread == ThreadState::running && !now->read_coordinates.empty());
  };
  // The model connects a receiver only to a server that it has.
  if (const auto* now = replica.state.channel(channel); now != nullptr && replica.connect_options().model) {
    [[maybe_unused]] const auto read = co_await operation.source_of(*now).read();
  }
  const auto deadline = Clock::now() + operation.options.start_timeout;
  auto done = Result<void>();
  for (bool waits = true; waits && done;) {
    const auto decided = co_await await_state(operation, replica, is_decided, std::min(deadline, Clock::now() + 250ms));
    done = decided ? done : decided.error();
    const auto* now = replica.state.channel(channel);
    waits = decided && !*decided && Clock::now() < deadline;
    // A receiver does not notice that its source is frozen, and that may be a master's only semi-sync replica.
    if (done && now != nullptr && (waits || has_failed(*now)) && operation.source_of(*now).is_read()) {
      [[maybe_unused]] const auto read = co_await operation.source_of(*now).read();
    }
    now = replica.state.channel(channel);
    waits = waits && now != nullptr && !operation.source_of(*now).is_lost();
  }
  if (const auto* now = replica.state.channel(channel); done && now != nullptr && !now->uses_gtid()) {
    co_await pause_for(20ms);
    done = co_await replica.read();
  }
  const auto* now = replica.state.channel(channel);
  if (!done || now == nullptr) {
    co_return done ? refusal("{} has lost its replication settings", replica.key()) : done;
  }
  if (now->io_thread == ThreadState::running && !has_failed(*now)) {
    co_return done;
  }
  const auto& reason = now->last_io_errno != 0 ? now->last_io_error : now->last_sql_error;
  co_return make_error(Errc::query_failed, format("{} was pointed at {} and does not replicate: {}", replica.key(),
                                                  now->source, reason.empty() ? "no connection yet" : reason));
}

}  // namespace topology::operations
