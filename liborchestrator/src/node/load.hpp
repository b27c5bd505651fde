// Tells when the event loop has more work than time, and what gives way to detection and recovery then. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string_view>

namespace orchestrator {

class Load {
 public:
  using Clock = std::chrono::steady_clock;
  static constexpr std::chrono::milliseconds sample_pause{250};
  static constexpr std::chrono::milliseconds tick_pause{20};
  // Beyond five poll intervals an instance counts as not recently checked, and a replica as unhealthy.
  static constexpr double greatest_stretch = 4;

  // Call it after each pause, with the CPU time that the loop's thread has used so far and the probes that are due.
  void sample(Clock::time_point now, Clock::duration cpu_time, std::size_t waiting_probes = 0);

  // Call it after each `tick_pause`. The time by which a call is late is a hold of the event loop.
  void tick(Clock::time_point now);
  // The longest hold in the last one to two minutes. It may have lasted up to `tick_pause` longer.
  [[nodiscard]] Clock::duration longest_hold() const noexcept { return std::max(hold_, previous_hold_); }

  // The factor of the poll interval; above 1 during an overload and for up to a minute after it.
  [[nodiscard]] double stretch() const noexcept { return stretch_; }
  [[nodiscard]] bool is_overloaded() const noexcept { return stretch_ > 1; }

  // During an overload, the routes that read the whole fleet are served once a second in all.
  [[nodiscard]] bool admits(std::string_view route_pattern, Clock::time_point now);

 private:
  Clock::time_point sampled_at_;
  Clock::duration cpu_time_{};
  bool was_late_ = false;
  double stretch_ = 1;
  Clock::time_point next_costly_read_;
  std::optional<Clock::time_point> ticked_at_;
  Clock::time_point minute_began_;
  Clock::duration hold_{};           // in this minute
  Clock::duration previous_hold_{};  // in the one before
};

}  // namespace orchestrator
