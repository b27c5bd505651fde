// Keeps automatic recoveries from coming too often: after failed attempts, and when very many clusters fail at once.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

namespace topology::supervisor {

// Clusters by id. Times are passed in, so that it can be tested without waiting.
class RecoveryPace {
 public:
  using Clock = std::chrono::steady_clock;

  // What a failure rests on: see Judgement::is_proven.
  enum class Evidence { timeouts, proof };

  // At most so many may begin within the period; 0: no limit. Without a number the limit is 20, and proven failures
  // neither count nor wait: the limit guards against a fault of this node's own network.
  void limit(std::optional<std::int64_t> recoveries, std::chrono::seconds period);

  void begun(Clock::time_point now, Evidence evidence = Evidence::timeouts);
  // Ends the backoff.
  void reset(const std::string& cluster) { retries_.erase(cluster); }
  // The next attempt waits for ten seconds, then twice as long each time, at most for ten minutes.
  void failed(const std::string& cluster, Clock::time_point now);
  // A failed attempt has ended the sessions of a living master's clients. The next one waits for an hour.
  void disturbed_clients(const std::string& cluster, Clock::time_point now);
  // It was begun on an old picture: a second later there is a new one.
  void outdated(const std::string& cluster, Clock::time_point now);

  // A recovery of the cluster has failed a moment ago.
  [[nodiscard]] bool is_resting(const std::string& cluster, Clock::time_point now) const;
  // Why no recovery may begin at all; "" when one may.
  [[nodiscard]] std::string reason_to_wait(Clock::time_point now, Evidence evidence = Evidence::timeouts) const;

 private:
  struct Retry {
    std::chrono::seconds pause{0};
    Clock::time_point next{};
  };

  [[nodiscard]] bool is_exempt(Evidence evidence) const noexcept { return !limit_ && evidence == Evidence::proof; }

  std::optional<std::int64_t> limit_;
  std::chrono::seconds period_{60};
  std::deque<Clock::time_point> begun_;
  std::map<std::string, Retry> retries_;
};

}  // namespace topology::supervisor
