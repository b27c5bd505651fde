// Runs coroutines to their end for tests that are not coroutines.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <stdexcept>
#include <utility>

namespace test {

using Clock = std::chrono::steady_clock;

inline Clock::time_point in(std::chrono::milliseconds time) {
  return Clock::now() + time;
}

// One thread's event loop. Declare it before all that is used on it.
class Loop {
 public:
  // What a coroutine that was started will give.
  template <class Value>
  using Outcome = std::shared_ptr<std::optional<Value>>;

  [[nodiscard]] boost::asio::io_context& context() noexcept { return context_; }
  [[nodiscard]] boost::asio::any_io_executor executor() { return context_.get_executor(); }

  // An exception of the coroutine leaves the call that is running the loop at that time.
  template <class Value>
  [[nodiscard]] Outcome<Value> start(boost::asio::awaitable<Value> work, boost::asio::cancellation_slot slot = {}) {
    auto outcome = std::make_shared<std::optional<Value>>();
    const auto on_end = [outcome](const std::exception_ptr& thrown, Value value) {
      if (thrown) {
        std::rethrow_exception(thrown);
      }
      outcome->emplace(std::move(value));
    };
    boost::asio::co_spawn(context_, std::move(work), boost::asio::bind_cancellation_slot(slot, on_end));
    return outcome;
  }

  template <class Value>
  Value run(boost::asio::awaitable<Value> work, boost::asio::cancellation_slot slot = {}) {
    forget_gaps();
    const auto outcome = start(std::move(work), slot);
    if (!wait_until([&] { return outcome->has_value(); }, std::chrono::minutes(2))) {
      throw std::runtime_error("a coroutine did not end within two minutes");
    }
    return std::move(**outcome);
  }
  void run(boost::asio::awaitable<void> work) { run(with_result(std::move(work))); }

  // Cancels the work after the time.
  template <class Value>
  Value run_cancelled(boost::asio::awaitable<Value> work, boost::asio::cancellation_signal& signal,
                      std::chrono::milliseconds after) {
    boost::asio::steady_timer timer(context_, after);
    timer.async_wait([&](boost::system::error_code error) {
      if (!error) {
        signal.emit(boost::asio::cancellation_type::terminal);
      }
    });
    return run(std::move(work), signal.slot());
  }

  // Whether work that is cancelled after the time ends at once, by operation_aborted.
  template <class Value>
  bool ends_when_cancelled(boost::asio::awaitable<Value> work, std::chrono::milliseconds after) {
    boost::asio::cancellation_signal signal;
    const auto latest = in(after + std::chrono::seconds(5));
    try {
      static_cast<void>(run_cancelled(std::move(work), signal, after));
    } catch (const boost::system::system_error& error) {
      return error.code() == boost::asio::error::operation_aborted && Clock::now() < latest;
    }
    return false;
  }

  // Runs the loop until the condition holds; false when it does not within the time.
  template <class Condition>
  bool wait_until(Condition condition, std::chrono::milliseconds time = std::chrono::seconds(20)) {
    const auto end = in(time);
    while (!condition()) {
      if (Clock::now() >= end) {
        return false;
      }
      context_.restart();
      context_.run_one_for(std::chrono::milliseconds(20));
    }
    return true;
  }

  // Runs the loop for a time in which nothing is to happen.
  void idle(std::chrono::milliseconds time) {
    wait_until([] { return false; }, time);
  }

  // How long the loop was blocked at most since the latest run() began. Only for an EventLoop.
  [[nodiscard]] std::chrono::milliseconds longest_gap() const {
    return std::chrono::duration_cast<std::chrono::milliseconds>(longest_gap_);
  }
  void forget_gaps() {
    longest_gap_ = {};
    last_tick_ = Clock::now();
  }

 protected:
  void tick() {
    ticker_.expires_after(std::chrono::milliseconds(5));
    ticker_.async_wait([this](boost::system::error_code error) {
      if (error) {
        return;
      }
      const auto now = Clock::now();
      longest_gap_ = std::max(longest_gap_, now - last_tick_);
      last_tick_ = now;
      tick();
    });
  }

 private:
  static boost::asio::awaitable<bool> with_result(boost::asio::awaitable<void> work) {
    co_await std::move(work);
    co_return true;
  }

  boost::asio::io_context context_;
  boost::asio::steady_timer ticker_{context_};
  Clock::time_point last_tick_ = Clock::now();
  Clock::duration longest_gap_{};
};

// Also runs a timer every 5 ms, so that tests see whether it was blocked.
class EventLoop : public Loop {
 public:
  EventLoop() { tick(); }
};

}  // namespace test
