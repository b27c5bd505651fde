// The limit for changes is a token bucket, so that the burst of one failover is not delayed.
#include "discovery/snapshot_schedule.hpp"

#include <algorithm>

namespace topology {

void SnapshotSchedule::probed(Probe result) noexcept {
  due_ = std::min(due_, result == Probe::routine ? next_for_routine_ : next_for_change_);
}

void SnapshotSchedule::built(Clock::time_point began, Clock::time_point ended, std::size_t instances,
                             Clock::duration poll_interval) noexcept {
  constexpr std::size_t small_fleet = 200;
  constexpr int routine_share = 30;
  constexpr int change_share = 4;
  constexpr std::chrono::seconds burst{1};
  const auto cost = ended - began;
  const auto latest = instances > small_fleet ? began + poll_interval / 2 : began;
  paid_until_ = std::min(std::max(paid_until_, began) + change_share * cost, latest + burst);
  next_for_change_ = paid_until_ - burst;
  next_for_routine_ = std::clamp(began + routine_share * cost, next_for_change_, latest);
  due_ = Clock::time_point::max();
}

}  // namespace topology
