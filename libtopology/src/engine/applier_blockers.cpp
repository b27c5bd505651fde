// Parallel appliers wait for each other all the time, so their threads count only while the position stands still.
#include "engine/applier_blockers.hpp"

#include <algorithm>

#include "control/applier_threads.hpp"
#include "core/pause.hpp"
#include "engine/applier_rollback.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

ApplierBlocker blocker_of(const mysql::ApplierThread& thread, const ServerState& replica) {
  if (thread.waits_for_lock) {
    return ApplierBlocker::lock_wait;
  }
  // An applier stops between two row events.
  if (!thread.is_long || thread.applies_rows || thread.statement == mysql::ApplierThread::Statement::none) {
    return ApplierBlocker::none;
  }
  return can_repeat_event_group(replica) && can_roll_back(thread) ? ApplierBlocker::long_transaction
                                                                  : ApplierBlocker::long_statement;
}

// An account that may not ask would otherwise be unable to move any replica.
ApplierBlocker blocker_after(const Error& error) {
  return is_transient(error) ? ApplierBlocker::unknown : ApplierBlocker::none;
}

boost::asio::awaitable<ApplierBlocker> find_blocker(Server& replica, bool stands_still) {
  const auto are_commits_blocked = co_await replica.ask(&mysql::ServerControl::is_commit_blocked);
  if (!are_commits_blocked || *are_commits_blocked) {
    co_return are_commits_blocked ? ApplierBlocker::global_lock : blocker_after(are_commits_blocked.error());
  }
  const auto turn = co_await replica.take_turn();
  if (!turn) {
    co_return blocker_after(turn.error());
  }
  const auto deadline = Clock::now() + 5s;
  const bool has_backup = co_await mysql::is_locked_for_backup(**turn, deadline);
  auto found = has_backup ? ApplierBlocker::backup_lock : ApplierBlocker::none;
  if (stands_still) {
    const auto threads = co_await mysql::read_applier_threads(**turn, deadline);
    for (std::size_t at = 0; threads && at < threads->size(); ++at) {
      found = std::max(found, blocker_of((*threads)[at], replica.state));
    }
  }
  co_return (*turn)->is_alive() ? found : ApplierBlocker::unknown;  // a timeout ends the session
}

}  // namespace

boost::asio::awaitable<void> read_blocker(Server& replica, ApplierBlocker tolerated) {
  const auto is_behind = [](const ReplicationChannel& each) {
    return is_started(each.sql_thread) && each.exec_coordinates != each.read_coordinates;
  };
  const auto before = replica.state.channels;
  for (const auto deadline = Clock::now() + 1500ms;;) {
    const bool stands_still =
        std::ranges::any_of(replica.state.channels, is_behind) &&
        std::ranges::equal(before, replica.state.channels, {}, &ReplicationChannel::exec_coordinates,
                           &ReplicationChannel::exec_coordinates);
    const auto found = co_await find_blocker(replica, stands_still);
    replica.blocker = found;
    if (found <= tolerated || Clock::now() >= deadline) {
      co_return;
    }
    co_await pause_for(150ms);
    if (!co_await replica.read()) {
      co_return;
    }
  }
}

// MySQL stops a receiver, and with auto-positioning changes its source, whatever holds up the applier (tried on 8.4.2).
bool may_block(const Server& replica, const ReplicationChannel& channel, Stop stop) {
  const bool stops_applier = stop == Stop::applier || (stop == Stop::change_of_source && !channel.auto_position);
  return (is_started(channel.io_thread) || is_started(channel.sql_thread)) &&
         (stops_applier || replica.state.version.is_mariadb());
}

bool is_blocked(const Server& replica, const ReplicationChannel& channel, Stop stop) {
  const auto least = stop == Stop::receiver  ? ApplierBlocker::lock_wait
                     : stop == Stop::applier ? ApplierBlocker::long_transaction
                                             : ApplierBlocker::long_statement;
  return may_block(replica, channel, stop) && replica.blocker >= least;
}

std::string_view describe_blocker(const Server& replica) {
  return is_lock_wait(replica.blocker)                    ? "it waits for a lock, such as that of a backup"
         : replica.blocker == ApplierBlocker::unknown     ? "it does not answer queries about its locks"
         : replica.blocker == ApplierBlocker::backup_lock ? "a backup holds the instance lock"
                                                          : "it applies a long statement";
}

}  // namespace topology::operations
