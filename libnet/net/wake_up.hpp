// Lets one coroutine wait until another one has something for it.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>

#include "net/as_result.hpp"

namespace orchestrator::net {

// One waiter at a time, all on one executor. A wake-up while nobody waits is kept for the next wait. A cancelled wait
// ends early: check the condition again.
class WakeUp {
 public:
  using Clock = std::chrono::steady_clock;

  explicit WakeUp(const boost::asio::any_io_executor& executor) : timer_(executor) {}

  void wake() {
    is_set_ = true;
    timer_.cancel();
  }
  boost::asio::awaitable<void> wait() { return wait_until(Clock::time_point::max()); }
  boost::asio::awaitable<void> wait_for(Clock::duration duration) { return wait_until(Clock::now() + duration); }
  boost::asio::awaitable<void> wait_until(Clock::time_point time) {
    if (!is_set_) {
      timer_.expires_at(time);
      [[maybe_unused]] const auto waited = co_await timer_.async_wait(as_result);
    }
    is_set_ = false;
  }

 private:
  boost::asio::steady_timer timer_;
  bool is_set_ = false;
};

}  // namespace orchestrator::net
