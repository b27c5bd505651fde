// Makes logins to a real server slow while its open connections are as fast as ever.
#pragma once

#include <sys/ptrace.h>
#include <sys/wait.h>

#include <atomic>
#include <chrono>
#include <stop_token>
#include <thread>

#include "wait_until.hpp"

namespace support {

// Both vendors accept connections on their main thread. That thread alone is stopped, as a debugger does it, and runs
// only for a moment after each delay. Does nothing where a process may not trace its children. The server must neither
// be killed nor waited for meanwhile.
class SlowLogins {
 public:
  SlowLogins(pid_t server, std::chrono::milliseconds delay)
      : thread_([this, server, delay](const std::stop_token& stop) { hold_up(server, delay, stop); }) {}

  [[nodiscard]] bool has_begun() const noexcept { return has_begun_; }

 private:
  void hold_up(pid_t server, std::chrono::milliseconds delay, const std::stop_token& stop) {
    const auto is_over = [&] { return stop.stop_requested(); };
    while (!is_over() && ::ptrace(PTRACE_SEIZE, server, nullptr, nullptr) == 0) {
      ::ptrace(PTRACE_INTERRUPT, server, nullptr, nullptr);
      siginfo_t stopped{};
      ::waitid(P_PID, static_cast<id_t>(server), &stopped, WSTOPPED);
      has_begun_ = true;
      static_cast<void>(wait_until(is_over, delay));
      ::ptrace(PTRACE_DETACH, server, nullptr, nullptr);
      static_cast<void>(wait_until(is_over, std::chrono::milliseconds(50)));
    }
  }

  std::atomic<bool> has_begun_ = false;
  std::jthread thread_;
};

}  // namespace support
