// The public face of a session: cancellation does not throw inside, and a dead session answers at once.
#include "topology/mysql/session.hpp"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <utility>

#include "mysql/connection.hpp"
#include "mysql/server_error.hpp"
#include "mysql/without_throwing.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

char to_upper(char letter) noexcept {
  return letter >= 'a' && letter <= 'z' ? static_cast<char>(letter - 'a' + 'A') : letter;
}

bool contains_word(std::string_view statement, std::string_view upper_word) noexcept {
  return !std::ranges::search(statement, upper_word, {}, to_upper).empty();
}

// A server's complaint about the syntax quotes the statement.
bool may_hold_secret(std::string_view statement) noexcept {
  return contains_word(statement, "PASSWORD") || contains_word(statement, "IDENTIFIED");
}

}  // namespace

Session::Session(std::shared_ptr<Connection> connection) noexcept : connection_(std::move(connection)) {}

Session::~Session() {
  connection_->shut();
}

asio::awaitable<Result<std::unique_ptr<Session>>> Session::connect(asio::any_io_executor executor,
                                                                   ConnectOptions options, Deadline deadline) {
  auto connection = std::make_shared<Connection>(executor, options);
  auto operation = connection->connect(deadline);
  auto connected = co_await without_throwing(std::move(operation));
  // MySQL 8.4 may refuse an unknown user with this error (seen on 8.4.2).
  constexpr unsigned plugin_not_loaded = 1524;
  const auto is_refused = [](const auto& attempt) {
    return !attempt && (attempt.error().code == Errc::access_denied || attempt.error().number == plugin_not_loaded);
  };
  while (is_refused(connected) && options.fall_back()) {
    connection = std::make_shared<Connection>(executor, options);
    auto second = connection->connect(deadline);
    const auto again = co_await without_throwing(std::move(second));
    connected = is_refused(again) ? connected : again;  // a timeout says nothing about the account
  }
  if (!connected) {
    auto error = connected.error();
    error.context += is_refused(connected) && !options.refusal_note.empty() ? "; " + options.refusal_note : "";
    co_return error;
  }
  co_return std::unique_ptr<Session>(new Session(std::move(connection)));
}

asio::awaitable<Result<StatementResults>> Session::query(std::string statements, Deadline deadline) {
  const auto connection = connection_;
  auto operation = connection->query(std::move(statements), Connection::Pacing::none, deadline);
  co_return co_await without_throwing(std::move(operation));
}

asio::awaitable<Result<StatementResults>> Session::poll(std::string statements, Deadline deadline) {
  const auto connection = connection_;
  auto operation = connection->query(std::move(statements), Connection::Pacing::learned, deadline);
  co_return co_await without_throwing(std::move(operation));
}

asio::awaitable<Result<ResultSet>> Session::execute(std::string statement, Deadline deadline) {
  const bool secret = may_hold_secret(statement);
  auto results = co_await query(std::move(statement), deadline);
  if (!results) {
    co_return results.error();
  }
  if (results->failure) {
    const bool hide = secret && results->failure->number == server_errno::syntax_error;
    co_return hide ? make_error(Errc::query_failed, connection_->options().server.to_string() +
                                                        ": syntax error in a statement with a password")
                   : results->failure->error;
  }
  co_return results->results.empty() ? ResultSet() : std::move(results->results.front());
}

asio::awaitable<Result<void>> Session::ping(Deadline deadline) {
  const auto connection = connection_;
  auto operation = connection->ping(deadline);
  co_return co_await without_throwing(std::move(operation));
}

asio::awaitable<void> Session::close(Deadline deadline) {
  const auto connection = connection_;
  auto operation = connection->close(deadline);
  const auto closed = co_await without_throwing(std::move(operation));
  static_cast<void>(closed);
}

void Session::set_lost_handler(std::function<void()> handler) {
  connection_->set_lost_handler(std::move(handler));
}

void Session::set_liveness_interval(std::chrono::milliseconds interval) noexcept {
  connection_->set_liveness_interval(interval);
}

bool Session::is_alive() const noexcept {
  return connection_->is_alive();
}

std::string_view Session::server_version() const noexcept {
  return is_alive() ? connection_->client()->server_version() : "";
}

std::string Session::address() const {
  sockaddr_storage address{};
  socklen_t size = sizeof address;
  auto* const generic = reinterpret_cast<sockaddr*>(&address);
  std::array<char, NI_MAXHOST> text{};
  const bool is_known = is_alive() && ::getpeername(connection_->client()->socket(), generic, &size) == 0 &&
                        ::getnameinfo(generic, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0;
  return is_known ? text.data() : "";
}

bool Session::uses_old_address() const noexcept {
  return connection_->uses_old_address();
}

std::chrono::microseconds Session::round_trip() const noexcept {
  return connection_->round_trip();
}

std::uint64_t Session::connection_id() const noexcept {
  return is_alive() ? connection_->client()->connection_id() : 0;
}

std::string_view Session::tls_cipher() const noexcept {
  return is_alive() ? connection_->client()->tls_cipher() : "";
}

std::string Session::tls_key() const {
  return is_alive() ? connection_->tls_key() : "";
}

}  // namespace topology::mysql
