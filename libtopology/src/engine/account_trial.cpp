// Sources: MySQL Reference Manual, "SHOW CREATE USER Statement" and "Configuring MySQL to Use Encrypted Connections".
#include "engine/account_trial.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <span>

#include "control/privileges.hpp"
#include "core/message_text.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "topology/mysql/server_model.hpp"
#include "topology/mysql/session.hpp"

namespace topology::operations {

namespace {

// A server that does not know a statement still answers those before it.
constexpr std::string_view questions =
    "SHOW GRANTS; SHOW CREATE USER CURRENT_USER(); SELECT IF(@@GLOBAL.require_secure_transport, ' REQUIRE SSL', '')";

bool requires_tls(const mysql::ResultSet& answer) {
  constexpr std::array clauses{" REQUIRE SSL", " REQUIRE X509", " REQUIRE ISSUER", " REQUIRE SUBJECT",
                               " REQUIRE CIPHER"};
  const auto text = answer.empty() ? std::string_view() : answer.row(0).text(std::size_t{0});
  return std::ranges::any_of(clauses, [&](const char* each) { return text.contains(each); });
}

// If a certain server is expected, the first answer tells which one it is.
AccountTrial judge(const mysql::StatementResults& answers, const mysql::ConnectOptions& login) {
  const auto& server = login.server;
  const auto& user = login.credentials.user;
  const auto& expected = login.expected_identity;
  const bool has_identity = expected && !answers.results.empty();
  const auto rows = std::span(answers.results).subspan(has_identity ? 1 : 0);
  AccountTrial trial;
  if (has_identity && !is_same_server(*expected, mysql::decode_identity(answers.results.front()))) {
    trial.login = make_error(Errc::wrong_server, format("{}: expected {}", server, to_string(*expected)));
  } else if (rows.empty()) {
    trial.login =
        answers.failure && answers.failure->error.code == Errc::access_denied ? answers.failure->error : Result<void>();
  } else if (!has_privilege(rows.front(), "REPLICATION SLAVE") && !has_privilege(rows.front(), "ALL PRIVILEGES")) {
    trial.login = make_error(Errc::access_denied, format("{}: {} lacks REPLICATION SLAVE", server, user));
  } else if (std::any_of(rows.begin() + 1, rows.end(), requires_tls)) {
    trial.without_tls =
        make_error(Errc::access_denied, format("{} requires TLS of {}, and the channel does not use it", server, user));
  }
  return trial;
}

}  // namespace

boost::asio::awaitable<AccountTrial> try_login(mysql::ConnectOptions server, mysql::Credentials account,
                                               mysql::Deadline deadline) {
  AccountTrial trial;
  if (const auto model = std::exchange(server.model, nullptr);
      model && (!model->tries_accounts ||
                (model->servers.contains(server.server) && !model->servers.at(server.server).is_real))) {
    co_return trial;
  }
  server.use_only(std::move(account));
  server.enables_autocommit = false;
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto timeout = deadline - Clock::now();
  const auto session = co_await mysql::Session::connect(executor, server, deadline);
  if (!session) {
    trial.login = session.error();
    co_return trial;
  }
  auto text = server.expected_identity ? format("{}; {}", mysql::variable_names_statement(), questions)
                                       : std::string(questions);
  const auto end = Clock::now() + timeout;
  const auto answers = co_await (*session)->query(std::move(text), end);
  co_return answers ? judge(*answers, server) : trial;
}

}  // namespace topology::operations
