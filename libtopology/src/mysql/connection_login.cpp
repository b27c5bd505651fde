// Logs a connection in: tries the addresses of its server, decides about TLS, and explains a failure.
#include <cerrno>
#include <system_error>
#include <utility>

#include "core/error_numbers.hpp"
#include "mysql/abandoned_statements.hpp"
#include "mysql/blocking_calls.hpp"
#include "mysql/connection.hpp"
#include "mysql/server_error.hpp"
#include "mysql/without_sigpipe.hpp"
#include "net/try.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

WithTls first_tls(TlsMode mode) noexcept {
  switch (mode) {
    case TlsMode::off:
      return WithTls::no;
    case TlsMode::preferred:
    case TlsMode::verify_if_offered:
      return WithTls::if_offered;
    case TlsMode::required:
    case TlsMode::verify_ca:
    case TlsMode::verify_identity:
      return WithTls::yes;
  }
  return WithTls::no;
}

}  // namespace

asio::awaitable<Result<void>> Session::Connection::connect(Deadline deadline) {
  const bool is_preferred = options_.tls.mode == TlsMode::preferred;
  Result<void> connected;
  if (const auto last = find_failed_handshake(options_); last && !is_preferred) {
    connected = co_await connect_anonymously(*last, deadline);
  } else if (last && last->is_in_backoff) {
    connected = last->error;
  }
  if (connected) {
    connected = co_await connect_anyhow(first_tls(options_.tls.mode), deadline);
  }
  // An old server may offer only versions of TLS that the library refuses. Whoever could make an unverified handshake
  // fail could also remove the offer.
  if (!connected && connected.error().code == Errc::tls_failed && is_preferred) {
    const auto with_tls = connected.error().context;
    connected = co_await connect_anyhow(WithTls::no, deadline);
    if (!connected) {
      auto refusal = connected.error();
      refusal.context += "; and with TLS: " + with_tls;
      connected = refusal;
    }
  }
  if (connected || connected.error().is_port_closed) {  // a restart also resets the server's count
    forget_failed_handshakes(options_.server);
  }
  if (connected) {
    watch_socket();
  } else {
    shut();
  }
  co_return connected;
}

// Finds out whether TLS would fail again, without aborting a handshake: it accepts any certificate, and logs in as a
// user that does not exist. Even during a backoff it connects, because a refusal counts as a sign of life.
asio::awaitable<Result<void>> Session::Connection::connect_anonymously(FailedHandshake last, Deadline deadline) {
  auto credentials = std::exchange(options_.credentials, {"orchestrator-tls-check", ""});
  is_anonymous_ = true;
  const auto tried = co_await connect_anyhow(last.is_in_backoff ? WithTls::no : WithTls::if_offered, deadline);
  is_anonymous_ = false;
  options_.credentials = std::move(credentials);
  const auto offers_tls = client_ ? client_->offers_tls() : std::nullopt;
  if (!tried && (!offers_tls || tried.error().code == Errc::tls_failed || tried.error().code == Errc::canceled)) {
    co_return tried;
  }
  if (const auto refusal = tls_refusal()) {
    note_completed_handshake(options_, *refusal);
    co_return *refusal;
  }
  const bool is_untested = last.is_in_backoff && offers_tls == true;
  co_return is_untested ? Result<void>(last.error) : Result<void>();
}

asio::awaitable<Result<void>> Session::Connection::connect_anyhow(WithTls tls, Deadline deadline) {
  auto host = co_await resolve_host(options_.server.hostname, deadline);
  if (!host) {
    co_return Error{host.error().code, options_.server.to_string() + ": " + host.error().context};
  }
  uses_old_address_ = host->is_old;
  if (verifies_name(options_.tls)) {
    // The library checks the certificate against the text it connects to.
    host->addresses.assign(1, options_.server.hostname);
  }
  Result<void> connected = make_error(Errc::name_resolution, options_.server.to_string());
  for (const auto& address : host->addresses) {
    connected = co_await connect_to(address, tls, deadline);
    // A server that has answered, if only that it has too many connections, is not looked for elsewhere.
    if (connected || connected.error().code != Errc::connection_failed || proves_alive(connect_errno_)) {
      break;
    }
  }
  if (!connected && host->addresses.size() > 1) {  // the last one does not speak for the others
    connected = Error{connected.error().code, connected.error().context, connected.error().number};
  }
  co_return connected;
}

