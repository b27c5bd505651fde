// Probes several servers at once, for a caller that cannot wait for one that hangs.
#pragma once

#include "net/wake_up.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// Confined to the executor of the context. Copies share their probes, which go on after the last copy is gone.
class ProbeGroup {
 public:
  // The timeout counts from now.
  ProbeGroup(Context& context, std::chrono::seconds timeout)
      : context_(context),
        state_(std::make_shared<State>(context.tasks.executor())),
        deadline_(Clock::now() + timeout) {}

  void add(const InstanceKey& server) {
    ++state_->running;
    context_.tasks.spawn("probing a replica", probe(context_.discovery, server, state_));
  }

  // Returns when all probes have ended or the timeout has expired, but after `limit` at the latest.
  [[nodiscard]] boost::asio::awaitable<void> wait(std::optional<std::chrono::milliseconds> limit = {}) const {
    const auto deadline = limit ? std::min(deadline_, Clock::now() + *limit) : deadline_;
    while (!has_ended() && Clock::now() < deadline) {
      co_await state_->ended.wait_until(deadline);
    }
  }

  [[nodiscard]] bool has_ended() const noexcept { return state_->running == 0; }
  [[nodiscard]] bool is_pending() const { return !has_ended() && Clock::now() < deadline_; }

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

  Context& context_;
  std::shared_ptr<State> state_;
  Clock::time_point deadline_;
};

}  // namespace topology::supervisor
