// The moving part of a session: one client connection driven by the event loop.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "mysql/answer_pace.hpp"
#include "mysql/client_library.hpp"
#include "mysql/failed_handshakes.hpp"
#include "topology/error.hpp"
#include "topology/mysql/session.hpp"

namespace topology::mysql {

// How an operation of the client library ended: itself (well or not), or by us.
enum class Ended { by_itself, timed_out, canceled, too_large, not_connected };

// Shared by the session and by the handlers it has in the event loop.
class Session::Connection : public std::enable_shared_from_this<Session::Connection> {
 public:
  Connection(boost::asio::any_io_executor executor, ConnectOptions options);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  [[nodiscard]] boost::asio::awaitable<Result<void>> connect(Deadline deadline);
  enum class Pacing { none, learned };  // see Session::poll()
  [[nodiscard]] boost::asio::awaitable<Result<StatementResults>> query(std::string statements, Pacing pacing,
                                                                       Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> ping(Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> close(Deadline deadline);

  // Ends everything now; nobody is told.
  void shut() noexcept;
  // The same, but leaves the client connected, for blocking calls.
  [[nodiscard]] std::shared_ptr<ClientConnection> release() noexcept {
    std::shared_ptr<ClientConnection> client = std::exchange(client_, nullptr);
    shut();
    return client;
  }
  void set_lost_handler(std::function<void()> handler) { lost_handler_ = std::move(handler); }
  void set_liveness_interval(std::chrono::milliseconds interval) noexcept { liveness_interval_ = interval; }

  [[nodiscard]] bool is_alive() const noexcept { return client_ != nullptr; }
  [[nodiscard]] bool uses_old_address() const noexcept { return uses_old_address_; }
  [[nodiscard]] std::chrono::microseconds round_trip() const noexcept { return round_trip_; }
  [[nodiscard]] const ClientConnection* client() const noexcept { return client_.get(); }
  [[nodiscard]] std::string tls_key() const { return verifies_chain(options_.tls) ? "" : check_->key(); }
  [[nodiscard]] const ConnectOptions& options() const noexcept { return options_; }

 private:
  [[nodiscard]] boost::asio::awaitable<Result<void>> connect_to(std::string host, WithTls tls, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> connect_anyhow(WithTls tls, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<void>> connect_anonymously(FailedHandshake last, Deadline deadline);
  using BlockingCall = std::function<WaitFor(ClientConnection&)>;
  [[nodiscard]] boost::asio::awaitable<Result<WaitFor>> start_connect(ConnectAttempt attempt, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<WaitFor>> call_blocking(BlockingCall call, Deadline deadline);
  // Waits for the socket until the operation that is waiting has ended; end_operation must follow sooner or later.
  [[nodiscard]] boost::asio::awaitable<Ended> drive(WaitFor wait, Deadline deadline);
  // The text must outlive these three calls.
  [[nodiscard]] boost::asio::awaitable<Result<void>> hold_back(std::string_view statements, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<StatementResults>> send(std::string_view statements, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<StatementResults>> poll(std::string_view statements, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Result<StatementResults>> finish_query(WaitFor wait, Deadline deadline);
  [[nodiscard]] boost::asio::awaitable<Ended> pause(AnswerPace::Duration time, Deadline deadline);
  [[nodiscard]] bool exceeds_size_limit() noexcept;
  void measure_round_trip() noexcept;
  [[nodiscard]] Deadline with_network_time(Deadline deadline) const noexcept;
  void arm_timer(Deadline deadline);
  void wait_for_deadline(Deadline deadline);
  static boost::asio::awaitable<void> check_liveness(std::shared_ptr<Connection> self, std::uint64_t operation,
                                                     Deadline deadline);
  void expire();
  void end_operation() noexcept;
  void attach_socket();
  [[nodiscard]] boost::asio::awaitable<Result<StatementResults>> read_results(Deadline deadline);

  [[nodiscard]] Error connect_error() const;
  [[nodiscard]] std::optional<Error> tls_refusal() const;
  [[nodiscard]] Error statement_error(unsigned number) const;
  [[nodiscard]] Error with_known_hang(Error error) const;
  [[nodiscard]] Error lost(Ended how) const;
  void watch_socket();
  void stop_watching() noexcept;
  void on_idle_readable();

  boost::asio::any_io_executor executor_;
  ConnectOptions options_;
  std::shared_ptr<ClientConnection> client_;  // null: dead
  std::shared_ptr<CertificateCheck> check_;   // of the last attempt to connect
  boost::asio::posix::stream_descriptor descriptor_;
  boost::asio::steady_timer timer_;
  std::function<void()> lost_handler_;
  std::chrono::milliseconds liveness_interval_{0};
  std::chrono::microseconds round_trip_{0};
  unsigned connect_errno_ = 0;
  int socket_errno_ = 0;                // why the TCP handshake has failed
  std::uint64_t operation_number_ = 0;  // tells an outdated timer's handler from the current one's
  std::uint64_t answer_begins_at_ = 0;  // see received_bytes()
  std::size_t waits_ = 0;               // for the socket, in the operation under way
  AnswerPace pace_;
  // While the library's handshake may wait for the server, its calls run on another thread.
  bool handshake_blocks_ = false;
  bool awaits_tcp_handshake_ = false;
  bool uses_old_address_ = false;
  bool is_anonymous_ = false;  // during connect_anonymously()
  bool timer_armed_ = false;
  bool expired_ = false;
  std::uint64_t watch_number_ = 0;  // tells an outdated watch's handler from the current one's
  bool watching_ = false;
};

}  // namespace topology::mysql
