// Keeps routine work from filling the queue of the event loop.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstddef>
#include <memory>

namespace topology {

// Lets a few coroutines pass in each cycle of the executor's queue, in their order. However much work is due, a cycle
// then stays short, so that each step of a failover waits for only a few probes, and answers are read before their
// timeouts expire. A limit on concurrency could not do that: distant or hung servers would use it up.
//
// Confined to one executor that runs one handler at a time. Copies are the same turnstile.
class Turnstile {
 public:
  Turnstile(const boost::asio::any_io_executor& executor, std::size_t per_cycle);

  // Waits on the given timer and changes its expiry. Canceling the timer ends the wait immediately.
  [[nodiscard]] boost::asio::awaitable<void> pass(boost::asio::steady_timer& timer) const {
    return wait(state_, timer);
  }
  [[nodiscard]] std::size_t waiting() const noexcept;

 private:
  struct State;
  static boost::asio::awaitable<void> wait(std::shared_ptr<State> state, boost::asio::steady_timer& timer);

  std::shared_ptr<State> state_;
};

}  // namespace topology