asio::awaitable<Result<void>> Session::Connection::connect_to(std::string host, WithTls tls, Deadline deadline) {
  shut();
  client_ = make_connection_without_sigpipe();
  // The failure detector reads the greeting through a socket of its own, so this hides no sign of life.
  while (must_hold_back_login(options_)) {
    const auto paused = co_await pause(std::chrono::milliseconds(20), deadline);
    if (paused != Ended::by_itself || std::chrono::steady_clock::now() >= deadline) {
      co_return lost(paused == Ended::by_itself ? Ended::timed_out : paused);
    }
  }
  using OnFailure = CertificateCheck::OnFailure;
  check_ =
      std::make_shared<CertificateCheck>(options_, is_anonymous_ ? OnFailure::complete_handshake : OnFailure::abort);
  ConnectAttempt attempt{std::move(host), tls, is_anonymous_, check_};
  CO_TRY_ASSIGN(const auto started, co_await start_connect(std::move(attempt), deadline));
  const WaitFor wait = started;
  // The library drops the cause of a TCP handshake that fails late (tried on Connector/C 3.3.20), and finding it out
  // would cost the failure detector another round trip. Only a name may have further addresses for the library to try.
  awaits_tcp_handshake_ = wait.write && !verifies_name(options_.tls);
  const auto ended = co_await drive(wait, deadline);
  handshake_blocks_ = awaits_tcp_handshake_ = false;
  end_operation();
  if (ended == Ended::not_connected) {
    connect_errno_ = server_errno::client_cannot_connect;
    const auto cause = describe_error(connect_errno_, std::generic_category().message(socket_errno_));
    co_return Error{.code = make_error_code(Errc::connection_failed),
                    .context = options_.server.to_string() + ": " + cause,
                    .number = connect_errno_,
                    .is_port_closed = socket_errno_ == ECONNREFUSED};
  }
  if (ended == Ended::timed_out && client_.use_count() == 1 && client_->offers_tls().has_value()) {
    note_unanswered_login(options_, client_);
  }
  if (ended != Ended::by_itself) {
    co_return lost(ended);
  }
  connect_errno_ = client_->error_number();
  const auto refusal = is_anonymous_ ? std::nullopt : tls_refusal();
  if (connect_errno_ == 0 && !refusal) {
    co_return Result<void>();
  }
  const auto error = refusal ? *refusal : connect_error();
  if (error.code == Errc::tls_failed) {
    note_failed_handshake(options_, error);
  }
  co_return error;
}

asio::awaitable<Result<WaitFor>> Session::Connection::start_connect(ConnectAttempt attempt, Deadline deadline) {
  handshake_blocks_ = client_->connect_may_block(attempt.tls) || verifies_name(options_.tls);
  if (!handshake_blocks_) {
    co_return client_->start_connect(options_, attempt);
  }
  // A near server may be connected to and have greeted at once; and a name to verify is looked up by the library.
  BlockingCall call = [options = options_, attempt](ClientConnection& client) {
    return client.start_connect(options, attempt);
  };
  co_return co_await call_blocking(std::move(call), deadline);
}

// What the TLS options do not allow, of all that the last attempt has seen.
std::optional<Error> Session::Connection::tls_refusal() const {
  const bool lacks_tls = first_tls(options_.tls.mode) == WithTls::yes && client_->offers_tls() == false;
  if (!lacks_tls && check_->error().empty()) {
    return std::nullopt;
  }
  const auto cause = lacks_tls ? "the server does not offer TLS" : "its certificate is refused: " + check_->error();
  return Error{make_error_code(Errc::tls_failed), options_.server.to_string() + ": " + cause, server_errno::client_tls};
}

Error Session::Connection::connect_error() const {
  auto context = options_.server.to_string();
  // In TLS 1.3 the client's handshake ends before the server has checked its certificate (RFC 8446, section 2), and the
  // libraries then report only that the connection has been closed.
  const auto code = classify_connect_error(connect_errno_);
  if (code == Errc::connection_failed && !proves_alive(connect_errno_) && !options_.tls.certificate_file.empty() &&
      !check_->key().empty()) {
    context += ": the server has ended the TLS handshake, and probably refuses " + options_.tls.certificate_file;
    return {make_error_code(Errc::tls_failed), context, server_errno::client_tls};
  }
  if (code == Errc::access_denied) {
    context += " as user '" + options_.credentials.user + "'";
  }
  context += ": " + describe_error(connect_errno_, client_->error_text());
  if (connect_errno_ == server_errno::connector_plugin_not_allowed) {
    context +=
        "; it would get the password itself, which is sent only to a server whose certificate and name are "
        "verified over TLS: let the account authenticate by a plugin that hashes the password";
    return {make_error_code(code), context, connect_errno_};
  }
  const auto missing = code == Errc::access_denied || code == Errc::unsupported ? missing_client_plugins() : "";
  if (!missing.empty()) {
    context += "; authentication plugins that cannot be loaded from " + client_plugin_directory() + ": " + missing +
               " (" + client_plugin_package() + ")";
  }
  return {.code = make_error_code(code),
          .context = context,
          .number = connect_errno_,
          .is_port_closed = client_->is_port_closed()};
}

}  // namespace topology::mysql
