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

// What an operator has said about reads from a replica.
enum class ReaderChoice { none, excluded, despite_filters };

// A replica passes its check if it answers, and if it and each intermediate master above it replicate within max_lag.
// A configured delay counts as lag. Its health follows the checks with the policy's delays, which are measured between
// probes, so that one bad probe removes no replica. A downtime, or a promotion, makes it unhealthy at once. A
// cluster is split for a moment during a failover, so a replica stays in its list for remove_after then too.
//
// A replica that is excluded, or gets its data through a filter that the master lacks, is never healthy. While the
// master does not answer, the last healthy replicas stay so for as long as they answer.
//
// A replica's first check decides without delay, so that a new leader does not begin with empty lists. Pure.
class ReplicaHealth {
 public:
  using IsDowntimed = std::function<bool(const InstanceKey&)>;

  using ChoiceOf = std::function<ReaderChoice(const InstanceKey&)>;

  // Observations from before `start` decide nothing.
  ReplicaHealth(const ReplicaHealthPolicy& policy, SystemTime start) : policy_(policy), start_(start) {}

  // Call it about once a second.
  void update(const Topology& topology, const IsDowntimed& is_downtimed, SystemTime now,
              const ChoiceOf& choice_of = {});

  // Why the instance should get no reads; "" if it is healthy. The last known state counts until its first probe.
  [[nodiscard]] std::string problem_of(const InstanceKey& instance) const;
  // By key, as of the latest update(). Nothing for an unknown cluster, and while one of its replicas waits for its
  // first probe, for at most 30 seconds.
  [[nodiscard]] std::optional<std::vector<InstanceKey>> healthy_replicas(const ClusterId& cluster) const;

 private:
  struct Health {
    std::string problem;
    std::optional<SystemTime> differs_since;  // since when the checks contradict `problem`
    bool is_decided = false;
  };
  struct Membership {
    ClusterId cluster;
    std::optional<SystemTime> split_since;
  };
  struct Replica {
    Health health;
    Membership membership;
  };
  void follow_cluster(Membership& membership, const ClusterId& cluster, SystemTime now) const;
  void follow_check(Health& health, std::string problem, SystemTime checked_at) const;

  ReplicaHealthPolicy policy_;
  SystemTime start_;
  std::unordered_map<InstanceKey, Replica> replicas_;
  std::unordered_map<ClusterId, std::optional<std::vector<InstanceKey>>> lists_;
};

}  // namespace topology
