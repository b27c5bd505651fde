// Limits how long a fact that has not been gathered is excused.
#pragma once

#include <algorithm>
#include <map>

#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// Pure. See ReadinessPoint::is_pending.
class PendingPoints {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds grace_period{10};

  // After the grace period, the cluster's pending points become ordinary ones. Their severity never changes, so a
  // cluster is not called ready in the meantime.
  void apply(ClusterReadiness& cluster, TimePoint now) {
    if (std::ranges::none_of(cluster.points, &ReadinessPoint::is_pending)) {
      since_.erase(cluster.cluster.id);
      return;
    }
    const bool is_excused = now < since_.try_emplace(cluster.cluster.id, now).first->second + grace_period;
    for (auto& point : cluster.points) {
      point.is_pending = point.is_pending && is_excused;
      if (point.is_pending && point.kind == ReadinessPoint::Kind::durability) {
        point.problem =
            "orchestrator is checking which replicas acknowledge its commits; until then a failover would wait";
        point.remedy.clear();
      }
    }
  }

 private:
  std::map<ClusterId, TimePoint> since_;
};

}  // namespace topology::supervisor
