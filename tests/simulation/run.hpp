// Runs one schedule to its end.
#pragma once

#include "schedule.hpp"

namespace simulation {

struct Outcome {
  // The first violation of each invariant, by its name. The names of documented limits begin with "exception:".
  std::map<std::string, std::string> findings{};
  std::string trace_hash{};  // of the timeline
};

enum class Timeline { hidden, printed };

// In a child process, so a crash or an endless loop is a finding too. The caller must have no threads.
[[nodiscard]] Outcome run(const Schedule& schedule, Timeline timeline = Timeline::hidden);

}  // namespace simulation
