// Only the login, which ends about when the successor is ready.
#include "operations/failover/trial_login.hpp"

#include <utility>

#include "core/pause.hpp"
#include "net/tasks.hpp"
#include "topology/mysql/server_model.hpp"
#include "topology/mysql/session.hpp"

namespace topology::recovery {

std::shared_ptr<TrialLogin> TrialLogin::start(const boost::asio::any_io_executor& executor,
                                              const operations::Server& server, mysql::Credentials account) {
  auto login = std::make_shared<TrialLogin>(executor, account.user);
  const auto& own = server.connect_options();
  if (own.model && !own.model->servers.at(server.key()).is_real) {
    login->outcome_.emplace();
    return login;
  }
  mysql::ConnectOptions connect{.server = own.server,
                                .credentials = std::move(account),
                                .tls = own.tls,
                                .program_name = own.program_name,
                                .enables_autocommit = false};
  const auto deadline = operations::Clock::now() + server.login_timeout;
  net::Tasks(executor).spawn("trial login", log_in(login, std::move(connect), deadline));
  return login;
}

boost::asio::awaitable<void> TrialLogin::log_in(std::shared_ptr<TrialLogin> self, mysql::ConnectOptions connect,
                                                mysql::Deadline deadline) {
  const auto session = co_await mysql::Session::connect(self->ended_.get_executor(), std::move(connect), deadline);
  self->outcome_ = session ? Result<void>() : Result<void>(session.error());
  self->ended_.cancel();
}

operations::Done TrialLogin::outcome() {
  while (!outcome_) {
    co_await wait_on(ended_);
  }
  co_return *outcome_;
}

}  // namespace topology::recovery
