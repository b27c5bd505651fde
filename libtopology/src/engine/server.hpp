// One server during an operation: its session, and its state as last read.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <map>
#include <memory>
#include <set>

#include "core/network_time.hpp"
#include "engine/applier_blockers.hpp"
#include "engine/operation_journal.hpp"
#include "engine/prior_state.hpp"
#include "topology/instance.hpp"
#include "topology/mysql/server_control.hpp"
#include "topology/operations/run.hpp"

namespace topology::operations {

using Done = boost::asio::awaitable<Result<void>>;
using Clock = std::chrono::steady_clock;

// A recovery cannot wait for a server that has stopped answering, nor for a session to go: STOP REPLICA can take a
// minute to notice that it was killed. It therefore reads nothing after a timeout, and sends a change even if it seems
// to be in effect. It also changes a source without asking the old one, having compared the replicas itself.
enum class Urgency { planned, recovery };

// Calls of several coroutines take turns. One that finds the session lost connects again, checks the identity, and ends
// the earlier sessions first: until they are gone, a statement of theirs may still take effect.
//
// After a login of a planned operation has timed out, further calls fail at once for as long again. Otherwise each step
// that asks about a frozen server would wait in its turn, and hold up the undo or the failover.
class Server {
 public:
  Server(const boost::asio::any_io_executor& executor, mysql::ConnectOptions connect, const Options& options,
         Urgency urgency);

  [[nodiscard]] const InstanceKey& key() const noexcept { return connect_.server; }
  [[nodiscard]] const mysql::ConnectOptions& connect_options() const noexcept { return connect_; }
  // The latest attempt to read it succeeded.
  [[nodiscard]] bool is_read() const noexcept { return is_read_; }
  // An earlier attempt succeeded, and the latest one did not.
  [[nodiscard]] bool is_lost() const noexcept { return !is_read_ && state.server_id != 0; }
  // The latest attempt to read it failed.
  [[nodiscard]] bool has_failed() const noexcept { return has_failed_; }
  // When it was first read.
  [[nodiscard]] bool was_writable() const noexcept { return was_writable_; }
  // The Last_IO_Errno of the channel when it was first read.
  [[nodiscard]] std::uint32_t first_receiver_error(const std::string& channel) const;
  // See ServerControl::round_trip(); zero until it has been read.
  [[nodiscard]] Clock::duration round_trip() const noexcept { return round_trip_; }
  [[nodiscard]] std::chrono::milliseconds network_time(Exchange exchange) const noexcept {
    return topology::network_time(exchange, round_trip_);
  }
  // The model of a dry run counts only the replicas that have been read, so it uses the last probe too.
  [[nodiscard]] std::uint32_t semi_sync_clients() const noexcept;
  [[nodiscard]] bool has_restarted() const noexcept { return has_restarted_; }
  // The session is with the process that was first read, or for which a write term was stored since.
  [[nodiscard]] bool is_checked_process() const noexcept;
  void note_write_term() noexcept { checked_start_ = state.started; }
  [[nodiscard]] Done read();
  // The same, and once more if the session is lost.
  [[nodiscard]] Done read_or_retry();
  // Reads oldest_log() and, on MariaDB, ServerState::purged, once. Without an answer they stay empty.
  [[nodiscard]] boost::asio::awaitable<void> read_log_start();
  [[nodiscard]] const std::string& oldest_log() const noexcept { return oldest_log_; }
  // For a caller that has read it during a turn.
  void set_state(ServerState now);
  [[nodiscard]] bool is_connected() const noexcept { return control_ != nullptr && control_->is_alive(); }
  // The next call opens a new session: a firewall may have dropped an idle one.
  void renew_session() noexcept { is_stale_ = true; }
  // See ConnectOptions::held_session; for all later sessions.
  void use_held_session(mysql::HeldSession held) { connect_.held_session = std::move(held); }
  // See ConnectOptions::first_queries; for the next session.
  void ask_at_login(std::vector<std::string> queries) { first_queries_ = std::move(queries); }
  // Shortens the timeouts of logins and liveness checks, for a server whose silence stops writes. Without a limit the
  // usual timeouts apply again.
  void limit_silence(std::optional<std::chrono::milliseconds> limit);
  // Later sessions refuse any other server.
  void expect(ServerIdentity identity) { connect_.expected_identity = journaled.identity = std::move(identity); }

  struct EndTurn {
    Server* server;
    void operator()(mysql::ServerControl* /*control*/) const;
  };
  // The connected session, for as long as it is held.
  using Turn = std::unique_ptr<mysql::ServerControl, EndTurn>;
  [[nodiscard]] boost::asio::awaitable<Result<Turn>> take_turn();

