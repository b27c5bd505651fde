// Lets a coroutine wait for a time, or for a timer that others cancel.
#pragma once

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

namespace topology {

// Returns when the timer expires or is cancelled.
inline boost::asio::awaitable<void> wait_on(boost::asio::steady_timer& timer) {
  constexpr auto token = boost::asio::as_tuple(boost::asio::use_awaitable);
  [[maybe_unused]] const auto [code] = co_await timer.async_wait(token);
}

inline boost::asio::awaitable<void> pause_for(std::chrono::steady_clock::duration time) {
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(executor, time);
  co_await wait_on(timer);
}

}  // namespace topology
