// Drives one client connection by the readiness of its socket, under deadlines.
#include "mysql/connection.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "core/network_time.hpp"
#include "mysql/abandoned_statements.hpp"
#include "mysql/blocking_calls.hpp"
#include "mysql/received_bytes.hpp"
#include "mysql/server_error.hpp"
#include "net/tasks.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

// A second handle of a socket: lets the event loop end a call that another thread waits in.
class SocketGuard {
 public:
  explicit SocketGuard(int socket) noexcept : copy_(socket < 0 ? -1 : ::dup(socket)) {}
  SocketGuard(const SocketGuard&) = delete;
  SocketGuard& operator=(const SocketGuard&) = delete;
  ~SocketGuard() {
    if (copy_ >= 0) {
      ::close(copy_);
    }
  }
  void shut() const noexcept {
    if (copy_ >= 0) {
      ::shutdown(copy_, SHUT_RDWR);
    }
  }

 private:
  int copy_;
};

// The kernel retransmits after close(), so a statement that has timed out could run when a partition ends, long after
// its operation was undone. A linger time of zero discards it (tried on Linux; see mysql_partition_test).
void discard_undelivered(int socket) noexcept {
  int undelivered = 0;
  if (::ioctl(socket, TIOCOUTQ, &undelivered) == 0 && undelivered > 0) {
    const linger at_once{.l_onoff = 1, .l_linger = 0};
    ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &at_once, sizeof at_once);
  }
}

// Clears the error; see SO_ERROR in socket(7).
int take_socket_error(int socket) noexcept {
  int error = 0;
  socklen_t size = sizeof error;
  return ::getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size) == 0 ? error : 0;
}

Deadline later(Deadline deadline, Deadline::duration time) noexcept {
  return deadline > Deadline::max() - time ? Deadline::max() : deadline + time;
}

// The client library holds the whole answer to a query in memory.
constexpr std::uint64_t largest_answer_mebibytes = 64;

}  // namespace

Session::Connection::Connection(asio::any_io_executor executor, ConnectOptions options)
    : executor_(executor), options_(std::move(options)), descriptor_(executor), timer_(executor) {}

Session::Connection::~Connection() {
  shut();
}

void Session::Connection::shut() noexcept {
  stop_watching();
  if (descriptor_.is_open()) {
    descriptor_.release();  // before the library closes the socket
  }
  timer_.cancel();
  if (client_.use_count() == 1) {  // else another thread is still logging in
    discard_undelivered(client_->socket());
  }
  client_.reset();
}

// Runs a library call that may wait. When it is given up, the connection is left to its thread and ends there.
asio::awaitable<Result<WaitFor>> Session::Connection::call_blocking(BlockingCall call, Deadline deadline) {
  if (descriptor_.is_open()) {
    descriptor_.release();
  }
  auto wait = std::make_shared<WaitFor>();
  const SocketGuard guard(client_->socket());
  std::function<void()> task = [client = client_, check = check_, wait, call = std::move(call)] {
    const CertificateCheck::Scope scope(*check);
    *wait = call(*client);
  };
  // The whole login may take place in one call.
  const auto limit = later(deadline, network_time(Exchange::login, round_trip_));
  const auto ran = co_await run_blocking(executor_, std::move(task), limit);
  if (!ran) {
    guard.shut();
    client_.reset();
    co_return Error{ran.error().code, options_.server.to_string()};
  }
  co_return *wait;
}

asio::awaitable<Result<StatementResults>> Session::Connection::query(std::string statements, Pacing pacing,
                                                                     Deadline deadline) {
  if (!client_) {
    co_return make_error(Errc::connection_lost, options_.server.to_string());
  }
  if (must_hold_back(options_.server, statements)) {
    const auto released = co_await hold_back(statements, deadline);
    if (!released) {
      co_return with_known_hang(released.error());
    }
  }
  const auto id = client_->connection_id();
  auto operation = pacing == Pacing::none ? send(statements, deadline) : poll(statements, deadline);
  auto results = co_await std::move(operation);
  if (!results && (results.error().code == Errc::timeout || results.error().code == Errc::canceled)) {
    note_abandoned(options_, id, statements);
    co_return with_known_hang(results.error());
  }
  co_return results;
}

