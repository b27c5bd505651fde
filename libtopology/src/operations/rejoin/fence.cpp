// Sets read_only, and ends the sessions that hold it up.
#include "topology/recovery/fence.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "control/control_backend.hpp"
#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// read_only is sent first, and keeps new writes out even while it waits. So the sessions to end are a fixed set, and no
// commit can join the group of a killed session, which MariaDB would acknowledge without a replica (tried on 10.11).
class Fencing {
 public:
  Fencing(asio::any_io_executor executor, mysql::ServerControl& control, mysql::ConnectOptions connect,
          FenceOptions options)
      : executor_(std::move(executor)),
        control_(control),
        connect_(std::move(connect)),
        options_(options),
        changed_(executor_) {}

  // If the sessions could not be ended in time, read_only is sent once more, with the time that this has shown to take.
  asio::awaitable<Result<void>> run(bool is_semi_sync_source) {
    steady_clock::duration timeout =
        options_.statement_timeout + network_time(Exchange::receiver, control_.round_trip());
    for (bool is_repeated = false;; is_repeated = true) {
      const auto allowed = co_await control_.check_lease();  // no session may be ended before read_only is sent
      if (!allowed) {
        co_return allowed;
      }
      const auto begun = steady_clock::now();
      read_only_.reset();
      were_ended_in_time_ = false;
      std::vector<asio::awaitable<void>> tasks;
      tasks.push_back(set_read_only(begun + timeout));
      tasks.push_back(release_commits(is_semi_sync_source, begun + timeout));
      co_await run_all(std::move(tasks));
      report.has_interrupted_commits = report.has_interrupted_commits || !*read_only_;
      report.may_have_acknowledged =
          report.may_have_acknowledged || (!*read_only_ && !were_ended_in_time_ && control_.version().is_mariadb());
      co_await end_sessions();
      if (*read_only_ || were_ended_in_time_ || is_repeated || !control_.is_alive()) {
        co_return *read_only_;
      }
      timeout += 2 * (steady_clock::now() - begun);
    }
  }

  FenceReport report;

 private:
  [[nodiscard]] mysql::Deadline deadline() const { return steady_clock::now() + options_.statement_timeout; }
  [[nodiscard]] bool has_helper() const noexcept { return helper_ && helper_->is_alive(); }

  asio::awaitable<void> set_read_only(mysql::Deadline end) {
    const auto done = co_await control_.make_read_only(end);
    read_only_ = done;
    changed_.cancel();
  }

  // Returns at the time, or when the statement has ended.
  asio::awaitable<void> wait_until(steady_clock::time_point time) {
    if (!read_only_) {
      changed_.expires_at(time);
      co_await wait_on(changed_);
    }
  }

  // Without the privilege to end sessions, read_only is still better than nothing.
  asio::awaitable<void> end_sessions() {
    const auto allowed = co_await control_.check_lease();
    if (!allowed) {
      report.trouble = allowed.error().message();
      co_return;
    }
    auto& session = has_helper() ? *helper_ : control_;
    const auto end = deadline();
    const auto ended = co_await session.end_client_sessions(end);
    report.ended_sessions += ended ? *ended : 0;
    report.trouble = ended ? "" : ended.error().message();
  }

  // Ending a session also releases its commit from waiting for disk space (tried on MariaDB 10.11; MySQL 8.4 aborts).
  asio::awaitable<void> release_commits(bool is_semi_sync_source, mysql::Deadline statement_end) {
    const auto begun = steady_clock::now();
    // Until then the statement is certain to be waiting. MySQL takes its limit in whole seconds.
    const auto pending_until = begun + std::chrono::floor<std::chrono::seconds>(mysql::server_limit(statement_end)) -
                               network_time(Exchange::answer, control_.round_trip()) - std::chrono::milliseconds(100);
    auto end = deadline();
    if (!has_helper()) {  // at once, before the clients that are held up take the last connections
      auto connected = co_await mysql::ServerControl::connect(executor_, connect_, end);
      helper_ = connected ? std::move(*connected) : nullptr;
    }
    end = begun + options_.commit_patience;
    co_await wait_until(end);
    if (read_only_ || !has_helper()) {
      co_return;
    }
    report.has_interrupted_commits = true;
    co_await end_sessions();
    // An idle session that cannot be ended waits for no acknowledgement, and the statement keeps its next write out.
    auto busy = Result<std::vector<std::string>>();
    if (!report.trouble.empty()) {
      end = deadline();
      busy = co_await helper_->busy_surviving_sessions(end);
    }
    const auto allowed = co_await control_.check_lease();
    were_ended_in_time_ = allowed && !read_only_ && steady_clock::now() < pending_until;
    if (is_semi_sync_source && were_ended_in_time_ && busy && busy->empty()) {
      co_await suspend_semi_sync();
    }
  }

  // Until the statement has ended. That may have failed, so semi-sync is restored even without a lease.
  asio::awaitable<void> suspend_semi_sync() {
    mysql::SemiSyncSource role;
    auto end = deadline();
    if (!co_await helper_->set_semi_sync_source(role, end)) {
      co_return;
    }
    while (!read_only_) {
      const auto never = steady_clock::time_point::max();
      co_await wait_until(never);
    }
    role.enabled = true;
    end = deadline();
    [[maybe_unused]] const auto restored = co_await helper_->set_semi_sync_source(role, end);
  }

  asio::any_io_executor executor_;
  mysql::ServerControl& control_;
  mysql::ConnectOptions connect_;
  FenceOptions options_;
  asio::steady_timer changed_;
  std::unique_ptr<mysql::ServerControl> helper_;  // null if the server has no connection to spare
  std::optional<Result<void>> read_only_;         // the result of the statement
  bool were_ended_in_time_ = false;               // the sessions, while the statement was waiting
};

}  // namespace

bool refuses_writes(const ServerState& state) noexcept {
  return state.read_only && (state.version.is_mariadb() || state.super_read_only);
}

EndedMaster ended_master(const ServerState& state, SystemTime at) {
  return {at, logged_by(state)};
}

asio::awaitable<Result<FenceReport>> fence(mysql::ServerControl& control, mysql::ConnectOptions connect,
                                           FenceOptions options) {
  const auto executor = co_await asio::this_coro::executor;
  const auto deadline = steady_clock::now() + options.statement_timeout;
  CO_TRY_ASSIGN(const auto before, co_await control.read_state(deadline));
  Fencing fencing(executor, control, std::move(connect), options);
  const auto closed = co_await fencing.run(before.semi_sync.master_enabled);
  auto report = std::move(fencing.report);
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
  CO_TRY_ASSIGN(auto after, co_await control.read_state(look_deadline));
  report.state = std::move(after);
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
