// What ServerControl needs of a server: a real one or its model.
#pragma once

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <optional>
#include <vector>

#include "control/control_statements.hpp"
#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// Learned when the session is opened.
struct ConnectedServer {
  InstanceKey key;
  ServerVersion version;
  VariableNames variables;  // those that matter here and that the server has
  std::string account;      // CURRENT_USER()
  ServerIdentity identity;
  std::uint64_t connection_id = 0;
  bool has_performance_schema = false;
  decltype(ConnectOptions::is_outside) is_outside{};
};

// Transactions, or coordinates in the binary log of a channel's source.
struct Applied {
  TransactionSet transactions{};
  std::string channel{};
  BinlogCoordinates coordinates{};
};

// How far a server got with statements that were sent together.
struct Executed {
  std::size_t count = 0;
  std::optional<Error> refusal{};  // of the next statement; the rest was not executed
};

// One call at a time; the terms are those of ServerControl.
class ControlBackend {
 public:
  template <class Value>
  using Answer = boost::asio::awaitable<Result<Value>>;

  virtual ~ControlBackend() = default;

  [[nodiscard]] virtual bool is_alive() const noexcept = 0;
  // The session of the real server that a model was read from; otherwise null.
  [[nodiscard]] virtual ControlBackend* original() noexcept { return nullptr; }
  virtual void set_liveness_interval(std::chrono::milliseconds interval) noexcept = 0;
  // NOLINTNEXTLINE(performance-unnecessary-value-param): a real session keeps them; a model has no use for them
  virtual void read_ahead(ControlStatements /*questions*/) {}
  // The rows of statements that change nothing, in one round trip.
  virtual Answer<std::vector<ResultSet>> ask(ControlStatements statements, Deadline deadline) = 0;
  virtual Answer<ServerState> read_state(Deadline deadline) = 0;
  virtual Answer<BinlogCoordinates> read_log_position(Deadline deadline) = 0;
  virtual Answer<bool> is_commit_blocked(Deadline deadline) = 0;
  // False when it is not applied shortly before the deadline.
  virtual Answer<bool> wait(Applied wanted, Deadline deadline) = 0;
  // A server executes the statements; a model takes the effect of the change, which outlives the call.
  virtual Answer<void> execute(const Change& change, ControlStatements statements, Deadline deadline) = 0;
  // The same in exactly one round trip.
  virtual Answer<Executed> execute_until_refused(const Change& change, ControlStatements statements,
                                                 Deadline deadline) = 0;

  void announce(const std::string& statement) const {
    if (on_statement) {
      on_statement(server.key, statement);
    }
  }

  ConnectedServer server;
  boost::asio::any_io_executor own_executor;
  ConnectOptions own_options;  // see ServerControl::connect_again()
  std::chrono::steady_clock::duration round_trip{};
  decltype(ConnectOptions::on_statement) on_statement;
  std::function<boost::asio::awaitable<bool>()> renew_lease;  // see ServerControl::hold_lease()
  std::chrono::steady_clock::time_point lease_confirmed_at;
  bool refuses_changes = false;
  bool assumes_privileges = false;  // on a model: the account of an observer need not have those for changes
  // The sessions that the last call of end_clients() has listed and not ended. Nothing if it could not list them.
  std::optional<std::vector<std::uint64_t>> surviving_sessions;
};

// See ConnectOptions::refuses_changes.
[[nodiscard]] inline Error refused_change(const ControlBackend& backend) {
  return make_error(Errc::unsafe, backend.server.key.to_string() + " is not changed, because ObserveOnly is set");
}

[[nodiscard]] ControlBackend::Answer<ResultSet> ask_one(ControlBackend& backend, ControlStatement statement,
                                                        Deadline deadline);
// The statements of read_state() and read_log_position().
[[nodiscard]] ControlStatements state_statements(const ConnectedServer& server);
[[nodiscard]] ControlStatement log_position_statement(const ConnectedServer& server);
[[nodiscard]] ControlStatement client_sessions_statement(const ConnectedServer& server);
// Rows of client_sessions_statement().
[[nodiscard]] ControlBackend::Answer<ResultSet> read_client_sessions(ControlBackend& backend, Deadline deadline);
// See ServerControl::end_client_sessions().
[[nodiscard]] ControlBackend::Answer<std::size_t> end_clients(ControlBackend& backend, Deadline deadline);
// Rows of heartbeat_statements().
[[nodiscard]] ControlBackend::Answer<ResultSet> read_heartbeat_periods(ControlBackend& backend, Deadline deadline);
[[nodiscard]] std::vector<std::uint64_t> session_ids(const ResultSet& sessions);

// How long the server may wait so that its answer arrives before the deadline, also from another continent.
[[nodiscard]] inline std::chrono::milliseconds server_limit(Deadline deadline) {
  using std::chrono::milliseconds;
  const auto left = std::chrono::duration_cast<milliseconds>(deadline - std::chrono::steady_clock::now());
  return std::max(left - std::clamp(left / 4, milliseconds(50), milliseconds(1000)), milliseconds(10));
}

}  // namespace topology::mysql
