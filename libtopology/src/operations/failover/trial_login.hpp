// A login with the replication account that runs beside a recovery, and shows whether replicas could follow a server.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>

#include "engine/account_trial.hpp"

namespace topology::recovery {

// Confined to one executor. It may outlive the recovery by the login timeout, and refers to nothing of it.
class TrialLogin {
 public:
  TrialLogin(const boost::asio::any_io_executor& executor, std::string user)
      : user_(std::move(user)), ended_(executor, operations::Clock::time_point::max()) {}

  [[nodiscard]] static std::shared_ptr<TrialLogin> start(const boost::asio::any_io_executor& executor,
                                                         const operations::Server& server, mysql::Credentials account);
  [[nodiscard]] const std::string& user() const noexcept { return user_; }
  [[nodiscard]] operations::Done outcome(bool uses_tls);

 private:
  static boost::asio::awaitable<void> log_in(std::shared_ptr<TrialLogin> self,
                                             boost::asio::awaitable<operations::AccountTrial> trying);

  std::string user_;
  boost::asio::steady_timer ended_;
  std::optional<operations::AccountTrial> trial_;
};

}  // namespace topology::recovery
