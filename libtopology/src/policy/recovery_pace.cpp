// Counts and waits.
#include "policy/recovery_pace.hpp"

#include <algorithm>

#include "core/message_text.hpp"

namespace topology::supervisor {
namespace {

constexpr std::int64_t default_limit = 20;
constexpr std::chrono::seconds first_pause{10};
constexpr std::chrono::seconds longest_pause{600};
constexpr std::chrono::seconds next_picture{1};

}  // namespace

void RecoveryPace::limit(std::optional<std::int64_t> recoveries, std::chrono::seconds period) {
  limit_ = recoveries;
  period_ = period;
}

void RecoveryPace::begun(Clock::time_point now, Evidence evidence) {
  std::erase_if(begun_, [&](Clock::time_point earlier) { return earlier + period_ <= now; });
  if (!is_exempt(evidence)) {
    begun_.push_back(now);
  }
}

void RecoveryPace::failed(const std::string& cluster, Clock::time_point now) {
  auto& retry = retries_[cluster];
  retry.pause = std::clamp(retry.pause * 2, first_pause, longest_pause);
  retry.next = now + retry.pause;
}

void RecoveryPace::disturbed_clients(const std::string& cluster, Clock::time_point now) {
  retries_[cluster].next = now + std::chrono::hours(1);
}

void RecoveryPace::outdated(const std::string& cluster, Clock::time_point now) {
  auto& retry = retries_[cluster];
  retry.next = std::max(retry.next, now + next_picture);
}

bool RecoveryPace::is_resting(const std::string& cluster, Clock::time_point now) const {
  const auto retry = retries_.find(cluster);
  return retry != retries_.end() && now < retry->second.next;
}

std::string RecoveryPace::reason_to_wait(Clock::time_point now, Evidence evidence) const {
  const auto recent = std::ranges::count_if(begun_, [&](Clock::time_point begun) { return begun + period_ > now; });
  if (is_exempt(evidence) || limit_ == 0 || recent < limit_.value_or(default_limit)) {
    return {};
  }
  return format("{} recoveries have begun within {} s, and no more may (MaxAutomaticRecoveries)", recent,
                period_.count());
}

}  // namespace topology::supervisor
