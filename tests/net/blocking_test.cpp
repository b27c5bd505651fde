// blocking() with the caller's own event loop.
#include "orchestrator/blocking.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <memory>
#include <stdexcept>

#include "catch.hpp"

namespace {

boost::asio::awaitable<std::unique_ptr<int>> answer_after(boost::asio::steady_timer& timer) {
  co_await timer.async_wait(boost::asio::use_awaitable);
  co_return std::make_unique<int>(42);
}

boost::asio::awaitable<void> throw_later(boost::asio::io_context& loop) {
  co_await boost::asio::post(loop, boost::asio::use_awaitable);
  throw std::logic_error("thrown by the call");
}

}  // namespace

TEST_CASE("blocking returns although the loop has other work, and can be repeated") {
  boost::asio::io_context loop;
  boost::asio::steady_timer at_once(loop, std::chrono::seconds(0));
  CHECK(*orchestrator::blocking(loop, answer_after(at_once)) == 42);
  boost::asio::steady_timer background(loop, std::chrono::hours(1));
  background.async_wait([](boost::system::error_code) {});
  CHECK(*orchestrator::blocking(loop, answer_after(at_once)) == 42);
  CHECK_THROWS_WITH(orchestrator::blocking(loop, throw_later(loop)), "thrown by the call");
}

TEST_CASE("blocking throws when the loop is stopped") {
  boost::asio::io_context loop;
  boost::asio::steady_timer never(loop, std::chrono::hours(1));
  boost::asio::post(loop, [&] { loop.stop(); });
  CHECK_THROWS_AS(orchestrator::blocking(loop, answer_after(never)), std::system_error);
}
