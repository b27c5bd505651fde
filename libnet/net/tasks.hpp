// Gives coroutines an owner, which learns of their exceptions and can wait for their end.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <chrono>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "net/namespace.hpp"

namespace orchestrator::net {

struct TaskOwner {
  // Receives "NAME failed: CAUSE" for each exception that escapes a task. If it is empty, the exception is thrown from
  // the executor's run(). It may be called after the last Tasks object has been destroyed.
  std::function<void(const std::string& message)> on_failure{};
  // Optional. Called when a task or guest starts; the result is kept until that ends.
  std::function<std::shared_ptr<const void>()> keep_alive{};
};

// A set of coroutines. Copies refer to the same set, and may be destroyed before the coroutines end.
// Use it only on its executor, which must run one handler at a time, or while that executor is not running.
// It cancels nothing: the owner tells its coroutines to stop, and then calls join().
class Tasks {
  struct State;

 public:
  // The function stays alive while the coroutine that it has returned runs.
  using Loop = std::function<boost::asio::awaitable<void>()>;

  explicit Tasks(boost::asio::any_io_executor executor, TaskOwner owner = {});

  [[nodiscard]] const boost::asio::any_io_executor& executor() const noexcept;

  // Starts a coroutine. `name` is a string literal. `kept` is released after the coroutine has ended.
  void spawn(const char* name, boost::asio::awaitable<void> work, std::shared_ptr<const void> kept = nullptr) const;
  // For work that would leave locks behind: its exception is reported and also thrown from the executor's run().
  void spawn_critical(const char* name, boost::asio::awaitable<void> work) const;
  // Emitting the result cancels the coroutine; the operation_aborted that ends it then is not a failure.
  [[nodiscard]] std::shared_ptr<boost::asio::cancellation_signal> spawn_cancellable(
      const char* name, boost::asio::awaitable<void> work, std::shared_ptr<const void> kept = nullptr) const;
  // Runs a loop until it returns or is cancelled. If it throws, the owner is told and the loop is started again after
  // restart_delay. The loop must therefore return at once when it is started after a stop.
  [[nodiscard]] boost::asio::awaitable<void> restarting(const char* name, Loop loop) const;
  void spawn_loop(const char* name, Loop loop) const { spawn(name, restarting(name, std::move(loop))); }
  static constexpr std::chrono::seconds restart_delay{1};

  // Tells the owner of an exception that the caller has caught.
  void report(const char* name, const std::exception_ptr& thrown) const;

  // Returns when no task or guest is left, so a task must not call it. Several callers may wait.
  // Throws operation_aborted if the caller is cancelled.
  [[nodiscard]] boost::asio::awaitable<void> join() const { return wait_until_idle(state_); }

  // Counts a coroutine that someone else has started, such as a public call, while this object lives.
  class Guest {
   public:
    explicit Guest(const Tasks& tasks);
    Guest(Guest&&) noexcept = default;
    Guest& operator=(Guest&&) = delete;
    ~Guest();

   private:
    std::shared_ptr<State> state_;
    std::shared_ptr<const void> kept_;
  };

 private:
  static boost::asio::awaitable<void> wait_until_idle(std::shared_ptr<State> state);

  std::shared_ptr<State> state_;
};

// Calls the function when the last copy of the result is released, so also when a task ends with an exception.
template <class Function>
[[nodiscard]] std::shared_ptr<const void> on_release(Function function) {
  return {nullptr, [function = std::move(function)](const void*) { function(); }};
}

// The what() of an exception of any type.
[[nodiscard]] std::string message_of(const std::exception_ptr& thrown);

enum class Cancellation {
  forwarded,  // cancelling the caller cancels every part
  ignored,    // for changes that must be awaited once they have been sent
};

// Runs the parts concurrently on the caller's executor, which must run one handler at a time. Returns when the last one
// has ended, and then throws the first exception of a part.
boost::asio::awaitable<void> run_all(std::vector<boost::asio::awaitable<void>> parts, Cancellation cancellation);

}  // namespace orchestrator::net
