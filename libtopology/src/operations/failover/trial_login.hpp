// A login with the replication account that runs beside a recovery, and shows whether replicas could follow a server.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>

#include "engine/server.hpp"

namespace topology::recovery {

// Confined to one executor. It may outlive the recovery by the login timeout, and refers to nothing of it.
class TrialLogin {
 public:
  TrialLogin(const boost::asio::any_io_executor& executor, std::string user)
      : user_(std::move(user)), ended_(executor, operations::Clock::time_point::max()) {}

  // A server that exists only in a model is not asked, and accepts.
  [[nodiscard]] static std::shared_ptr<TrialLogin> start(const boost::asio::any_io_executor& executor,
                                                         const operations::Server& server, mysql::Credentials account);
  [[nodiscard]] const std::string& user() const noexcept { return user_; }
  [[nodiscard]] operations::Done outcome();

 private:
  static boost::asio::awaitable<void> log_in(std::shared_ptr<TrialLogin> self, mysql::ConnectOptions connect,
                                             mysql::Deadline deadline);

  std::string user_;
  boost::asio::steady_timer ended_;
  std::optional<Result<void>> outcome_;
};

}  // namespace topology::recovery
