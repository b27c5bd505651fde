// Counts the coroutines that are still running.
#include "engine/run_all.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstddef>
#include <exception>
#include <utility>

namespace topology::recovery {

namespace asio = boost::asio;

asio::awaitable<void> run_all(std::vector<asio::awaitable<void>> tasks) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer all_ended(executor, asio::steady_timer::time_point::max());
  std::size_t running = tasks.size();
  const auto on_end = [&running, &all_ended](const std::exception_ptr& failure) {
    if (failure) {
      std::terminate();  // a broken promise of the caller's, and who waits would wait for ever
    }
    if (--running == 0) {
      all_ended.cancel();
    }
  };
  for (auto& task : tasks) {
    asio::co_spawn(executor, std::move(task), on_end);
  }
  while (running > 0) {
    [[maybe_unused]] const auto [code] = co_await all_ended.async_wait(token);
  }
}

}  // namespace topology::recovery
