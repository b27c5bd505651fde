// A session whose errors name the statement that the server refused, and the privilege that it needs.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "control/control_backend.hpp"
#include "topology/mysql/session.hpp"

namespace topology::mysql {

// The backend of a real server. As confined as its Session: one executor, one operation at a time.
class ControlSession final : public ControlBackend {
 public:
  // Connects, sets the session's limits, learns what the server is and checks its identity.
  [[nodiscard]] static boost::asio::awaitable<Result<std::unique_ptr<ControlBackend>>> connect(
      boost::asio::any_io_executor executor, ConnectOptions options, Deadline deadline);

  [[nodiscard]] bool is_alive() const noexcept override { return session_->is_alive(); }
  void set_liveness_interval(std::chrono::milliseconds interval) noexcept override {
    session_->set_liveness_interval(interval);
  }
  void read_ahead(ControlStatements questions) override { questions_ = std::move(questions); }
  Answer<std::vector<ResultSet>> ask(ControlStatements statements, Deadline deadline) override;
  Answer<ServerState> read_state(Deadline deadline) override;
  Answer<BinlogCoordinates> read_log_position(Deadline deadline) override;
  Answer<bool> is_commit_blocked(Deadline deadline) override;
  Answer<bool> wait(Applied wanted, Deadline deadline) override;
  Answer<void> execute(const Change& /*change*/, ControlStatements statements, Deadline deadline) override {
    return run(std::move(statements), deadline);
  }
  Answer<Executed> execute_until_refused(const Change& change, ControlStatements statements,
                                         Deadline deadline) override;

 private:
  explicit ControlSession(std::shared_ptr<Session> session) : session_(std::move(session)) {}

  // In one round trip, if the server refuses none. After a refusal, those that restore something are still executed.
  Answer<void> run(ControlStatements statements, Deadline deadline);
  // Sends the statements from `first` on, and the questions behind them. The result is that of the statements alone.
  Answer<StatementResults> exchange(const ControlStatements& statements, std::size_t first,
                                    const ControlStatements& questions, Deadline deadline);
  // Empty unless all of them have just been answered. Each answer is given once.
  [[nodiscard]] std::vector<ResultSet> take_answers(const ControlStatements& statements);
  Answer<void> learn_server(Deadline deadline);
  [[nodiscard]] Error refused(const StatementError& failure, const ControlStatement& statement) const;

  std::shared_ptr<Session> session_;
  ControlStatements questions_;               // for the next call
  std::map<std::string, ResultSet> answers_;  // to the questions of the last exchange
  std::chrono::steady_clock::time_point answered_at_;
};

}  // namespace topology::mysql
