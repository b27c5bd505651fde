// Decides when each repair of the plan may begin, from what has been tried.
#pragma once

#include "policy/plan.hpp"

namespace topology::supervisor {

// Pure.
class Attempts {
 public:
  using Clock = std::chrono::steady_clock;

  // Once before all clusters are planned. A finding that a whole round lacks has ended.
  void begin_round(Clock::time_point now);
  // Notes the finding. Returns whether nothing holds or delays its repair.
  [[nodiscard]] bool is_due(const Repair& repair, const ClusterState& state);
  void begin(const Repair& repair, const ClusterId& cluster);
  // `error` is "" unless it has failed. Returns whether that is another error than last time.
  bool end(const Repair& repair, const std::string& error, Clock::time_point now);
  // A hold or another change has come first, so it does not count as an attempt.
  void withdraw(const Repair& repair);
  // What a restart or a promotion has lost was not changed by another tool, so no backoff applies.
  void forget(const InstanceKey& server);

  [[nodiscard]] std::string error_of(const Repair& repair) const;
  // What is running in the cluster, and then the rest of its plan.
  [[nodiscard]] std::vector<PlannedAction> describe(std::span<const Repair> plan, const ClusterState& state) const;

 private:
  using Subject = std::tuple<InstanceKey, ReadinessPoint::Kind, std::string>;
  struct History {
    Clock::time_point found_at{};  // since when the finding has lasted
    Clock::time_point seen_at{};
    Clock::time_point ended_at{};
    int count = 0;
    std::string error{};  // of the last attempt
  };
  struct Running {
    Repair repair;
    ClusterId cluster;
  };

  static Subject subject_of(const Repair& repair);
  [[nodiscard]] bool must_queue(const Repair& repair, const ClusterId& cluster) const;

  std::map<Subject, History> histories_;
  std::map<InstanceKey, Running> running_;  // one at a time on each server
  Clock::time_point round_;
  Clock::time_point last_round_;
};

}  // namespace topology::supervisor
