// Finds what is worth a line in the log: faults of clusters that were not there at the last check.
#pragma once

#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

class ReadinessLog {
 public:
  // One line for each new point, without those that say what is not known or what people have decided.
  [[nodiscard]] std::vector<std::string> lines_about(const std::vector<ClusterReadiness>& clusters);

 private:
  // Without the text, in which numbers may change.
  using Known = std::tuple<ClusterId, InstanceKey, ReadinessPoint::Kind>;
  std::set<Known> known_;
};

}  // namespace topology::supervisor
