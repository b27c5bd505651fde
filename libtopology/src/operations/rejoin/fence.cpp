// The statement that closes a server, and what helps it when commits hold it up.
#include "topology/recovery/fence.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "recovery/assessment.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

class Closing {
 public:
  Closing(asio::any_io_executor executor, mysql::ServerControl& control, mysql::ConnectOptions connect,
          FenceOptions options)
      : executor_(std::move(executor)),
        control_(control),
        connect_(std::move(connect)),
        options_(options),
        changed_(executor_) {}

  // Opens the second session ahead of time. False if the server has no connection to spare.
  asio::awaitable<bool> connect_helper() {
    const auto end = deadline();
    auto connected = co_await mysql::ServerControl::connect(executor_, connect_, end);
    if (connected) {
      helper_ = std::move(*connected);
    }
    co_return helper_ != nullptr;
  }

  [[nodiscard]] std::size_t ended_sessions() const noexcept { return ended_sessions_; }

  // Every task ends by itself: the statement at its deadline, and the help after it.
  asio::awaitable<Result<void>> run(bool is_semi_sync_source) {
    std::vector<asio::awaitable<void>> tasks;
    tasks.push_back(close());
    tasks.push_back(release_commits(is_semi_sync_source));
    co_await run_all(std::move(tasks));
    co_return *closed_;
  }

 private:
  [[nodiscard]] mysql::Deadline deadline() const { return steady_clock::now() + options_.statement_timeout; }

  asio::awaitable<void> close() {
    const auto end = deadline();
    const auto closed = co_await control_.make_read_only(end);
    closed_ = closed;
    changed_.cancel();
  }

  // Returns at the time, or when the statement has ended.
  asio::awaitable<void> wait_until(steady_clock::time_point time) {
    if (!closed_) {
      changed_.expires_at(time);
      co_await wait_on(changed_);
    }
  }

  // Ending a session also releases its commit from waiting for disk space (tried on MariaDB 10.11; MySQL 8.4 aborts).
  asio::awaitable<void> release_commits(bool is_semi_sync_source) {
    const auto patience_ends = steady_clock::now() + options_.commit_patience;
    co_await wait_until(patience_ends);
    if (closed_) {
      co_return;
    }
    const auto end = deadline();
    if (!helper_) {
      const bool is_connected = co_await connect_helper();
      if (!is_connected) {
        co_return;
      }
    }
    auto& helper = *helper_;
    // Who came before the statement began to wait would be told of success.
    const auto ended = co_await helper.end_client_sessions(end);
    ended_sessions_ = ended ? *ended : 0;
    // An idle session that cannot be ended waits for no acknowledgement, and the statement keeps its next write out.
    auto busy = Result<std::vector<std::string>>();
    if (!ended) {
      busy = co_await helper.busy_client_sessions(end);
    }
    if (!is_semi_sync_source || !busy || !busy->empty() || closed_) {
      co_return;
    }
    mysql::SemiSyncSource role;
    const auto released = co_await helper.set_semi_sync_source(role, end);
    if (!released) {
      co_return;
    }
    while (!closed_) {
      const auto never = steady_clock::time_point::max();
      co_await wait_until(never);
    }
    role.enabled = true;
    const auto restore_end = deadline();
    [[maybe_unused]] const auto restored = co_await helper.set_semi_sync_source(role, restore_end);
  }

  asio::any_io_executor executor_;
  mysql::ServerControl& control_;
  mysql::ConnectOptions connect_;
  FenceOptions options_;
  asio::steady_timer changed_;
  std::unique_ptr<mysql::ServerControl> helper_;
  std::size_t ended_sessions_ = 0;      // by the helper
  std::optional<Result<void>> closed_;  // what the statement came to
};

// Without the privilege to end sessions read-only is still better than nothing.
asio::awaitable<void> end_sessions(mysql::ServerControl& control, FenceOptions options, FenceReport& report) {
  const auto deadline = steady_clock::now() + options.statement_timeout;
  const auto ended = co_await control.end_client_sessions(deadline);
  if (ended) {
    report.ended_sessions += *ended;
  } else {
    report.trouble = ended.error().message();
  }
}

}  // namespace

bool refuses_writes(const ServerState& state) noexcept {
  return state.read_only && (state.version.is_mariadb() || state.super_read_only);
}

EndedMaster ended_master(const ServerState& state, SystemTime at) {
  return {at, logged_by(state)};
}

asio::awaitable<Result<FenceReport>> detail::fence(mysql::ServerControl& control, mysql::ConnectOptions connect,
                                                   FenceOptions options) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = steady_clock::now() + options.statement_timeout;
  const auto before = co_await control.read_state(deadline);
  if (!before) {
    co_return before.error();
  }
  FenceReport report;
  Closing closing(executor, control, std::move(connect), options);
  // MariaDB acknowledges a commit that joins the group of a killed session without waiting for a replica (tried on
  // 10.11). A pending read-only keeps new writes out, so there it precedes the kills.
  bool closes_first = before->version.is_mariadb() && before->semi_sync.master_status && !before->read_only;
  if (closes_first) {
    closes_first = co_await closing.connect_helper();
  }
  if (!closes_first) {
    co_await end_sessions(control, options, report);
  }
  const auto closed = co_await closing.run(before->semi_sync.master_enabled);
  if (closes_first) {
    report.ended_sessions = closing.ended_sessions();
    co_await end_sessions(control, options, report);
  }
  const auto look_deadline = steady_clock::now() + options.statement_timeout;
  if (!closed) {
    auto error = closed.error();
    const auto busy = co_await control.busy_client_sessions(look_deadline);
    if (busy && !busy->empty()) {
      error.context += "; " + busy->front() + " is still running";
    }
    if (report.ended_sessions > 0 || !report.trouble.empty()) {
      error.context += "; client sessions were ended";
    }
    co_return error;
  }
  auto after = co_await control.read_state(look_deadline);
  if (!after) {
    co_return after.error();
  }
  report.state = std::move(*after);
  if (!refuses_writes(report.state)) {
    co_return make_error(Errc::query_failed, control.key().to_string() + ": it took read-only and is writable again");
  }
  const auto persisted = co_await control.persist_role(look_deadline);
  if (!persisted && report.trouble.empty()) {
    report.trouble = "the fence will not outlast a restart: " + persisted.error().message();
  }
  co_return report;
}

}  // namespace topology::recovery
