// Runs the event loop of one thread on the time of simulated servers.
#pragma once

#include <atomic>
#include <chrono>
#include <deque>
#include <functional>
#include <future>
#include <mutex>

#include "client_host.hpp"

namespace orchestrator::simulation {

// The linker sends the program's calls of the clocks, epoll_wait(), timerfd_settime() and connect() here (--wrap).
// Other threads, and so the user's code, keep the real ones.
//
// Time passes only when the loop is idle and the test waits for a call of Control or for advance().
class VirtualTime {
 public:
  explicit VirtualTime(ClientHost& host) : host_(host) {}

  // On the loop's thread: the first before the loop sets a timer, the second when its time is to stand still.
  void attach();
  void freeze();

  // From any thread. The loop must be woken afterward. The task runs when the loop is idle; the future is ready when
  // the time has passed after that, and has the task's exception.
  [[nodiscard]] std::future<void> advance(Time time, std::function<void()> task);
  std::atomic<int> waiting_calls = 0;

  // Called once for each World::step, on the loop's thread. An exception ends the running advance().
  std::function<void()> on_step = [] {};

  // For the replaced functions. Null unless the calling thread has been frozen.
  [[nodiscard]] static VirtualTime* of_this_thread();
  [[nodiscard]] std::chrono::nanoseconds elapsed();
  void set_timer(int descriptor, std::chrono::nanoseconds delay);
  // The loop has nothing to do. False if it must wait for another thread.
  [[nodiscard]] bool take_step();
  [[nodiscard]] const ClientHost& host() const { return host_; }
  std::chrono::steady_clock::time_point steady_origin;
  bool has_begun = false;  // by the first freeze()

 private:
  struct Advance {
    Time time;
    std::function<void()> task;
    std::promise<void> done{};
    Time end{};
  };

  // Begins and ends them. Whether one is running.
  [[nodiscard]] bool serve_advances();

  ClientHost& host_;
  std::mutex mutex_;  // guards advances_
  std::deque<Advance> advances_;
  std::chrono::nanoseconds readings_{};
  int timer_ = -1;
  Time wakes_at_{};
};

}  // namespace orchestrator::simulation
