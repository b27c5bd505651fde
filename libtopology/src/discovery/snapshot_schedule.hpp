// Decides when the results of probes get into the topology snapshot.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace topology {

// Building a snapshot takes time in proportion to the fleet, so one for each probe would take quadratic time. Up to 200
// instances nothing is delayed. Above that, routine results get a thirtieth of the event loop. Changes get into the
// next snapshot, which builds only their clusters again, unless so many arrive that this keeps taking more than a
// quarter of the event loop. No result is delayed by more than half a poll interval. Pure.
class SnapshotSchedule {
 public:
  using Clock = std::chrono::steady_clock;
  enum class Probe { routine, change };
  enum class Scope { changed_clusters, fleet };

  void probed(Probe result) noexcept;
  // The next snapshot must have the changes so far, whatever that costs.
  void require_changes() noexcept { changes_due_ = {}; }
  void built(Scope scope, Clock::time_point began, Clock::time_point ended, std::size_t instances,
             Clock::duration poll_interval) noexcept;
  // When the next snapshot is due; time_point::max() if the last one has every result.
  [[nodiscard]] Clock::time_point due() const noexcept { return std::min(changes_due_, routine_due_); }
  [[nodiscard]] Scope scope_at(Clock::time_point now) const noexcept {
    return now >= routine_due_ ? Scope::fleet : Scope::changed_clusters;
  }

 private:
  Clock::time_point changes_due_ = Clock::time_point::max();
  Clock::time_point routine_due_ = Clock::time_point::max();
  Clock::time_point next_for_routine_{};
  Clock::time_point next_for_change_{};
  Clock::time_point paid_until_{};  // by then the builds so far have taken no more than their share
};

}  // namespace topology
