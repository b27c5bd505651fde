// Lets long computations share an event loop with probes and recoveries.
#pragma once

#include <algorithm>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <chrono>

namespace topology {

// All computations of a thread share one slice, so their number does not lengthen a round of the event loop. A slice
// lasts as long as the other work before it, within limits: a recovery on an idle node hardly waits, and a computation
// on an overloaded node still ends.
//
// A second thread would not do, because the callbacks of a policy are confined to the supervisor's executor.
class TimeSlice {
 public:
  // Returns at once while the slice lasts. Otherwise the event loop first polls its sockets and runs its other work.
  static boost::asio::awaitable<void> await() {
    const auto executor = co_await boost::asio::this_coro::executor;
    while (Clock::now() >= end()) {
      const auto ended = end();
      const auto yielded_at = Clock::now();
      co_await boost::asio::post(executor, boost::asio::use_awaitable);
      if (end() == ended) {
        const auto now = Clock::now();
        end() = now + std::clamp<Clock::duration>(now - yielded_at, shortest, longest);
        break;
      }
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::microseconds shortest{500};
  static constexpr std::chrono::milliseconds longest{20};

  // A coroutine may resume on another thread, and must not keep this address.
  [[gnu::noinline]] static Clock::time_point& end() {
    thread_local Clock::time_point end;
    return end;
  }
};

}  // namespace topology
