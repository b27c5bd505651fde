// Tests with plain TCP connections whether a port is closed.
#include "detection/refusal_check.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <utility>

#include "net/resolve.hpp"

namespace topology {

namespace asio = boost::asio;

asio::awaitable<bool> refuses_connections(InstanceKey server, std::chrono::steady_clock::time_point deadline) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto executor = co_await asio::this_coro::executor;
  net::HostPort address{server.hostname, server.port};
  const auto resolved = co_await net::resolve(std::move(address), deadline);
  for (const auto& endpoint : resolved.endpoints) {
    // Shared with the timer's handler, which may be queued already when the attempt ends.
    const auto socket = std::make_shared<asio::ip::tcp::socket>(executor);
    asio::steady_timer timer(executor, deadline);
    timer.async_wait([socket](boost::system::error_code canceled) {
      if (!canceled) {
        boost::system::error_code ignored;
        socket->close(ignored);
      }
    });
    const auto [error] = co_await socket->async_connect(endpoint, token);
    if (error != asio::error::connection_refused) {
      co_return false;
    }
  }
  co_return !resolved.endpoints.empty();
}

}  // namespace topology
