// Keeps one session with a server.
#include "engine/server.hpp"

#include "control/decode_state.hpp"
#include "core/error_numbers.hpp"
#include "core/message_text.hpp"
#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "net/try.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

Server::Server(const boost::asio::any_io_executor& executor, mysql::ConnectOptions connect, const Options& options,
               Urgency urgency)
    : login_timeout(options.connect_timeout),
      connect_(std::move(connect)),
      options_(options),
      urgency_(urgency),
      turn_ended_(executor, Clock::time_point::max()) {
  state.key = journaled.key = prior.key = connect_.server;
  journaled.identity = connect_.expected_identity;
}

void Server::EndTurn::operator()(mysql::ServerControl* /*control*/) const {
  server->is_taken_ = false;
  server->turn_ended_.cancel();
}

boost::asio::awaitable<Result<Server::Turn>> Server::take_turn() {
  while (is_taken_) {
    co_await wait_on(turn_ended_);
  }
  is_taken_ = true;
  const EndTurn end{this};
  if (std::exchange(is_stale_, false) || !is_connected()) {
    const auto connected = co_await connect();
    if (!connected) {
      end(nullptr);
      co_return connected.error();
    }
  }
  co_return Turn(control_.get(), end);
}

// A probe or a readiness check may be about to give back the last connection of the account, or the one that a full
// server keeps for administrators.
boost::asio::awaitable<Result<std::unique_ptr<mysql::ServerControl>>> Server::log_in(mysql::ConnectOptions connect,
                                                                                     std::chrono::milliseconds timeout,
                                                                                     int retries) {
  for (;; --retries) {
    const auto deadline = Clock::now() + timeout;
    auto connected = co_await mysql::ServerControl::connect(turn_ended_.get_executor(), connect, deadline);
    if (connected || retries == 0 || !is_connection_limit(connected.error().number)) {
      co_return connected;
    }
    co_await pause_for(50ms);
  }
}

Done Server::connect() {
  control_.reset();
  const auto begun = Clock::now();
  if (begun < silent_until_) {
    co_return make_error(Errc::timeout, key().to_string());
  }
  const auto timeout = silence_limit_ ? liveness_interval() : login_timeout;
  auto connect = connect_;
  connect.first_queries = std::exchange(first_queries_, {});
  auto connected = co_await log_in(std::move(connect), timeout, 3);
  if (!connected) {
    if (connected.error().code == Errc::timeout && urgency_ == Urgency::planned) {
      silent_until_ = Clock::now() + std::max<Clock::duration>(Clock::now() - begun, login_timeout);
    }
    co_return connected.error();
  }
  login_time_ = std::chrono::ceil<std::chrono::milliseconds>(Clock::now() - begun);
  (*connected)->set_liveness_interval(liveness_interval());
  const auto ended = co_await end_earlier_sessions(**connected);
  if (ended) {
    control_ = std::move(*connected);
    journaled.sessions.assign(1, control_->connection_id());
    reading_session_ = 0;
  }
  co_return ended;
}

std::chrono::milliseconds Server::liveness_interval() const noexcept {
  const auto usual = std::max(options_.connect_timeout, login_timeout);
  return std::max(std::min(usual, silence_limit_.value_or(usual)), 2 * login_time_);
}

void Server::limit_silence(std::optional<std::chrono::milliseconds> limit) {
  silence_limit_ = limit;
  for (auto* const session : {control_.get(), lock_.get(), spare_.get()}) {
    if (session != nullptr) {
      session->set_liveness_interval(liveness_interval());
    }
  }
}

Done Server::end_earlier_sessions(mysql::ServerControl& control) {
  if (journaled.sessions.empty()) {
    co_return Result<void>();
  }
  const auto deadline = Clock::now() + options_.statement_timeout;
  CO_TRY_ASSIGN(const auto now, co_await control.read_state(deadline));
  const auto started = start_of(now, std::chrono::system_clock::now());
  const auto tolerance = urgency_ == Urgency::planned ? 2s : 5s;
  const bool is_new_process =
      journaled.started != std::chrono::sys_seconds() && started > journaled.started + tolerance;
  has_restarted_ = has_restarted_ || is_new_process;
  journaled.started = started;
  latest_start_ = now.started;
  for (const auto session : journaled.sessions) {
    if (is_new_process || session == control.connection_id()) {
      continue;
    }
    const auto ended = co_await control.end_session(session, deadline);
    auto is_there =
        ended ? Result<bool>(urgency_ == Urgency::planned && session != reading_session_) : Result<bool>(ended.error());
    while (is_there && *is_there) {
      co_await pause_for(2ms);
      is_there = co_await control.has_session(session, deadline);
    }
    if (!is_there) {
      co_return Error{is_there.error().code,
                      format("{}; session {} may still change it", is_there.error().context, session)};
    }
  }
  co_return Result<void>();
}

