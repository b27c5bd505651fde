// Runs a coroutine repeatedly, with a pause between the runs.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <exception>
#include <utility>

#include "net/tasks.hpp"
#include "net/wake_up.hpp"

namespace orchestrator::net {

// Confined to the executor of `tasks`. It must live until tasks.join() has returned or the executor has stopped.
// A round that has begun is finished, also after stop(). One that throws is reported, and the next follows as usual.
class PeriodicTask {
 public:
  using Round = Tasks::Loop;

  PeriodicTask(Tasks tasks, const char* name, std::chrono::milliseconds pause, Round round)
      : tasks_(std::move(tasks)), name_(name), stop_(tasks_.executor()), pause_(pause), round_(std::move(round)) {}
  PeriodicTask(const PeriodicTask&) = delete;
  PeriodicTask& operator=(const PeriodicTask&) = delete;

  enum class FirstRound { now, after_pause };
  void start(FirstRound first = FirstRound::now) { tasks_.spawn(name_, run(first)); }
  void stop() {
    is_stopped_ = true;
    stop_.wake();
  }
  // From the next pause on.
  void set_pause(std::chrono::milliseconds pause) { pause_ = pause; }

  [[nodiscard]] bool is_stopped() const { return is_stopped_; }
  [[nodiscard]] const Tasks& tasks() const { return tasks_; }
  [[nodiscard]] const boost::asio::any_io_executor& executor() const { return tasks_.executor(); }

 private:
  boost::asio::awaitable<void> run(FirstRound first) {
    if (first == FirstRound::after_pause) co_await stop_.wait_for(pause_);
    while (!is_stopped_) {
      try {
        co_await round_();
      } catch (...) {
        tasks_.report(name_, std::current_exception());
      }
      co_await stop_.wait_for(pause_);
    }
  }

  Tasks tasks_;
  const char* name_;
  WakeUp stop_;
  std::chrono::milliseconds pause_;
  Round round_;
  bool is_stopped_ = false;
};

}  // namespace orchestrator::net
