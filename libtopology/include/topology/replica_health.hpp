// Decides which replicas may serve reads.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "topology/problems.hpp"
#include "topology/topology.hpp"

namespace topology {

struct ReplicaHealthPolicy {
  std::chrono::seconds max_lag{10};
  std::chrono::seconds remove_after{3};  // of failed checks, before a healthy replica becomes unhealthy
  std::chrono::seconds add_after{10};    // of passed checks, before an unhealthy replica becomes healthy
  std::chrono::seconds poll_interval{1};
};

// A replica passes its check if it answers, and if it and each intermediate master above it replicate within max_lag.
// A configured delay counts as lag. Its health follows the checks with the policy's delays, which are measured between
// probes, so that one bad probe removes no replica. A downtime, or a promotion, makes it unhealthy at once.
//
// A replica's first check decides without delay, so that a new leader does not begin with empty lists. Pure.
class ReplicaHealth {
 public:
  using IsDowntimed = std::function<bool(const InstanceKey&)>;

  // Observations from before `start` decide nothing.
  ReplicaHealth(const ReplicaHealthPolicy& policy, SystemTime start) : policy_(policy), start_(start) {}

  // Call it about once a second.
  void update(const Topology& topology, const IsDowntimed& is_downtimed, SystemTime now);

  // Why the instance should get no reads; "" if it is healthy. The last known state counts until its first probe.
  [[nodiscard]] std::string problem_of(const InstanceKey& instance) const;
  // By key. Nothing while a replica of the cluster waits for its first probe.
  [[nodiscard]] std::optional<std::vector<NodeIndex>> healthy_replicas(const Topology& topology,
                                                                       const Cluster& cluster) const;

 private:
  struct Entry {
    std::string problem;
    std::optional<SystemTime> differs_since;  // since when the checks contradict `problem`
    bool is_decided = false;
  };
  void follow_check(Entry& entry, std::string problem, SystemTime checked_at) const;

  ReplicaHealthPolicy policy_;
  SystemTime start_;
  std::unordered_map<InstanceKey, Entry> entries_;
};

}  // namespace topology
