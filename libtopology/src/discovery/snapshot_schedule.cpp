// The limit for changes is a token bucket, so that the burst of one failover is not delayed.
#include "discovery/snapshot_schedule.hpp"

#include <algorithm>

namespace topology {

void SnapshotSchedule::probed(Probe result) noexcept {
  if (result == Probe::routine) {
    routine_due_ = next_for_routine_;
  } else {
    changes_due_ = std::min(changes_due_, next_for_change_);
  }
}

void SnapshotSchedule::built(Scope scope, Clock::time_point began, Clock::time_point ended, std::size_t instances,
                             Clock::duration poll_interval) noexcept {
  constexpr std::size_t small_fleet = 200;
  constexpr int routine_share = 30;
  constexpr int change_share = 4;
  constexpr std::chrono::seconds burst{1};
  const auto cost = ended - began;
  const auto latest = instances > small_fleet ? began + poll_interval / 2 : began;
  paid_until_ = std::min(std::max(paid_until_, began) + change_share * cost, latest + burst);
  next_for_change_ = paid_until_ - burst;
  changes_due_ = Clock::time_point::max();
  if (scope == Scope::fleet) {
    next_for_routine_ = std::clamp(began + routine_share * cost, next_for_change_, latest);
    routine_due_ = Clock::time_point::max();
  }
}

}  // namespace topology