// To the caller this is a statement that hangs: it ends soon after the earlier ones, or kills the session at its
// deadline. A refused process list has no rows, and so holds nothing back.
asio::awaitable<Result<void>> Session::Connection::hold_back(std::string_view statements, Deadline deadline) {
  using namespace std::chrono_literals;
  for (auto interval = 10ms;; interval = std::min(2 * interval, 500ms)) {
    if (may_request_process_list(options_.server)) {
      const auto requested_at = std::chrono::steady_clock::now();
      const auto client = client_;
      const auto list = co_await send(process_list_statement, deadline);
      if (!list) {
        if (list.error().code == Errc::timeout || list.error().code == Errc::canceled) {
          note_unanswered_process_list(options_.server, client);
        }
        co_return list.error();
      }
      static const ResultSet no_rows;
      note_process_list(options_.server, list->results.empty() ? no_rows : list->results.front(), requested_at);
    }
    if (!must_hold_back(options_.server, statements)) {
      co_return Result<void>();
    }
    stop_watching();
    const auto paused = co_await pause(interval, deadline);
    if (paused != Ended::by_itself || std::chrono::steady_clock::now() >= deadline) {
      shut();
      co_return lost(paused == Ended::by_itself ? Ended::timed_out : paused);
    }
  }
}

asio::awaitable<Result<StatementResults>> Session::Connection::send(std::string_view statements, Deadline deadline) {
  stop_watching();
  waits_ = 0;
  const auto wait = client_->start_query(statements);
  co_return co_await finish_query(wait, deadline);
}

asio::awaitable<Result<StatementResults>> Session::Connection::poll(std::string_view statements, Deadline deadline) {
  stop_watching();
  const auto sent_at = std::chrono::steady_clock::now();
  auto wait = client_->start_query(statements);
  waits_ = 0;
  if (wait.read && !wait.write && pace_.wait().count() > 0) {
    const auto wait_time = pace_.wait();
    const auto paused = co_await pause(wait_time, deadline);
    if (paused != Ended::by_itself) {
      shut();
      co_return lost(paused);
    }
    wait = client_->resume(wait);
  }
  auto results = co_await finish_query(wait, deadline);
  if (waits_ == 0) {
    pace_.was_complete();
  } else {
    pace_.was_incomplete(std::chrono::steady_clock::now() - sent_at);
  }
  co_return results;
}

asio::awaitable<Result<StatementResults>> Session::Connection::finish_query(WaitFor wait, Deadline deadline) {
  const auto ended = co_await drive(wait, deadline);
  Result<StatementResults> results = lost(ended);
  if (ended == Ended::by_itself) {
    results = co_await read_results(deadline);
  }
  end_operation();
  if (results) {
    watch_socket();
  } else {
    shut();
  }
  co_return results;
}

// Lets time pass without being woken by the socket.
asio::awaitable<Ended> Session::Connection::pause(AnswerPace::Duration time, Deadline deadline) {
  if (descriptor_.is_open()) {
    descriptor_.release();
  }
  timer_.expires_at(std::min(deadline, std::chrono::steady_clock::now() + time));
  boost::system::error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  co_await timer_.async_wait(token);
  // shut() cannot cancel a wait whose handler is queued already.
  co_return error || !client_ ? Ended::canceled : Ended::by_itself;
}

// On entry the first statement's answer has arrived.
asio::awaitable<Result<StatementResults>> Session::Connection::read_results(Deadline deadline) {
  StatementResults results;
  while (true) {
    if (client_->error_number() == 0) {
      const auto wait = client_->start_store_result();
      const auto ended = co_await drive(wait, deadline);
      if (ended != Ended::by_itself) {
        co_return lost(ended);
      }
    }
    if (const unsigned number = client_->error_number(); number != 0) {
      const auto error = statement_error(number);
      if (error.code == Errc::connection_lost) {
        co_return error;
      }
      results.failure = StatementError{error, number};
      co_return std::move(results);
    }
    results.results.push_back(client_->take_result());
    if (!client_->has_more_results()) {
      co_return std::move(results);
    }
    const auto wait = client_->start_next_result();
    const auto ended = co_await drive(wait, deadline);
    if (ended != Ended::by_itself) {
      co_return lost(ended);
    }
  }
}

