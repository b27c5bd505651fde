// Sends statements together, and finds the refused one by the number of answers before it.
#include "control/control_session.hpp"

#include <algorithm>
#include <utility>

#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "mysql/server_error.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

std::string joined(const ControlStatements& statements, std::size_t first) {
  std::string text;
  for (std::size_t i = first; i < statements.size(); ++i) {
    text += text.empty() ? "" : "; ";
    text += statements[i].text;
  }
  return text;
}

const std::string& shown(const ControlStatement& statement) noexcept {
  return statement.shown.empty() ? statement.text : statement.shown;
}

// Which statement of several was under way is unknown: names the one that the caller wanted.
Error session_error(const Error& error, const ControlStatements& statements) {
  const auto wanted = std::ranges::find(statements, Purpose::change, &ControlStatement::purpose);
  return {error.code, error.context + ": " + shown(wanted == statements.end() ? statements.front() : *wanted)};
}

}  // namespace

asio::awaitable<Result<std::unique_ptr<ControlSession>>> ControlSession::connect(asio::any_io_executor executor,
                                                                                 ConnectOptions options,
                                                                                 Deadline deadline) {
  auto key = options.server;
  const auto expected = options.expected_identity;
  auto session = co_await Session::connect(std::move(executor), std::move(options), deadline);
  if (!session) {
    co_return session.error();
  }
  std::unique_ptr<ControlSession> control(new ControlSession(std::move(*session), std::move(key)));
  const auto learned = co_await control->learn_server(deadline);
  if (!learned) {
    co_return learned.error();
  }
  if (expected && !is_same_server(*expected, control->identity_)) {
    co_return make_error(Errc::wrong_server, control->key_.to_string() + ": expected " + to_string(*expected) +
                                                 ", found " + to_string(control->identity_));
  }
  co_return std::move(control);
}

Error ControlSession::refused(const StatementError& failure, const ControlStatement& statement) const {
  auto error = failure.error;
  const auto server = key_.to_string() + ": ";
  auto reason = error.context.starts_with(server) ? error.context.substr(server.size()) : error.context;
  if (!statement.shown.empty()) {
    reason = "error " + std::to_string(failure.number) + " (its text is left out, since it may quote the password)";
  }
  error.context = server + shown(statement) + ": " + reason;
  const auto privilege = privilege_for(statement.need, version_);
  if (error.code == Errc::access_denied && !privilege.empty()) {
    error.context += "; needed: " + grant_text(privilege, account_);
  }
  return error;
}

asio::awaitable<Result<std::vector<ResultSet>>> ControlSession::ask(ControlStatements statements, Deadline deadline) {
  auto text = joined(statements, 0);
  auto answer = co_await session_->query(std::move(text), deadline);
  if (!answer) {
    co_return session_error(answer.error(), statements);
  }
  if (answer->failure) {
    co_return refused(*answer->failure, statements[answer->results.size()]);
  }
  co_return std::move(answer->results);
}

asio::awaitable<Result<void>> ControlSession::run(ControlStatements statements, Deadline deadline) {
  std::optional<Error> first_error;
  std::size_t next = 0;
  while (next < statements.size()) {
    auto text = joined(statements, next);
    const auto answer = co_await session_->query(std::move(text), deadline);
    if (!answer) {
      co_return first_error ? *first_error : session_error(answer.error(), statements);
    }
    if (!answer->failure) {
      break;
    }
    next += answer->results.size();
    const auto& statement = statements[next++];
    if (std::ranges::find(statement.fulfilled_by, answer->failure->number) != statement.fulfilled_by.end()) {
      continue;
    }
    if (!first_error) {
      first_error = refused(*answer->failure, statement);
      statements.erase(statements.begin(), statements.begin() + static_cast<std::ptrdiff_t>(next));
      std::erase_if(statements, [](const ControlStatement& each) { return each.purpose != Purpose::restore; });
      next = 0;
    }
  }
  co_return first_error ? Result<void>(*first_error) : Result<void>();
}

asio::awaitable<Result<void>> ControlSession::learn_server(Deadline deadline) {
  const auto greeting = parse_server_version(session_->server_version(), "");
  if (greeting.is_binlog_server()) {
    co_return make_error(Errc::unsupported, key_.to_string() + ": a MaxScale binlog server cannot be changed");
  }
  ControlStatements statements;
  statements.push_back({.text = std::string(control_session_settings(greeting))});
  statements.push_back({.text = std::string(version_statement())});
  statements.push_back({.text = state_variable_names_statement()});
  statements.push_back({.text = "SELECT CURRENT_USER()"});
  const auto answers = co_await ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  const auto& version = (*answers)[1];
  const auto& account = (*answers)[3];
  if (version.empty() || account.empty()) {
    co_return make_error(Errc::unsupported, key_.to_string() + ": the server does not tell its version");
  }
  version_ = parse_server_version(version.row(0).text("version"), version.row(0).text("version_comment"));
  variables_ = decode_names((*answers)[2]);
  const auto& variables = (*answers)[2];
  identity_ = decode_identity(variables);
  has_performance_schema_ = value_of(variables, "performance_schema") == "ON";
  account_ = account.row(0).text(std::size_t{0});
  co_return Result<void>();
}

}  // namespace topology::mysql
