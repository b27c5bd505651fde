// Decides when the results of probes get into the topology snapshot.
#pragma once

#include <chrono>
#include <cstddef>

namespace topology {

// Building a snapshot takes time in proportion to the fleet, so one for each probe would take quadratic time. Up to 200
// instances nothing is delayed. Above that, routine results get a thirtieth of the event loop. Changes get into the
// next snapshot, unless so many arrive that the builds keep taking more than a quarter of the event loop. No result is
// delayed by more than half a poll interval. Pure.
class SnapshotSchedule {
 public:
  using Clock = std::chrono::steady_clock;
  enum class Probe { routine, change };

  void probed(Probe result) noexcept;
  void built(Clock::time_point began, Clock::time_point ended, std::size_t instances,
             Clock::duration poll_interval) noexcept;
  // When the next snapshot is due; time_point::max() if the last one has every result.
  [[nodiscard]] Clock::time_point due() const noexcept { return due_; }

 private:
  Clock::time_point due_ = Clock::time_point::max();
  Clock::time_point next_for_routine_{};
  Clock::time_point next_for_change_{};
  Clock::time_point paid_until_{};  // by then the builds so far have taken no more than their share
};

}  // namespace topology
