// Sends statements together, and finds the refused one by the number of answers before it.
#include "control/control_session.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "control/decode_state.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "mysql/server_error.hpp"
#include "net/try.hpp"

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

// Which statement of several was under way is unknown: names the one that the caller wanted.
Error session_error(const Error& error, const ControlStatements& statements) {
  const auto wanted = std::ranges::find(statements, Purpose::change, &ControlStatement::purpose);
  auto text = shown(wanted == statements.end() ? statements.front() : *wanted);
  if (constexpr std::size_t longest_query = 60; text.starts_with("SELECT ") && text.size() > longest_query) {
    text.replace(text.rfind(' ', longest_query), std::string::npos, " ...");
  }
  return {error.code, error.context + ": " + text};
}

// The errors of the clone plugin name only the account. The parser's quote the statement or a part of it.
bool may_quote_password(const ControlStatement& statement, unsigned number) {
  // ER_PARSE_ERROR, ER_INVALID_CHARACTER_STRING, ER_WRONG_STRING_LENGTH, ER_WRONG_VALUE, ER_CANNOT_CONVERT_STRING
  constexpr std::array quoting{1064U, 1300U, 1470U, 1525U, 3854U};
  return !statement.shown.empty() && (statement.need != Need::clone || std::ranges::count(quoting, number) > 0);
}

}  // namespace

ControlStatements state_statements(const ConnectedServer& server) {
  return {{.text = state_variables_statement(server.variables)},
          {.text = std::string(dialect_for(server.version).channels), .need = Need::replication_status},
          {.text = std::string(status_statement())}};
}

ControlStatement log_position_statement(const ConnectedServer& server) {
  return {.text = std::string(dialect_for(server.version).binlog_position)};
}

asio::awaitable<Result<std::unique_ptr<ControlBackend>>> ControlSession::connect(asio::any_io_executor executor,
                                                                                 ConnectOptions options,
                                                                                 Deadline deadline) {
  auto key = options.server;
  const auto expected = options.expected_identity;
  const auto timeout = deadline - std::chrono::steady_clock::now();
  const auto queries = std::exchange(options.first_queries, {});
  options.enables_autocommit = false;
  std::shared_ptr<Session> session;
  if (options.held_session) {
    session = co_await options.held_session();
  }
  if (!session) {
    CO_TRY_ASSIGN(auto connected, co_await Session::connect(executor, options, deadline));
    session = std::move(connected);
  }
  std::unique_ptr<ControlSession> control(new ControlSession(std::move(session)));
  control->server.key = std::move(key);
  control->server.connection_id = control->session_->connection_id();
  // The lock marks the session as ours for a later fence. It is sent as a question, because Galera may refuse it.
  control->questions_.push_back({.text = "DO GET_LOCK(CONCAT('orchestrator-', CONNECTION_ID()), 0)"});
  for (const auto& query : queries) {
    control->questions_.push_back({.text = query});
  }
  const auto limit = std::max(deadline, std::chrono::steady_clock::now());  // the login may have had network time
  const auto learned = co_await control->learn_server(limit);
  // A query that waits for a lock must not make the server seem silent.
  if (!learned && learned.error().code == Errc::timeout && !queries.empty()) {
    const auto later = std::chrono::steady_clock::now() + timeout;
    co_return co_await connect(std::move(executor), std::move(options), later);
  }
  if (!learned) {
    co_return learned.error();
  }
  if (expected && !is_same_server(*expected, control->server.identity)) {
    co_return make_error(Errc::wrong_server, control->server.key.to_string() + ": expected " + to_string(*expected) +
                                                 ", found " + to_string(control->server.identity));
  }
  co_return std::unique_ptr<ControlBackend>(std::move(control));
}

Error ControlSession::refused(const StatementError& failure, const ControlStatement& statement) const {
  auto error = failure.error;
  const auto name = server.key.to_string() + ": ";
  auto reason = error.context.starts_with(name) ? error.context.substr(name.size()) : error.context;
  if (may_quote_password(statement, failure.number)) {
    reason = "error " + std::to_string(failure.number) + " (its text is left out, since it may quote the password)";
  }
  error.context = name + shown(statement) + ": " + reason;
  const auto privilege = privilege_for(statement.need, server.version);
  if (error.code == Errc::access_denied && !privilege.empty()) {
    error.context += "; needed: " + grant_text(privilege, server.account);
  }
  return error;
}

// A question that the server refuses is asked again by whoever wants its answer, and fails then.
asio::awaitable<Result<StatementResults>> ControlSession::exchange(const ControlStatements& statements,
                                                                   std::size_t first,
                                                                   const ControlStatements& questions,
                                                                   Deadline deadline) {
  answers_.clear();
  auto text = joined(statements, first) + (questions.empty() ? "" : "; " + joined(questions, 0));
  const auto begun = std::chrono::steady_clock::now();
  auto answer = co_await session_->query(std::move(text), deadline);
  if (!answer) {
    co_return answer;
  }
  answered_at_ = std::chrono::steady_clock::now();
  if (round_trip.count() == 0 || answered_at_ - begun < round_trip) {
    round_trip = answered_at_ - begun;
  }
  if (const auto own = statements.size() - first; !questions.empty() && answer->results.size() >= own) {
    for (auto at = own; at < std::min(answer->results.size(), own + questions.size()); ++at) {
      answers_.emplace(questions[at - own].text, std::move(answer->results[at]));
    }
    answer->results.resize(own);
    answer->failure.reset();
  }
  co_return answer;
}

