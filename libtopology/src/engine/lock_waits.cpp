// The statement and its watch run side by side.
#include "engine/lock_waits.hpp"

#include "core/pause.hpp"
#include "engine/run_all.hpp"

namespace topology::operations {

namespace {

using Sessions = boost::asio::awaitable<Result<std::vector<std::uint64_t>>>;

constexpr std::chrono::milliseconds list_renewal{105};  // see ServerControl::read_row_lock_waits()

struct WatchedChange {
  mysql::Change change;
  mysql::ReadAhead questions;
  Clock::time_point deadline;
  boost::asio::steady_timer ended;
  std::optional<Result<void>> outcome{};
};

boost::asio::awaitable<void> send_watched(mysql::ServerControl& control, WatchedChange& watched) {
  const auto done = co_await control.apply_and_read(watched.change, watched.questions, watched.deadline);
  watched.outcome = done;
  watched.ended.cancel();
}

boost::asio::awaitable<void> kill_queries(mysql::ServerControl& control, Sessions asking, WatchedChange& watched) {
  const auto sessions = co_await std::move(asking);
  for (std::size_t at = 0; sessions && at < sessions->size() && !watched.outcome; ++at) {
    const mysql::KillQuery kill{(*sessions)[at]};
    [[maybe_unused]] const auto killed = co_await control.apply(kill, watched.deadline);
  }
}

// Until the lock is taken, its session is idle.
mysql::ServerControl* idle_lock_session(const Server& server, const mysql::Change& change) {
  auto* const session = server.lock_session();
  return session != nullptr && session->is_alive() && std::holds_alternative<mysql::SetWriteAccess>(change) ? session
                                                                                                            : nullptr;
}

// On MySQL the lock also waits for reads. If it gave up, their tables would stay blocked until they end (seen
// on 8.4.2).
boost::asio::awaitable<void> end_lock_waits(Server& server, WatchedChange& watched) {
  using namespace std::chrono_literals;
  const bool waits_for_reads =
      !server.state.version.is_mariadb() && std::holds_alternative<mysql::LockCommits>(watched.change);
  for (int round = 0; !watched.outcome; ++round) {
    watched.ended.expires_after(round == 0 ? 5ms + 2 * server.round_trip() : Clock::duration(list_renewal));
    co_await wait_on(watched.ended);
    if (watched.outcome) {
      break;
    }
    auto* spare = server.lacks_spare_session() ? idle_lock_session(server, watched.change) : nullptr;
    if (spare == nullptr) {
      spare = co_await server.spare_session();
    }
    if (spare == nullptr) {
      break;
    }
    auto question = waits_for_reads && round > 1 ? spare->read_running_selects(watched.deadline)
                                                 : spare->read_row_lock_waits(watched.deadline);
    co_await kill_queries(*spare, std::move(question), watched);
  }
}

}  // namespace

Done apply_despite_lock_waits(Server& server, mysql::ServerControl& control, mysql::Change change,
                              mysql::ReadAhead questions, Clock::time_point deadline) {
  const auto executor = co_await boost::asio::this_coro::executor;
  WatchedChange watched{std::move(change), std::move(questions), deadline, boost::asio::steady_timer(executor)};
  // A full server has no second session to watch with. Few new waits begin between this and the statement.
  if (server.lacks_spare_session() && std::holds_alternative<mysql::SetWriteAccess>(watched.change) &&
      idle_lock_session(server, watched.change) == nullptr) {
    co_await pause_for(list_renewal);
    auto question = control.read_row_lock_waits(deadline);
    co_await kill_queries(control, std::move(question), watched);
  }
  std::vector<boost::asio::awaitable<void>> tasks;
  tasks.push_back(send_watched(control, watched));
  tasks.push_back(end_lock_waits(server, watched));
  co_await recovery::run_all(std::move(tasks));
  co_return *watched.outcome;
}

}  // namespace topology::operations
