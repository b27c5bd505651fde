// Follows one running command to its end.
#pragma once

#include <array>
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "hooks/hook_report.hpp"
#include "hooks/output_tail.hpp"
#include "hooks/spawn.hpp"

namespace orchestrator {

struct HookProcessTerms {
  std::chrono::milliseconds time_limit{0};  // 0: none
  std::chrono::milliseconds termination_grace{5000};
  std::size_t output_limit = 64 * 1024;
  // Gets the latest complete line of output; less often, the longer the command runs. May be empty.
  std::function<void(std::string line)> on_progress{};
};

// A command has ended when its shell has. What the shell left behind in the background is neither waited for nor ended,
// unless the command is ended by us: then its whole process group gets SIGTERM, and SIGKILL after the grace.
// Belongs to the thread of its executor. Operations under way keep it alive.
class HookProcess : public std::enable_shared_from_this<HookProcess> {
 public:
  HookProcess(const boost::asio::any_io_executor& executor, HookProcessTerms terms);

  // Once. A command that cannot be started has ended.
  void start(const ShellCommand& command);
  // Returns when the command has ended.
  [[nodiscard]] boost::asio::awaitable<void> wait();
  // Everything but the command's text; valid once it has ended.
  [[nodiscard]] const HookResult& result() const { return result_; }

  // Does nothing when it has ended, or is being ended.
  void end(HookEnding why);
  // Stops following it and lets it run.
  void let_go();
  // For when nobody will wait any more, not even for an orderly end.
  void abandon();

 private:
  void wait_for_output();
  void read_output();
  void report_progress();
  void wait_for_exit();
  void on_exit();
  void kill_group();
  void finish();
  bool reap();
  void signal_group(int signal) const;

  HookProcessTerms terms_;
  boost::asio::posix::stream_descriptor output_;
  boost::asio::posix::stream_descriptor exit_notice_;
  boost::asio::steady_timer deadline_;  // of the command, then of its group's death
  boost::asio::steady_timer finished_;  // cancelled when it is
  std::chrono::steady_clock::time_point started_at_{};
  std::chrono::steady_clock::time_point next_progress_{};
  std::array<char, 16 * 1024> buffer_{};
  OutputTail tail_;
  HookResult result_{};
  std::shared_ptr<CrashGuard> guard_;
  int pid_ = -1;  // until it is reaped: only so long is the number certain to be this process's
  bool being_ended_ = false;
  bool output_closed_ = false;
  bool exited_ = false;
  bool done_ = false;
};

}  // namespace orchestrator
