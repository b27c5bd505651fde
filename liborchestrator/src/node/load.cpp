// One long request is no overload, and neither is a machine that gives the node no CPU time.
#include "node/load.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace orchestrator {

void Load::sample(Clock::time_point now, Clock::duration cpu_time, std::size_t waiting_probes) {
  constexpr std::chrono::milliseconds tolerated_delay{20};
  constexpr std::size_t tolerated_probes = 100;
  constexpr double rise = 1.25;
  constexpr double fall = 1.006;
  const auto elapsed = now - sampled_at_;
  const auto busy = cpu_time - cpu_time_;
  // Probes wait outside the loop's queue, so a timer is punctual although they are late.
  const bool is_late = (elapsed > sample_pause + tolerated_delay && 3 * busy > elapsed) ||
                       (waiting_probes > tolerated_probes && 3 * busy > 2 * elapsed);
  stretch_ = std::clamp(is_late && was_late_ ? stretch_ * rise : stretch_ / fall, 1.0, greatest_stretch);
  was_late_ = is_late;
  sampled_at_ = now;
  cpu_time_ = cpu_time;
}

void Load::tick(Clock::time_point now) {
  if (now - minute_began_ >= std::chrono::minutes(1)) {
    minute_began_ = now;
    previous_hold_ = std::exchange(hold_, {});
  }
  hold_ = std::max(hold_, now - std::exchange(ticked_at_, now).value_or(now) - tick_pause);
}

bool Load::admits(std::string_view route_pattern, Clock::time_point now) {
  constexpr std::array costly{"/all-instances", "/bulk-instances", "/search", "/search/:searchString", "/what-if"};
  if (!is_overloaded() || std::ranges::none_of(costly, [&](auto end) { return route_pattern.ends_with(end); })) {
    return true;
  }
  if (now < next_costly_read_) {
    return false;
  }
  next_costly_read_ = now + std::chrono::seconds(1);
  return true;
}

}  // namespace orchestrator
