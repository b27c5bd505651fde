// Runs the commands that operators want around a recovery.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>

#include "hooks/hook_list.hpp"
#include "hooks/hook_report.hpp"
#include "hooks/hook_values.hpp"

namespace orchestrator {

struct HookRunnerOptions {
  std::chrono::milliseconds termination_grace{5000};  // between SIGTERM and SIGKILL
  std::size_t output_limit = 64 * 1024;               // bytes of output kept of each command
  // Told when a command starts and when it ends, those in the background too: the recovery's UID and one line of text.
  std::function<void(const std::string& recovery_uid, const std::string& line)> progress = {};
  // Told of each command that has ended, or could not be started, and the name of its list.
  std::function<void(const std::string& list, const HookResult& result)> ended = {};
};

// Commands run one after the other as `SHELL -c COMMAND`, each in a session of its own, with the server's environment
// and the ORC_* variables, no input, and none of the server's descriptors. One that ends with "&" is not waited for:
// its failure counts for nothing, it has no time limit, and it outlives the server.
// Belongs to the thread of its executor, and never blocks it for longer than starting a process takes.
class HookRunner {
 public:
  explicit HookRunner(boost::asio::any_io_executor executor, HookRunnerOptions options = {});
  // Stops; coroutines in run() get their report as long as the executor runs.
  ~HookRunner();
  HookRunner(const HookRunner&) = delete;
  HookRunner& operator=(const HookRunner&) = delete;

  // Called before each command of a list, with the results of those before it.
  using BeforeCommand = std::function<void(const HookReport& earlier)>;
  // Ends with the last command, or with the first that failed if the list may refuse. Several lists may run at once.
  // Never throws because of what a command does.
  [[nodiscard]] boost::asio::awaitable<HookReport> run(HookList list, HookValues values,
                                                       BeforeCommand before_command = {});
  // The same for a list that belongs to no recovery, with these values.
  [[nodiscard]] boost::asio::awaitable<HookReport> run_with(HookList list, std::vector<HookText> texts);

  // Ends the commands that are waited for, as a time limit does; the lists end with them, and no other one starts.
  void stop();
  // Ends only the command that this recovery waits for.
  void cancel(const std::string& recovery_uid);
  // Whether a command of this recovery that ends with "&" is still running.
  [[nodiscard]] bool runs_in_background(const std::string& recovery_uid) const;

 private:
  class State;
  std::shared_ptr<State> state_;
};

}  // namespace orchestrator
