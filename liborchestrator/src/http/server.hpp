// An HTTP/1.1 server: listens, reads requests within limits, writes the answers of one handler.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "http/error.hpp"
#include "http/message.hpp"

namespace orchestrator::http {

// What one client may take. Beyond the sizes he gets 413, 414, 431 or 503 and his connection is closed; beyond the
// times it is closed without an answer, as net/http does.
struct Limits {
  std::size_t header_bytes = 16 * 1024;
  std::size_t target_bytes = 8 * 1024;
  std::size_t body_bytes = 1024 * 1024;
  // A body up to this size is always read. Larger ones need a trusted caller and share pending_body_bytes.
  std::size_t small_body_bytes = 16 * 1024;
  std::size_t pending_body_bytes = 32 * 1024 * 1024;
  // Larger answers share pending_answer_bytes until their clients have read them. One is always sent.
  std::size_t small_answer_bytes = 1024 * 1024;
  std::size_t pending_answer_bytes = 64 * 1024 * 1024;
  std::size_t connections = 1024;  // at the limit, a new one replaces the one that has been stalled longest
  std::chrono::milliseconds header_time{10'000};  // from a connection or a request's first byte to its last header
  std::chrono::milliseconds body_time{30'000};
  std::chrono::milliseconds idle_time{60'000};   // between requests
  std::chrono::milliseconds stall_time{30'000};  // without progress while an answer is written
};

enum class ClientCertificates { ignored, verified_if_given };

struct TlsOptions {
  std::string certificate_file;  // PEM, with the chain
  std::string private_key_file;  // PEM, not encrypted
  std::string ca_file;           // PEM; for client certificates
  ClientCertificates client_certificates = ClientCertificates::ignored;
};

// Who may connect to a unix socket: those whom the process's umask leaves, or the process's user alone.
enum class SocketAccess { umask, owner };

// Suspends until there is more of an answer that has no end yet; nothing when it has ended.
using BodySource = std::function<boost::asio::awaitable<std::optional<std::string>>()>;

// What is decided about a request before its body is read.
struct Admission {
  std::optional<Response> refusal{};
  bool is_trusted = false;  // may send more than Limits::small_body_bytes
};

struct ServerOptions {
  std::string address = ":3000";  // see listen_tcp()
  std::string unix_socket;        // a path; takes the place of address and TLS when not empty
  SocketAccess unix_socket_access = SocketAccess::umask;
  std::optional<TlsOptions> tls;  // TLS 1.2 or newer; files that change are read again for new connections
  Limits limits;
  std::string name = "orchestrator";  // the Server field
  // What follows the body of an answer with status 200 and the type text/event-stream. Such an answer has no length: it
  // ends with its connection, which a server that stops closes at once. Without this it is an answer like any other.
  std::function<BodySource(const Response&, const Peer&)> events;
  // Called for each request that has a body, before the body is read, and for each event of a stream that was opened
  // with credentials. Throws only when cancelled. Empty: all are trusted.
  std::function<boost::asio::awaitable<Admission>(const Request&)> admit;
  // One line for the log: trouble with accepting, a handshake that failed.
  std::function<void(const std::string&)> log = [](const std::string&) {};
};

// How long a server that stops waits for its clients.
struct StopTimes {
  std::chrono::milliseconds grace{0};     // for what they send and take
  std::chrono::milliseconds patience{0};  // after that, for answers that the handler is making, and their way out
};

using RequestHandler = std::function<boost::asio::awaitable<Response>(Request)>;

// Confined to the executor it is made with, which must run one handler at a time: call every member from there. Each
// connection is a coroutine of its own, so a slow or silent client delays nobody. Requests of one connection are
// answered in order. HEAD is handled like GET and answered without the body. A handler may take as long as it likes;
// it is cancelled (terminal cancellation) only by the end of stop()'s times, by cut() or by the destructor.
class Server {
 public:
  // Errors name the address, the port's state or the TLS file at fault. Blocks only in name resolution and file reads.
  [[nodiscard]] static Result<std::unique_ptr<Server>> start(boost::asio::any_io_executor executor,
                                                             ServerOptions options, RequestHandler handler);
  // Closes everything at once.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // The port it listens on; 0 with a unix socket.
  [[nodiscard]] std::uint16_t port() const noexcept;
  // "http://127.0.0.1:3000", "https://…" or "unix:/path", for people.
  [[nodiscard]] std::string description() const;
  [[nodiscard]] std::size_t connections() const noexcept;

  // Takes no new connections, and no further request on those that are there; closes those between two requests.
  void refuse();
  // The same, lets the requests in progress be answered within these times, then closes the rest. Returns when no
  // connection is left.
  [[nodiscard]] boost::asio::awaitable<void> stop(StopTimes times);
  // Closes all connections at once; stop() need not wait for them.
  void cut();

 private:
  class Impl;
  explicit Server(std::shared_ptr<Impl> impl) : impl_(std::move(impl)) {}
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator::http
