// Whether the clients of a master could log in to its successor. All functions are pure.
#pragma once

#include "topology/instance.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// By their probes. The problem is "" if nothing is in the way.
[[nodiscard]] ReadinessPoint why_admits_no_clients(const Instance& replica, const Instance& master);

// The same, or else what may keep out some of the clients. The settings may be null.
[[nodiscard]] std::optional<ReadinessPoint> judge_admission(const Instance& successor,
                                                            const mysql::FailoverSettings* settings,
                                                            const Instance& master,
                                                            const mysql::FailoverSettings* master_settings);

}  // namespace topology::supervisor