asio::awaitable<Result<void>> Session::Connection::ping(Deadline deadline) {
  if (!client_) {
    co_return make_error(Errc::connection_lost, options_.server.to_string());
  }
  stop_watching();
  waits_ = 0;
  const auto wait = client_->start_ping();
  const auto ended = co_await drive(wait, deadline);
  end_operation();
  if (ended == Ended::by_itself && client_->error_number() == 0) {
    watch_socket();
    co_return Result<void>();
  }
  auto error = ended == Ended::by_itself ? statement_error(client_->error_number()) : lost(ended);
  error.code = ended == Ended::by_itself ? make_error_code(Errc::connection_lost) : error.code;
  shut();
  co_return error;
}

asio::awaitable<Result<void>> Session::Connection::close(Deadline deadline) {
  if (client_) {
    stop_watching();
    const auto wait = client_->start_close();
    const auto ended = co_await drive(wait, deadline);
    static_cast<void>(ended);  // the socket goes either way
    end_operation();
    shut();
  }
  co_return Result<void>();
}

asio::awaitable<Ended> Session::Connection::drive(WaitFor wait, Deadline deadline) {
  while (wait) {
    const auto asked = asio::this_coro::cancellation_state;
    const auto cancellation = co_await asked;
    if (cancellation.cancelled() != asio::cancellation_type::none) {
      co_return Ended::canceled;
    }
    if (++waits_ > 1 && exceeds_size_limit()) {
      co_return Ended::too_large;
    }
    arm_timer(deadline);
    attach_socket();
    boost::system::error_code error;
    const auto direction =
        wait.write ? asio::posix::stream_descriptor::wait_write : asio::posix::stream_descriptor::wait_read;
    auto token = asio::redirect_error(asio::use_awaitable, error);
    co_await descriptor_.async_wait(direction, token);
    if (expired_ || error == asio::error::operation_aborted || !client_) {
      co_return expired_ ? Ended::timed_out : Ended::canceled;
    }
    if (std::exchange(awaits_tcp_handshake_, false)) {
      socket_errno_ = take_socket_error(client_->socket());
      if (socket_errno_ != 0) {
        co_return Ended::not_connected;
      }
    }
    measure_round_trip();
    const WaitFor ready{!wait.write, wait.write};
    if (!handshake_blocks_) {
      wait = client_->resume(ready);
      continue;
    }
    BlockingCall call = [ready](ClientConnection& client) { return client.resume(ready); };
    const auto resumed = co_await call_blocking(std::move(call), deadline);
    if (!resumed) {
      co_return resumed.error().code == Errc::canceled ? Ended::canceled : Ended::timed_out;
    }
    wait = *resumed;
  }
  co_return Ended::by_itself;
}

// Counts from the second wait of an operation, so that a short answer costs no system call.
bool Session::Connection::exceeds_size_limit() noexcept {
  const auto received = received_bytes(client_->socket());
  answer_begins_at_ = waits_ == 2 ? received : answer_begins_at_;
  return received > answer_begins_at_ + (largest_answer_mebibytes << 20U);
}

// The kernel's sample from the TCP handshake (tcp(7)), which a busy server or event loop does not distort.
void Session::Connection::measure_round_trip() noexcept {
  constexpr std::chrono::microseconds longest = std::chrono::seconds(1);
  if (round_trip_.count() > 0) {
    return;
  }
  tcp_info info{};
  socklen_t size = sizeof info;
  if (::getsockopt(client_->socket(), IPPROTO_TCP, TCP_INFO, &info, &size) == 0) {
    round_trip_ = std::min(std::chrono::microseconds(info.tcpi_rtt), longest);
  }
}

// Each wait that the server has ended adds a round trip, so a silent server gets less time than one that is logging in.
Deadline Session::Connection::with_network_time(Deadline deadline) const noexcept {
  const std::chrono::microseconds answered =
      static_cast<std::int64_t>(std::max<std::size_t>(waits_, 1) - 1) * round_trip_;
  return later(deadline, std::min<Deadline::duration>(network_time(Exchange::answer, round_trip_) + answered,
                                                      network_time(Exchange::login, round_trip_)));
}

void Session::Connection::arm_timer(Deadline deadline) {
  if (timer_armed_) {
    return;
  }
  timer_armed_ = true;
  expired_ = false;
  wait_for_deadline(deadline);
}

