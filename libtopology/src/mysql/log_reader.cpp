// Reads binary logs as a replica does. Neither client library has non-blocking calls for that.
#include <fcntl.h>
#include <sys/socket.h>

#include <boost/asio/this_coro.hpp>

#include "mysql/blocking_calls.hpp"
#include "mysql/connection.hpp"
#include "net/try.hpp"

namespace topology::mysql {
namespace {

struct LogTransfer {
  std::shared_ptr<ClientConnection> client;
  std::string file;  // until it is opened
  std::function<void(std::string_view)> take;
  bool has_ended = false;
  bool has_failed = false;

  // The thread is one of few, so it is given back after a moment.
  void proceed() {
    has_failed = !file.empty() && !client->open_binary_log(std::exchange(file, {}));
    const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(50);
    while (!has_ended && !has_failed && std::chrono::steady_clock::now() < end) {
      const auto event = client->read_event();
      has_failed = !event;
      has_ended = event && event->empty();
      if (event && !has_ended) {
        take(*event);
      }
    }
  }
};

}  // namespace

boost::asio::awaitable<Result<void>> Session::read_binary_logs(std::string file,
                                                               std::function<void(std::string_view)> take) {
  constexpr std::chrono::seconds timeout{30};
  // Without these the server refuses to send checksums, and MariaDB replaces its GTID events.
  const std::string abilities =
      "SET @master_binlog_checksum = @@GLOBAL.binlog_checksum, @source_binlog_checksum = @@GLOBAL.binlog_checksum, "
      "@mariadb_slave_capability = 4";
  auto deadline = std::chrono::steady_clock::now() + timeout;
  CO_TRY(co_await execute(abilities, deadline));
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto name = connection_->options().server.to_string();
  const auto transfer =
      std::make_shared<LogTransfer>(LogTransfer{connection_->release(), std::move(file), std::move(take)});
  // Ends a read that has timed out. The library may have closed its own descriptor by then.
  const std::shared_ptr<void> interrupt(nullptr,
                                        [socket = ::fcntl(transfer->client->socket(), F_DUPFD_CLOEXEC, 0)](void*) {
                                          ::shutdown(socket, SHUT_RDWR);
                                          ::close(socket);
                                        });
  const std::function<void()> proceed = [transfer] { transfer->proceed(); };
  while (!transfer->has_ended && !transfer->has_failed) {
    deadline = std::chrono::steady_clock::now() + timeout;
    const auto done = co_await run_blocking(executor, proceed, deadline);
    if (!done) {
      co_return Error{done.error().code, name};
    }
  }
  co_return transfer->has_failed ? make_error(Errc::query_failed, name + ": " + transfer->client->error_text())
                                 : Result<void>();
}

}  // namespace topology::mysql
