// Sorts the ways in which connecting fails.
#include "detection/contact.hpp"

#include <array>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <tuple>
#include <utility>

#include "mysql/blocking_calls.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "mysql/server_error.hpp"

namespace topology {

namespace asio = boost::asio;
using asio::ip::tcp;

namespace {

Contact contact_of(const boost::system::error_code& error) noexcept {
  if (error == asio::error::connection_refused || error == asio::error::connection_reset) {
    return Contact::refused;
  }
  return error == asio::error::host_unreachable || error == asio::error::network_unreachable ? Contact::unreachable
                                                                                             : Contact::timed_out;
}

// Closes the socket at the deadline, unless the returned timer is destroyed before. The handler shares the socket
// because it may be queued already.
asio::steady_timer close_at(const std::shared_ptr<tcp::socket>& socket, mysql::Deadline deadline) {
  asio::steady_timer timer(socket->get_executor(), deadline);
  timer.async_wait([socket](boost::system::error_code error) {
    if (!error) {
      boost::system::error_code ignored;
      socket->close(ignored);
    }
  });
  return timer;
}

// The system's own error, which the client library may hide behind one number.
asio::awaitable<boost::system::error_code> connect_socket(std::shared_ptr<tcp::socket> socket, InstanceKey server,
                                                          mysql::Deadline deadline) {
  const auto addresses = co_await mysql::resolve(server.hostname, deadline);
  boost::system::error_code unusable;
  const auto address =
      addresses && !addresses->empty() ? asio::ip::make_address(addresses->front(), unusable) : asio::ip::address();
  if (!addresses || addresses->empty() || unusable) {
    co_return make_error_code(asio::error::host_unreachable);
  }
  const auto timer = close_at(socket, deadline);
  const tcp::endpoint endpoint(address, server.port);
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto [error] = co_await socket->async_connect(endpoint, token);
  co_return error;
}

}  // namespace

mysql::ConnectOptions connect_options(const InstanceKey& server, const mysql::ProbeSettings& settings) {
  return settings.connect_options(server);
}

asio::awaitable<std::optional<ServerIdentity>> read_identity(mysql::Session& session, mysql::Deadline deadline) {
  std::string statement(mysql::variable_names_statement());
  const auto variables = co_await session.execute(std::move(statement), deadline);
  co_return variables ? std::optional(mysql::decode_identity(*variables)) : std::nullopt;
}

asio::awaitable<ContactOutcome> try_contact(asio::any_io_executor executor, mysql::ConnectOptions options,
                                            mysql::Deadline deadline) {
  const auto server = options.server;
  const auto expected = options.expected_identity;
  auto session = co_await mysql::Session::connect(executor, std::move(options), deadline);
  ContactOutcome outcome;
  if (session && expected && (*session)->uses_old_address()) {
    const auto found = co_await read_identity(**session, deadline);
    if (found && !is_same_server(*expected, *found)) {
      outcome.attempt.contact = Contact::unreachable;
      outcome.attempt.message = server.to_string() + ": its old address leads to " + to_string(*found);
      co_return outcome;
    }
    if (!(*session)->is_alive()) {
      outcome.attempt.contact = Contact::greeted;
      co_return outcome;
    }
  }
  if (session) {
    outcome.attempt.contact = Contact::answered;
    outcome.session = std::move(*session);
    co_return outcome;
  }
  const auto& error = session.error();
  outcome.attempt.error_number = error.number;
  outcome.attempt.message = error.message();
  if (expected && error.code == Errc::access_denied) {
    // The known server accepted the account, so this is most likely another one.
    const auto host = co_await mysql::resolve_host(server.hostname, deadline);
    outcome.attempt.contact = host && host->is_old ? Contact::unreachable : Contact::rejected;
  } else if (is_from_server(error) || error.code == Errc::tls_failed || error.code == Errc::unsupported ||
             error.code == Errc::access_denied) {
    outcome.attempt.contact = Contact::rejected;
  } else if (error.code == Errc::name_resolution) {
    outcome.attempt.contact = Contact::unreachable;
  } else if (error.code == Errc::connection_failed) {
    const bool was_connected = error.number == mysql::server_errno::client_server_lost ||
                               error.number == mysql::server_errno::shutdown_in_progress;
    outcome.attempt.contact = Contact::refused;
    if (!was_connected && !error.is_port_closed) {
      const auto socket = std::make_shared<tcp::socket>(executor);
      const auto cause = co_await connect_socket(socket, server, deadline);
      outcome.attempt.contact = contact_of(cause);
    }
  }
  co_return outcome;
}

// Three bytes of length, sequence number 0, protocol version 10 (MySQL client/server protocol,
// "Protocol::HandshakeV10").
asio::awaitable<bool> await_greeting(std::shared_ptr<tcp::socket> socket, InstanceKey server,
                                     mysql::Deadline deadline) {
  if (co_await connect_socket(socket, std::move(server), deadline)) {
    co_return false;
  }
  const auto timer = close_at(socket, deadline);
  std::array<unsigned char, 5> start{};
  const auto buffer = asio::buffer(start);
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto [error, size] = co_await asio::async_read(*socket, buffer, token);
  co_return !error && start[3] == 0 && start[4] == 10;
}

}  // namespace topology
