// The change and its watch run side by side, so an idle replica is asked nothing.
#include "engine/applier_rollback.hpp"

#include "control/applier_threads.hpp"
#include "core/pause.hpp"
#include "engine/operation.hpp"
#include "engine/run_all.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

struct PendingMove {
  Operation& operation;
  Clock::time_point deadline;
  boost::asio::steady_timer ended;
  std::optional<Result<void>> outcome{};
};

boost::asio::awaitable<void> await_move(Done change, PendingMove& move) {
  const auto done = co_await std::move(change);
  move.outcome = done;
  move.ended.cancel();
}

// The pending stop keeps a thread from going on to another event group between the reading and the KILL.
boost::asio::awaitable<void> roll_back_applier(mysql::ServerControl& control, const PendingMove& move) {
  if (!co_await mysql::is_stop_pending(control, move.deadline)) {
    co_return;
  }
  const auto threads = co_await mysql::read_applier_threads(control, move.deadline);
  const auto state = co_await control.read_state(move.deadline);
  if (!threads || !state || !can_repeat_event_group(*state) || !std::ranges::all_of(*threads, mysql::can_roll_back)) {
    co_return;
  }
  for (const auto& thread : *threads) {
    const auto leads = co_await move.operation.check_lease();
    if (!leads || move.outcome) {
      break;
    }
    const auto id = thread.id;
    [[maybe_unused]] const auto killed = co_await control.end_session(id, move.deadline);
  }
}

// InnoDB renews its list of transactions only when that was not read for 100 ms.
boost::asio::awaitable<void> watch_applier(Server& replica, PendingMove& move) {
  for (Clock::duration pause = 30ms + 3 * replica.round_trip(); !move.outcome; pause = 150ms) {
    move.ended.expires_after(pause);
    co_await wait_on(move.ended);
    if (move.outcome) {
      break;
    }
    auto* const spare = co_await replica.spare_session();
    if (spare == nullptr || move.outcome) {
      break;
    }
    spare->set_liveness_interval(replica.login_timeout);
    co_await roll_back_applier(*spare, move);
  }
}

}  // namespace

// DDL is logged before the position advances.
bool can_repeat_event_group(const ServerState& replica) {
  return replica.channels.size() == 1 && replica.channels.front().uses_mariadb_gtid() && replica.log_bin &&
         replica.log_replica_updates && replica.executed.contains(TransactionSet(replica.binlog_state.united({})));
}

bool may_wait_for_applier(const Server& replica, const mysql::Change& change) {
  const auto* const next = std::get_if<mysql::SourceChange>(&change);
  const auto* const channel = next == nullptr ? nullptr : replica.state.channel(next->channel);
  return channel != nullptr && channel->uses_mariadb_gtid() && is_started(channel->sql_thread) &&
         !replica.state.executed.contains(replica.state.received) && !replica.connect_options().model;
}

Done change_despite_applier(Operation& operation, Server& replica, Done change, Clock::time_point deadline) {
  const auto executor = co_await boost::asio::this_coro::executor;
  PendingMove move{operation, deadline, boost::asio::steady_timer(executor)};
  std::vector<boost::asio::awaitable<void>> tasks;
  tasks.push_back(await_move(std::move(change), move));
  tasks.push_back(watch_applier(replica, move));
  co_await recovery::run_all(std::move(tasks));
  co_return *move.outcome;
}

}  // namespace topology::operations
