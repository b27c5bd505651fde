// A session whose errors name the statement that the server refused, and the privilege that it needs.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <memory>
#include <string>
#include <vector>

#include "control/control_statements.hpp"
#include "topology/mysql/result_set.hpp"
#include "topology/mysql/session.hpp"

namespace topology::mysql {

// As confined as its Session: one executor, one operation at a time.
class ControlSession {
 public:
  // Connects, sets the session's limits and learns what the server is.
  [[nodiscard]] static boost::asio::awaitable<Result<std::unique_ptr<ControlSession>>> connect(
      boost::asio::any_io_executor executor, ConnectOptions options, Deadline deadline);

  // Executes the statements in one round trip, if the server refuses none. After a refusal, those that restore
  // something are executed all the same.
  [[nodiscard]] boost::asio::awaitable<Result<void>> run(ControlStatements statements, Deadline deadline);
  // The rows of all statements, in one round trip.
  [[nodiscard]] boost::asio::awaitable<Result<std::vector<ResultSet>>> ask(ControlStatements statements,
                                                                           Deadline deadline);

  [[nodiscard]] boost::asio::awaitable<void> close(Deadline deadline) { return session_->close(deadline); }

  [[nodiscard]] const InstanceKey& key() const noexcept { return key_; }
  [[nodiscard]] const ServerVersion& version() const noexcept { return version_; }
  // Names of the system variables that the server has, of those that matter here.
  [[nodiscard]] const VariableNames& variables() const noexcept { return variables_; }
  [[nodiscard]] const std::string& account() const noexcept { return account_; }
  [[nodiscard]] bool has_performance_schema() const noexcept { return has_performance_schema_; }
  [[nodiscard]] std::uint64_t connection_id() const noexcept { return connection_id_; }
  [[nodiscard]] bool is_alive() const noexcept { return session_->is_alive(); }
  void set_liveness_interval(std::chrono::milliseconds interval) noexcept { session_->set_liveness_interval(interval); }

 private:
  ControlSession(std::unique_ptr<Session> session, InstanceKey key)
      : session_(std::move(session)), key_(std::move(key)), connection_id_(session_->connection_id()) {}

  boost::asio::awaitable<Result<void>> learn_server(Deadline deadline);
  [[nodiscard]] Error refused(const StatementError& failure, const ControlStatement& statement) const;

  std::unique_ptr<Session> session_;
  InstanceKey key_;
  std::uint64_t connection_id_;
  ServerVersion version_;
  VariableNames variables_;
  std::string account_;  // CURRENT_USER()
  ServerIdentity identity_;
  bool has_performance_schema_ = false;
};

}  // namespace topology::mysql
