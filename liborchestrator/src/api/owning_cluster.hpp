// Which cluster the servers belong to that a failover has left behind.
#pragma once

#include "api/route_table.hpp"

namespace orchestrator::api {

// The topology has a former master, a detached replica and a joining member as clusters of their own. This gives the
// cluster that they belong to, across any number of failovers; any other cluster unchanged.
[[nodiscard]] topology::ClusterIndex owning_cluster(const Call& call, topology::ClusterIndex cluster);

}  // namespace orchestrator::api
