// Probes several servers at once, for a caller that cannot wait for one that hangs.
#pragma once

#include "net/wake_up.hpp"
#include "supervisor/parts.hpp"

namespace topology::supervisor {

// Confined to the executor of the parts. Copies share their probes, which go on after the last copy is gone.
class ProbeGroup {
 public:
  // The timeout counts from now.
  ProbeGroup(RecoveryParts& parts, std::chrono::seconds timeout)
      : parts_(parts), state_(std::make_shared<State>(parts.tasks.executor())), deadline_(Clock::now() + timeout) {}

  void add(const InstanceKey& server) {
    ++state_->running;
    parts_.tasks.spawn("probing a replica", probe(parts_.discovery, server, state_));
  }

  [[nodiscard]] boost::asio::awaitable<void> wait() const {
    while (state_->running > 0 && Clock::now() < deadline_) {
      co_await state_->ended.wait_until(deadline_);
    }
  }

 private:
  using Clock = std::chrono::steady_clock;

  struct State {
    explicit State(const boost::asio::any_io_executor& executor) : ended(executor) {}
    net::WakeUp ended;
    std::size_t running = 0;
  };

  static boost::asio::awaitable<void> probe(Discovery& discovery, InstanceKey key, std::shared_ptr<State> state) {
    [[maybe_unused]] const auto seen = co_await discovery.inspect(std::move(key));
    --state->running;
    state->ended.wake();
  }

  RecoveryParts& parts_;
  std::shared_ptr<State> state_;
  Clock::time_point deadline_;
};

}  // namespace topology::supervisor
