// Readers at the same revision share the answer of one query.
#include "node/event_reader.hpp"

#include <boost/asio/this_coro.hpp>

#include "net/as_result.hpp"

namespace orchestrator {

namespace asio = boost::asio;

EventReader::EventReader(StateClient& state) : state_(state) {
  state_.on_applied = [this] { wake(); };
}

EventReader::~EventReader() {
  state_.on_applied = [] {};
}

asio::awaitable<void> EventReader::wait(Deadline deadline) {
  const auto timer = std::make_shared<asio::steady_timer>(co_await asio::this_coro::executor, deadline);
  std::erase_if(waiting_, [](const auto& each) { return each.expired(); });
  waiting_.push_back(timer);
  co_await timer->async_wait(net::as_result);
}

void EventReader::wake() {
  for (const auto& each : std::exchange(waiting_, {})) {
    if (const auto timer = each.lock()) timer->cancel();
  }
}

asio::awaitable<state::Result<state::EventPage>> EventReader::read(std::uint64_t after, Deadline deadline) {
  using std::chrono::steady_clock;
  while (true) {
    const auto applied = state_.applied();
    if (latest_ && latest_->after == after && latest_->applied == applied) {
      if (latest_->page.latest != after || steady_clock::now() >= deadline) co_return latest_->page;
      co_await wait(deadline);
    } else if (!query_.expired()) {
      co_await wait(steady_clock::now() + std::chrono::milliseconds(100));
    } else {
      auto running = std::make_shared<int>();
      query_ = running;
      auto page = co_await state_.ask([after](state::State& state) { return state.events_after(after); });
      running.reset();
      wake();
      if (!page) co_return page;
      latest_ = {after, applied, *page};
      if (page->latest != after || steady_clock::now() >= deadline) co_return page;
    }
  }
}

}  // namespace orchestrator
