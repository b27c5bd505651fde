// Tests of the engine's parallel tasks.
#include "engine/run_all.hpp"

#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "catch.hpp"
#include "event_loop.hpp"

namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

asio::awaitable<void> end_after(std::chrono::milliseconds time, int& ended) {
  asio::steady_timer timer(co_await asio::this_coro::executor, time);
  co_await timer.async_wait(asio::use_awaitable);
  ++ended;
}

asio::awaitable<int> ended_of_two() {
  int ended = 0;
  std::vector<asio::awaitable<void>> tasks;
  tasks.push_back(end_after(1ms, ended));
  tasks.push_back(end_after(100ms, ended));
  co_await topology::recovery::run_all(std::move(tasks));
  co_return ended;
}

}  // namespace

TEST_CASE("parallel changes run to their end when the caller is cancelled") {
  test::Loop loop;
  asio::cancellation_signal signal;
  CHECK(loop.run_cancelled(ended_of_two(), signal, 10ms) == 2);
}
