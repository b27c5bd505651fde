// Makes a call of any of the libraries from a program that has no coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <exception>
#include <future>
#include <system_error>
#include <type_traits>
#include <utility>

namespace orchestrator {
namespace blocking_detail {

template <class T>
boost::asio::awaitable<void> fulfill(boost::asio::awaitable<T> call, std::promise<T> promise) {
  try {
    if constexpr (std::is_void_v<T>) {
      co_await std::move(call);
      promise.set_value();
    } else {
      T value = co_await std::move(call);
      promise.set_value(std::move(value));
    }
  } catch (...) {
    promise.set_exception(std::current_exception());
  }
}

}  // namespace blocking_detail

// Runs `loop` on this thread until the call has ended: blocking(loop, store.get("key", deadline)). The object that is
// called must use that loop, and no other thread may run it. Background work, such as the probes of a Discovery, goes
// on only during such calls.
//
// Throws what the call throws, and std::system_error if a handler stops the loop first.
template <class T>
T blocking(boost::asio::io_context& loop, boost::asio::awaitable<T> call) {
  std::promise<T> promise;
  auto result = promise.get_future();
  loop.restart();
  const auto work = boost::asio::make_work_guard(loop);
  boost::asio::co_spawn(loop, blocking_detail::fulfill(std::move(call), std::move(promise)),
                        [](const std::exception_ptr&) {});
  while (result.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
    if (loop.run_one() == 0) {
      throw std::system_error(std::make_error_code(std::errc::operation_canceled), "the event loop was stopped");
    }
  }
  return result.get();
}

}  // namespace orchestrator
