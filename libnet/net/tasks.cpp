// Gives coroutines an owner, which learns of their exceptions and can wait for their end.
#include "net/tasks.hpp"

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/experimental/parallel_group.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <cstddef>
#include <utility>

#include "net/wake_up.hpp"

namespace orchestrator::net {

namespace asio = boost::asio;

struct Tasks::State {
  asio::any_io_executor executor;
  TaskOwner owner;
  std::size_t running = 0;
  // The timers belong to the waiting coroutines, because this object may outlive the execution context.
  std::vector<std::weak_ptr<WakeUp>> waiters{};
};

namespace {

bool is_cancellation(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::system::system_error& error) {
    return error.code() == asio::error::operation_aborted;
  } catch (...) {
    return false;
  }
}

asio::awaitable<void> restart_until_done(Tasks tasks, const char* name, Tasks::Loop loop) {
  const asio::cancellation_state state = co_await asio::this_coro::cancellation_state;
  for (;;) {
    try {
      co_await loop();
      co_return;
    } catch (...) {
      if (state.cancelled() != asio::cancellation_type::none) throw;
      tasks.report(name, std::current_exception());
    }
    WakeUp delay(tasks.executor());
    co_await delay.wait_for(Tasks::restart_delay);
  }
}

}  // namespace

Tasks::Tasks(asio::any_io_executor executor, TaskOwner owner)
    : state_(std::make_shared<State>(State{std::move(executor), std::move(owner)})) {}

const asio::any_io_executor& Tasks::executor() const noexcept {
  return state_->executor;
}

void Tasks::spawn(const char* name, asio::awaitable<void> work, std::shared_ptr<const void> kept) const {
  auto on_end = [tasks = *this, name, guest = Guest(*this), kept = std::move(kept)](const std::exception_ptr& thrown) {
    if (thrown) tasks.report(name, thrown);
  };
  asio::co_spawn(executor(), std::move(work), std::move(on_end));
}

void Tasks::spawn_critical(const char* name, asio::awaitable<void> work) const {
  auto on_end = [tasks = *this, name, guest = Guest(*this)](const std::exception_ptr& thrown) {
    if (!thrown) return;
    if (tasks.state_->owner.on_failure) tasks.report(name, thrown);
    std::rethrow_exception(thrown);
  };
  asio::co_spawn(executor(), std::move(work), std::move(on_end));
}

std::shared_ptr<asio::cancellation_signal> Tasks::spawn_cancellable(const char* name, asio::awaitable<void> work,
                                                                    std::shared_ptr<const void> kept) const {
  auto signal = std::make_shared<asio::cancellation_signal>();
  auto on_end = [tasks = *this, name, signal, guest = Guest(*this),
                 kept = std::move(kept)](const std::exception_ptr& thrown) {
    // Asio hands a cancellation on to the executor and needs the signal until it has arrived there.
    asio::post(tasks.executor(), [signal] {});
    if (thrown && !is_cancellation(thrown)) tasks.report(name, thrown);
  };
  asio::co_spawn(executor(), std::move(work), asio::bind_cancellation_slot(signal->slot(), std::move(on_end)));
  return signal;
}

asio::awaitable<void> Tasks::restarting(const char* name, Loop loop) const {
  return restart_until_done(*this, name, std::move(loop));
}

void Tasks::report(const char* name, const std::exception_ptr& thrown) const {
  if (state_->owner.on_failure) {
    state_->owner.on_failure(std::string(name) + " failed: " + message_of(thrown));
  } else {
    asio::post(executor(), [thrown] { std::rethrow_exception(thrown); });
  }
}

asio::awaitable<void> Tasks::wait_until_idle(std::shared_ptr<State> state) {
  while (state->running > 0) {
    const auto idle = std::make_shared<WakeUp>(state->executor);
    state->waiters.push_back(idle);
    co_await idle->wait();
  }
}

Tasks::Guest::Guest(const Tasks& tasks)
    : state_(tasks.state_), kept_(state_->owner.keep_alive ? state_->owner.keep_alive() : nullptr) {
  ++state_->running;
}

Tasks::Guest::~Guest() {
  kept_.reset();
  if (!state_ || --state_->running > 0) return;
  for (const auto& waiter : std::exchange(state_->waiters, {})) {
    if (const auto idle = waiter.lock()) idle->wake();
  }
}

std::string message_of(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& error) {
    return error.what();
  } catch (...) {
    return "unknown exception";
  }
}

asio::awaitable<void> run_all(std::vector<asio::awaitable<void>> parts, Cancellation cancellation) {
  if (parts.empty()) co_return;
  const asio::any_io_executor executor = co_await asio::this_coro::executor;
  const asio::cancellation_state caller = co_await asio::this_coro::cancellation_state;
  std::vector<decltype(asio::co_spawn(executor, std::move(parts.front()), asio::deferred))> started;
  started.reserve(parts.size());
  for (auto& part : parts) started.push_back(asio::co_spawn(executor, std::move(part), asio::deferred));
  auto group = asio::experimental::make_parallel_group(std::move(started));
  const asio::experimental::wait_for_all condition;
  const auto slot = cancellation == Cancellation::forwarded ? caller.slot() : asio::cancellation_slot();
  auto token = asio::bind_cancellation_slot(slot, asio::use_awaitable);
  const auto results = co_await group.async_wait(condition, token);
  for (const std::exception_ptr& failure : std::get<1>(results)) {
    if (failure) std::rethrow_exception(failure);
  }
}

}  // namespace orchestrator::net
