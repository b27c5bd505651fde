// Checks the links of a failover that lie outside the cluster's servers.
#pragma once

#include "policy/readiness.hpp"

namespace topology::supervisor {

// The points that would keep the recovery of this master from starting, from being recorded, or from reaching the
// clients. `death` is the finding that the analysis would report. Pure.
[[nodiscard]] std::vector<ReadinessPoint> check_path(const Node& master, const Finding& death,
                                                     const ReadinessFacts& facts);

// A point if the loss of the master's host would leave the cluster without a master, although a crash would not. Both
// servers have been probed. Pure.
[[nodiscard]] std::optional<ReadinessPoint> judge_lost_host(const Node& master, const Instance& successor,
                                                            const ReadinessFacts& facts);

}  // namespace topology::supervisor