  // Has the next ask() put these questions too.
  void read_ahead(mysql::ReadAhead questions) { questions_ = std::move(questions); }
  // Calls a member of ServerControl that only reads.
  template <class Answer, class... Parameters, class... Arguments>
  [[nodiscard]] boost::asio::awaitable<Result<Answer>> ask(
      boost::asio::awaitable<Result<Answer>> (mysql::ServerControl::*question)(Parameters...), Arguments... arguments) {
    const auto questions = std::exchange(questions_, {});
    const auto timeout = std::exchange(next_timeout_, std::nullopt).value_or(options_.statement_timeout);
    const auto turn = co_await take_turn();
    if (!turn) {
      co_return turn.error();
    }
    (*turn)->read_ahead(questions);
    const auto deadline = Clock::now() + timeout;
    auto answer = co_await (turn->get()->*question)(std::move(arguments)..., deadline);
    reading_session_ = is_connected() ? 0 : control_->connection_id();
    co_return answer;
  }

  // LockCommits gets a session of its own, so that the server can be changed while it is held.
  [[nodiscard]] Done open_lock_session();
  [[nodiscard]] mysql::ServerControl* lock_session() const noexcept { return lock_.get(); }
  // For KILL QUERY while a change waits; opened at the first call. Null when the server has no connection to spare.
  [[nodiscard]] boost::asio::awaitable<mysql::ServerControl*> spare_session();
  // Whether the last attempt to open it has failed.
  [[nodiscard]] bool lacks_spare_session() const noexcept { return lacks_spare_session_; }
  void unlock() noexcept {
    lock_.reset();
    spare_.reset();
  }

  ServerState state;
  std::shared_ptr<const Instance> instance;  // from the topology; null when it has none
  JournaledServer journaled;
  recovery::JournaledReplica prior;  // in a recovery; its source is invalid until it has been read
  Touched touched;
  std::chrono::milliseconds login_timeout;
  bool reads_back_position = false;        // its next change is followed by read_log_position()
  std::set<std::string> renewed_channels;  // see renew_password()

  // What engine/guards.hpp has found out.
  Server* approved_source = nullptr;
  std::optional<ApplierBlocker> blocker;
  bool is_departing = false;   // its source can do without its acknowledgements
  bool applies_until = false;  // an UNTIL condition is the operation's own

 private:
  [[nodiscard]] Done connect();
  [[nodiscard]] boost::asio::awaitable<Result<std::unique_ptr<mysql::ServerControl>>> log_in(
      mysql::ConnectOptions connect, std::chrono::milliseconds timeout, int retries);
  [[nodiscard]] Done read_settled();
  [[nodiscard]] Done read_once();
  [[nodiscard]] std::chrono::milliseconds liveness_interval() const noexcept;
  [[nodiscard]] Done end_earlier_sessions(mysql::ServerControl& control);

  mysql::ConnectOptions connect_;
  const Options& options_;
  const Urgency urgency_;
  std::unique_ptr<mysql::ServerControl> control_;
  std::unique_ptr<mysql::ServerControl> lock_;
  std::unique_ptr<mysql::ServerControl> spare_;
  mysql::ReadAhead questions_;
  std::optional<std::chrono::milliseconds> next_timeout_;  // of the next ask()
  std::vector<std::string> first_queries_;
  std::optional<std::chrono::milliseconds> silence_limit_;
  std::chrono::milliseconds login_time_{0};
  std::map<std::string, std::uint32_t> first_receiver_errors_;
  std::string oldest_log_;
  std::optional<TransactionSet> purged_;  // MariaDB
  Clock::duration round_trip_{};
  boost::asio::steady_timer turn_ended_;
  Clock::time_point silent_until_{};
  std::chrono::sys_seconds checked_start_{};  // both by the server's clock
  std::chrono::sys_seconds latest_start_{};
  // The id of a session that was lost during a read, or 0. It is killed but not waited for: on MariaDB, commits that
  // wait for a semi-sync replica block it even then (tried on 10.11), and the undo must bring that replica back.
  std::uint64_t reading_session_ = 0;
  bool is_taken_ = false;
  bool is_stale_ = false;
  bool lacks_spare_session_ = false;
  bool is_read_ = false;
  bool has_failed_ = false;
  bool was_writable_ = false;
  bool knows_log_start_ = false;
  bool has_restarted_ = false;
};

// For an exchange between two servers, whose distance is not measured: the greater of their distances from here.
[[nodiscard]] inline std::chrono::milliseconds time_between(const Server& one, const Server& other, Exchange exchange) {
  return std::max(one.network_time(exchange), other.network_time(exchange));
}

// What it has applied or written. ServerState::executed leaves out the writes of a MariaDB master that has a channel.
[[nodiscard]] TransactionSet transactions_of(const Server& server);

}  // namespace topology::operations