Done Server::read() {
  const bool is_first = state.server_id == 0 && urgency_ == Urgency::planned && !connect_.model;
  return is_first ? read_settled() : read_once();
}

// A receiver that has just been started, by an operator or by an undo, would count as broken. It gets the time of a
// login to connect or to fail.
Done Server::read_settled() {
  auto done = co_await read_once();
  const auto deadline = Clock::now() + login_timeout + network_time(Exchange::receiver);
  while (done && std::ranges::any_of(state.channels, mysql::is_starting) && Clock::now() < deadline) {
    co_await pause_for(10ms);
    done = co_await read_once();
  }
  co_return done;
}

Done Server::read_once() {
  auto now = co_await ask(&mysql::ServerControl::read_state);
  if (!now) {
    is_read_ = false;
    has_failed_ = true;
    co_return now.error();
  }
  round_trip_ = is_connected() ? control_->round_trip() : round_trip_;
  set_state(std::move(*now));
  co_return Result<void>();
}

Done Server::read_or_retry() {
  auto done = co_await read();
  if (!done && done.error().code == Errc::connection_lost) {
    done = co_await read();
  }
  co_return done;
}

void Server::set_state(ServerState now) {
  is_read_ = true;
  has_failed_ = false;
  latest_start_ = now.started;
  if (state.server_id == 0) {
    checked_start_ = now.started;
    was_writable_ = !now.read_only;
    for (const auto& channel : now.channels) {
      first_receiver_errors_[channel.name] = channel.last_io_errno;
    }
  }
  state = std::move(now);
  if (purged_) {
    state.purged = *purged_;
  }
  if (journaled.started == std::chrono::sys_seconds()) {
    journaled.started = start_of(state, std::chrono::system_clock::now());
  }
}

bool Server::is_checked_process() const noexcept {
  return is_same_start(checked_start_, latest_start_);
}

std::uint32_t Server::semi_sync_clients() const noexcept {
  const auto probed = connect_.model && instance != nullptr ? instance->semi_sync.master_clients : 0;
  return std::max<std::uint32_t>(state.semi_sync.master_clients, probed);
}

std::uint32_t Server::first_receiver_error(const std::string& channel) const {
  const auto found = first_receiver_errors_.find(channel);
  return found == first_receiver_errors_.end() ? 0 : found->second;
}

// MariaDB does not list its binary logs while two commits wait for a semi-sync replica (tried on 10.11). It still
// counts a frozen replica, and the commits may wait for this very recovery.
boost::asio::awaitable<void> Server::read_log_start() {
  const bool is_mariadb = state.version.is_mariadb();
  // A model counts only the replicas that it has.
  const auto& role = connect_.model && instance != nullptr ? instance->semi_sync : state.semi_sync;
  const bool may_stall = is_mariadb && !state.read_only && role.master_status;
  if (knows_log_start_ || (may_stall && role.master_clients == 0)) {
    co_return;
  }
  if (may_stall && urgency_ == Urgency::recovery) {
    next_timeout_ = 300ms + network_time(Exchange::answer);
  }
  const auto files = co_await ask(&mysql::ServerControl::read_binary_logs);
  oldest_log_ = files && !files->empty() ? files->front() : "";
  if (is_mariadb && !oldest_log_.empty()) {
    const auto purged = co_await ask(&mysql::ServerControl::read_logged_before, oldest_log_);
    purged_ = state.purged = purged ? *purged : TransactionSet();
  }
  knows_log_start_ = true;
}

boost::asio::awaitable<mysql::ServerControl*> Server::spare_session() {
  if (spare_ == nullptr) {
    auto connected = co_await log_in(connect_, login_timeout, 0);
    spare_ = connected ? std::move(*connected) : nullptr;
    lacks_spare_session_ = spare_ == nullptr;
  }
  co_return spare_.get();
}

Done Server::open_lock_session() {
  lock_.reset();  // the account may have no connection for both
  CO_TRY_ASSIGN(auto connected, co_await log_in(connect_, options_.connect_timeout, 10));
  lock_ = std::move(connected);
  lock_->set_liveness_interval(liveness_interval());
  journaled.sessions.push_back(lock_->connection_id());
  co_return Result<void>();
}

TransactionSet transactions_of(const Server& server) {
  const auto& state = server.state;
  return state.binlog_state.empty() ? state.executed : state.executed.united(TransactionSet(state.binlog_state));
}

}  // namespace topology::operations