std::vector<ResultSet> ControlSession::take_answers(const ControlStatements& statements) {
  const auto lifetime = std::chrono::milliseconds(10) + 2 * round_trip;  // the caller may await another session first
  std::vector<ResultSet> results;
  if (session_->is_alive() && std::chrono::steady_clock::now() - answered_at_ < lifetime &&
      std::ranges::all_of(statements, [this](const ControlStatement& each) { return answers_.contains(each.text); })) {
    for (const auto& statement : statements) {
      results.push_back(std::move(answers_.extract(statement.text).mapped()));
    }
  }
  return results;
}

asio::awaitable<Result<std::vector<ResultSet>>> ControlSession::ask(ControlStatements statements, Deadline deadline) {
  const auto questions = std::exchange(questions_, {});
  if (auto known = take_answers(statements); !known.empty()) {
    co_return known;
  }
  auto answer = co_await exchange(statements, 0, questions, deadline);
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
  auto questions = std::exchange(questions_, {});
  while (next < statements.size()) {
    const auto answer = co_await exchange(statements, next, questions, deadline);
    if (!answer) {
      co_return first_error ? *first_error : session_error(answer.error(), statements);
    }
    if (!answer->failure) {
      break;
    }
    next += answer->results.size();
    const auto& statement = statements[next++];
    if (std::ranges::contains(statement.fulfilled_by, answer->failure->number)) {
      continue;
    }
    if (!first_error) {
      first_error = refused(*answer->failure, statement);
      statements.erase(statements.begin(), statements.begin() + static_cast<std::ptrdiff_t>(next));
      std::erase_if(statements, [](const ControlStatement& each) { return each.purpose != Purpose::restore; });
      questions.clear();
      next = 0;
    }
  }
  co_return first_error ? Result<void>(*first_error) : Result<void>();
}

asio::awaitable<Result<Executed>> ControlSession::execute_until_refused(const Change& /*change*/,
                                                                        ControlStatements statements,
                                                                        Deadline deadline) {
  const ControlStatements no_questions;
  const auto answer = co_await exchange(statements, 0, no_questions, deadline);
  if (!answer) {
    co_return session_error(answer.error(), statements);
  }
  Executed executed{answer->results.size()};
  if (answer->failure) {
    executed.refusal = refused(*answer->failure, statements[executed.count]);
  }
  co_return executed;
}

asio::awaitable<Result<void>> ControlSession::learn_server(Deadline deadline) {
  const auto greeting = parse_server_version(session_->server_version(), "");
  if (greeting.is_binlog_server()) {
    co_return make_error(Errc::unsupported, server.key.to_string() + ": a MaxScale binlog server cannot be changed");
  }
  ControlStatements statements;
  statements.push_back({.text = std::string(control_session_settings(greeting))});
  statements.push_back({.text = std::string(version_statement())});
  statements.push_back({.text = state_variable_names_statement()});
  statements.push_back({.text = "SELECT CURRENT_USER()"});
  CO_TRY_ASSIGN(const auto answers, co_await ask(std::move(statements), deadline));
  const auto& version = (answers)[1];
  const auto& account = (answers)[3];
  if (version.empty() || account.empty()) {
    co_return make_error(Errc::unsupported, server.key.to_string() + ": the server does not tell its version");
  }
  server.version = parse_server_version(version.row(0).text("version"), version.row(0).text("version_comment"));
  server.variables = decode_names((answers)[2]);
  const auto& variables = (answers)[2];
  server.identity = decode_identity(variables);
  server.has_performance_schema = value_of(variables, "performance_schema") == "ON";
  server.account = account.row(0).text(std::size_t{0});
  co_return Result<void>();
}

asio::awaitable<Result<ServerState>> ControlSession::read_state(Deadline deadline) {
  auto statements = state_statements(server);
  CO_TRY_ASSIGN(const auto answers, co_await ask(std::move(statements), deadline));
  const StateRows rows{(answers)[0], (answers)[1], (answers)[2]};
  co_return decode_state(server.key, server.version, rows, server.is_outside);
}

asio::awaitable<Result<BinlogCoordinates>> ControlSession::read_log_position(Deadline deadline) {
  auto question = log_position_statement(server);
  CO_TRY_ASSIGN(const auto rows, co_await ask_one(*this, std::move(question), deadline));
  co_return rows.empty() ? BinlogCoordinates() : decode_log_position(rows.row(0));
}

asio::awaitable<Result<bool>> ControlSession::is_commit_blocked(Deadline deadline) {
  constexpr unsigned lock_wait_timeout = 1205;
  auto statements = commit_probe_statements(server.version);
  const auto probed = co_await run(std::move(statements), deadline);
  if (probed) {
    co_return false;
  }
  co_await session_->close(deadline);  // it is left in the XA transaction
  co_return probed.error().number == lock_wait_timeout ? Result<bool>(true) : Result<bool>(probed.error());
}

// A wait for a position gives the number of events, -1 after its limit, and NULL while the applier is stopped.
asio::awaitable<Result<bool>> ControlSession::wait(Applied wanted, Deadline deadline) {
  const auto limit = server_limit(deadline);
  const bool by_gtid = wanted.coordinates.empty();
  ControlStatement question{
      .text = by_gtid ? wait_statement(server.version, wanted.transactions, limit)
                      : position_wait_statement(server.version, wanted.channel, wanted.coordinates, limit)};
  CO_TRY_ASSIGN(const auto rows, co_await ask_one(*this, std::move(question), deadline));
  const auto answer = rows.empty() ? std::string_view() : rows.row(0).text(std::size_t{0});
  co_return by_gtid ? answer == "0" : !answer.empty() && answer != "-1";
}

}  // namespace topology::mysql
