// Runs one schedule to its end.
#pragma once

#include <sys/types.h>

#include "schedule.hpp"

namespace orchestrator::simulation {

struct Outcome {
  // The first violation of each invariant, by its name. The names of documented limits begin with "exception:", those
  // of justified waits with "wait:", and those of true claims with "claim:".
  std::map<std::string, std::string> findings{};
  std::string trace_hash{};  // of the timeline
};

enum class Timeline { hidden, printed };

// Runs in a child process, so a crash or an endless loop is a finding too. The caller must have no threads.
class ChildRun {
 public:
  ChildRun(const Schedule& schedule, Timeline timeline);
  // The work writes its outcome to the descriptor, and does not return.
  explicit ChildRun(const std::function<void(int output)>& work);

  // Waits for its end. Call it exactly once.
  [[nodiscard]] Outcome outcome() const;

 private:
  pid_t child_ = -1;
  int output_ = -1;
};

[[nodiscard]] inline Outcome run(const Schedule& schedule, Timeline timeline = Timeline::hidden) {
  return ChildRun(schedule, timeline).outcome();
}

}  // namespace orchestrator::simulation
