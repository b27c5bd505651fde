// How far a recovery has come, for whoever shows it before its report is there.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "topology/recovery/report.hpp"

namespace topology::recovery {

// Written by one recovery (Ports::progress); read it at any time on that recovery's executor. It is memory only, so a
// reader never delays the recovery.
class Progress {
 public:
  // A step runs for as long as this is held, however its coroutine ends. May outlive the Progress.
  using Running = std::shared_ptr<const StepReport>;

  [[nodiscard]] Running begin(StepReport step);
  void add_outcome(StepReport step);

  // What the recovery waits for now, oldest first; `lasted` is 0. May be empty between two steps, and is while hooks
  // run: the program that runs them knows more about them.
  [[nodiscard]] std::vector<StepReport> running() const;
  // RecoveryReport::steps so far.
  [[nodiscard]] const std::vector<StepReport>& outcomes() const noexcept { return outcomes_; }

  // Called as each step ends. May be empty; must not block.
  std::function<void(const StepReport&)> on_outcome;

 private:
  std::vector<std::weak_ptr<const StepReport>> begun_;
  std::vector<StepReport> outcomes_;
};

}  // namespace topology::recovery
