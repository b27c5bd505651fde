// The login and one round trip, which end about when the successor is ready.
#include "operations/failover/trial_login.hpp"

#include <utility>

#include "core/pause.hpp"
#include "net/tasks.hpp"

namespace topology::recovery {

std::shared_ptr<TrialLogin> TrialLogin::start(const boost::asio::any_io_executor& executor,
                                              const operations::Server& server, mysql::Credentials account) {
  auto login = std::make_shared<TrialLogin>(executor, account.user);
  const auto deadline = operations::Clock::now() + server.login_timeout;
  // The promotion waits for the outcome, which only affects a rank. The recovery has just checked the identity.
  auto options = server.connect_options();
  options.expected_identity.reset();
  net::Tasks(executor).spawn("trial login",
                             log_in(login, operations::try_login(std::move(options), std::move(account), deadline)));
  return login;
}

boost::asio::awaitable<void> TrialLogin::log_in(std::shared_ptr<TrialLogin> self,
                                                boost::asio::awaitable<operations::AccountTrial> trying) {
  auto trial = co_await std::move(trying);
  self->trial_ = std::move(trial);
  self->ended_.cancel();
}

operations::Done TrialLogin::outcome(bool uses_tls) {
  while (!trial_) {
    co_await wait_on(ended_);
  }
  co_return trial_->for_channel(uses_tls);
}

}  // namespace topology::recovery
