// Compares times.
#include "state/lease_status.hpp"

#include <ctime>

namespace orchestrator::state {

LeaseStatus::Time LeaseStatus::now() noexcept {
  // The steady clock stands still while the machine sleeps.
  std::timespec time{};
  ::clock_gettime(CLOCK_BOOTTIME, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

bool LeaseStatus::holds() const noexcept {
  return !is_lost_ && now().count() < holds_until_;
}

void LeaseStatus::begin(std::uint64_t term, std::string token, Time holds_until) {
  token_ = std::move(token);
  term_ = term;
  extend(holds_until);
}

void LeaseStatus::extend(Time holds_until) {
  holds_until_ = holds_until.count();
  tell();
}

void LeaseStatus::lose() {
  if (!is_lost_.exchange(true)) on_change_();
}

void LeaseStatus::tell() {
  const bool held = holds();
  if (was_held_.exchange(held) != held) on_change_();
}

}  // namespace orchestrator::state
