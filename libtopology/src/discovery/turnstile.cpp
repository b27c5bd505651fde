// A cycle ends when a handler that was posted at its start runs. Asio polls the sockets once in each such cycle.
#include "discovery/turnstile.hpp"

#include <boost/asio/post.hpp>
#include <list>

#include "core/pause.hpp"
#include "net/tasks.hpp"

namespace topology {

namespace asio = boost::asio;

struct Turnstile::State : std::enable_shared_from_this<State> {
  State(asio::any_io_executor on, std::size_t limit) : executor(std::move(on)), per_cycle(limit) {}

  void count() {
    if (passed++ == 0) {
      asio::post(executor, [self = shared_from_this()] { self->begin_cycle(); });
    }
  }

  void begin_cycle() {
    for (passed = 0; passed < per_cycle && !waiting.empty(); waiting.pop_front()) {
      *waiting.front().has_passed = true;
      waiting.front().timer->cancel();
      count();
    }
  }

  struct Waiter {
    asio::steady_timer* timer;
    bool* has_passed;
  };

  asio::any_io_executor executor;
  std::size_t per_cycle;
  std::size_t passed = 0;
  std::list<Waiter> waiting;
};

Turnstile::Turnstile(const asio::any_io_executor& executor, std::size_t per_cycle)
    : state_(std::make_shared<State>(executor, per_cycle)) {}

std::size_t Turnstile::waiting() const noexcept {
  return state_->waiting.size();
}

asio::awaitable<void> Turnstile::wait(std::shared_ptr<State> state, asio::steady_timer& timer) {
  if (state->passed < state->per_cycle) {
    state->count();
    co_return;
  }
  bool has_passed = false;
  const auto place = state->waiting.insert(state->waiting.end(), {&timer, &has_passed});
  const auto leave = net::on_release([&] {
    if (!has_passed) {
      state->waiting.erase(place);
    }
  });
  timer.expires_at(asio::steady_timer::time_point::max());
  co_await wait_on(timer);
}

}  // namespace topology
