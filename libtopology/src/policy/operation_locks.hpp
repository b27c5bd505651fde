// Which servers a planned operation keeps other operations away from.
#pragma once

#include <set>

#include "topology/operations/request.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

struct OperationLocks {
  std::set<InstanceKey> exclusive;  // may be changed
  std::set<InstanceKey> shared;     // must stay where they are: the destination and its sources, or a cycle could form
  std::set<ClusterId> clusters;

  [[nodiscard]] bool conflicts_with(const OperationLocks& other) const;
};

// The operation exists. Pure.
[[nodiscard]] OperationLocks locks_of(const operations::Request& request, const Topology& topology);

}  // namespace topology::supervisor