void Session::Connection::wait_for_deadline(Deadline deadline) {
  const bool checks =
      liveness_interval_.count() > 0 && std::chrono::steady_clock::now() + liveness_interval_ < deadline;
  timer_.expires_at(checks ? std::chrono::steady_clock::now() + liveness_interval_ : with_network_time(deadline));
  timer_.async_wait(
      [self = weak_from_this(), number = operation_number_, checks, deadline](boost::system::error_code error) {
        const auto connection = self.lock();
        // The handler may have been queued already when its operation ended.
        if (error || !connection || connection->operation_number_ != number) {
          return;
        }
        if (checks) {
          net::Tasks(connection->executor_).spawn("liveness check", check_liveness(connection, number, deadline));
        } else if (std::chrono::steady_clock::now() < connection->with_network_time(deadline)) {
          connection->wait_for_deadline(deadline);
        } else {
          connection->expire();
        }
      });
}

// Only silence counts: a server that refuses the second connection may still answer on the first.
asio::awaitable<void> Session::Connection::check_liveness(std::shared_ptr<Connection> self, std::uint64_t operation,
                                                          Deadline deadline) {
  const auto second = std::make_shared<Connection>(self->executor_, self->options_);
  second->round_trip_ = self->round_trip_;
  const auto limit = std::min(deadline, std::chrono::steady_clock::now() + self->liveness_interval_);
  const auto connected = co_await second->connect(limit);
  if (self->operation_number_ != operation) {
    co_return;
  }
  if (!connected && connected.error().code == Errc::timeout) {
    self->expire();
  } else {
    self->wait_for_deadline(deadline);
  }
}

void Session::Connection::expire() {
  expired_ = true;
  if (descriptor_.is_open()) {
    descriptor_.cancel();
  }
}

void Session::Connection::end_operation() noexcept {
  ++operation_number_;
  if (timer_armed_) {
    timer_armed_ = false;
    timer_.cancel();
  }
}

// While connecting, the library may have closed the socket that was waited for, and opened another one.
void Session::Connection::attach_socket() {
  const int socket = client_->socket();
  if (descriptor_.is_open() && descriptor_.native_handle() != socket) {
    descriptor_.release();
  }
  if (!descriptor_.is_open()) {
    descriptor_.assign(socket);
  }
}

Error Session::Connection::with_known_hang(Error error) const {
  if (const auto hang = describe_hang(options_.server); error.code == Errc::timeout && !hang.empty()) {
    error.context += ": " + hang;
    error.number = server_errno::statement_hangs;
  }
  return error;
}

Error Session::Connection::lost(Ended how) const {
  if (how == Ended::too_large) {
    return {make_error_code(Errc::query_failed),
            options_.server.to_string() + ": the answer to a query is larger than " +
                std::to_string(largest_answer_mebibytes) + " MiB",
            server_errno::client_answer_too_large};
  }
  const auto code = how == Ended::canceled ? Errc::canceled : Errc::timeout;
  return make_error(code, options_.server.to_string() + (how == Ended::canceled ? ": canceled" : ""));
}

Error Session::Connection::statement_error(unsigned number) const {
  const auto code = client_->socket() < 0 ? Errc::connection_lost : classify_statement_error(number);
  return {make_error_code(code), options_.server.to_string() + ": " + describe_error(number, client_->error_text()),
          number};
}

// While idle, a server sends nothing: anything readable is its last word or its end.
void Session::Connection::watch_socket() {
  attach_socket();
  watching_ = true;
  descriptor_.async_wait(asio::posix::stream_descriptor::wait_read,
                         [self = weak_from_this(), number = ++watch_number_](boost::system::error_code error) {
                           const auto connection = self.lock();
                           if (!error && connection && connection->watching_ && connection->watch_number_ == number) {
                             connection->on_idle_readable();
                           }
                         });
}

void Session::Connection::stop_watching() noexcept {
  if (watching_) {
    watching_ = false;
    boost::system::error_code ignored;
    descriptor_.cancel(ignored);
  }
}

void Session::Connection::on_idle_readable() {
  watching_ = false;
  std::uint8_t first = 0;
  const auto got = ::recv(descriptor_.native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT);
  constexpr std::uint8_t tls_handshake_record = 22;
  if (got == 1 && first == tls_handshake_record && !client_->tls_cipher().empty()) {
    return;  // a late session ticket; the next operation reads it
  }
  shut();
  if (const auto handler = std::exchange(lost_handler_, nullptr)) {
    handler();
  }
}

}  // namespace topology::mysql
