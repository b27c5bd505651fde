// One connection of an HTTP/1.1 client, in the clear or with TLS.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/system/error_code.hpp>
#include <boost/system/result.hpp>
#include <chrono>
#include <cstddef>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>

#include "net/connect.hpp"
#include "net/http_message.hpp"
#include "net/tls.hpp"

namespace orchestrator::net {

// How a server is reached.
struct HttpServer {
  HostPort address;
  std::shared_ptr<boost::asio::ssl::context> tls{};  // null: in the clear
  CertificateCheck check = CertificateCheck::required;
  std::string certificate_name{};  // that the certificate must have; empty: the address's host
  // When the other host is silent for so long although something is expected of it, the connection ends; zero: never.
  std::chrono::milliseconds vanished_after{0};
  std::string socket_path{};  // of a Unix socket that is connected to instead of the address
};

// Why there is no connection. Nothing of a request was sent.
struct ConnectError {
  using Stage = ConnectStage;
  Stage stage;
  boost::system::error_code code{};   // asio::error::timed_out at the deadline
  std::string certificate_problem{};  // why the server's certificate was refused, if it was

  [[nodiscard]] bool is_timeout() const noexcept;
  // True when the connection ended during the TLS handshake, without a word why.
  [[nodiscard]] bool was_cut() const noexcept;
};

// Why there is no answer.
struct ExchangeError {
  enum class Cause {
    timed_out,  // the deadline passed, or the other host vanished
    ended,      // the other side closed the connection before the answer was complete
    broken,     // another error of the connection
    too_long,   // the answer is over a limit
    malformed,  // the answer is not HTTP
  } cause = Cause::broken;
  boost::system::error_code code{};
  boost::system::error_code not_sent{};  // set when the request did not leave as a whole
};

// Boost.System calls it when the value of a failed result is read.
[[noreturn]] inline void throw_exception_from_error(const ExchangeError& error, const boost::source_location&) {
  throw std::runtime_error("no HTTP response: " + error.code.message());
}

// Connect once, then exchange one request at a time while is_reusable(). Its coroutines run on the executor, a strand,
// and may be cancelled, after which the connection is of no more use. An exchange follows no redirect and passes over
// interim answers (RFC 9110, section 15.2).
class HttpConnection {
 public:
  HttpConnection(const boost::asio::any_io_executor& executor, HttpServer server);
  HttpConnection(const HttpConnection&) = delete;
  HttpConnection& operator=(const HttpConnection&) = delete;
  ~HttpConnection();

  [[nodiscard]] boost::asio::any_io_executor executor() const;
  [[nodiscard]] const HttpServer& server() const noexcept;

  [[nodiscard]] boost::asio::awaitable<std::optional<ConnectError>> connect(Deadline deadline);

  // The request outlives the coroutine.
  [[nodiscard]] boost::asio::awaitable<boost::system::result<HttpResponse, ExchangeError>> exchange(
      const HttpRequest& request, std::size_t max_body_bytes, Deadline deadline);

  // After an answer: the server keeps the connection open and has sent nothing since.
  [[nodiscard]] bool is_reusable();
  // Ends what is under way.
  void close() noexcept;

 private:
  struct Impl;
  const std::unique_ptr<Impl> impl_;
};

}  // namespace orchestrator::net
