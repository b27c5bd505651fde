// The dry run of a recovery.
#pragma once

#include "supervisor/recovery_run.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {

// Runs the recovery on a model that is seeded by reading the servers. Leaves the obstacles to the caller.
[[nodiscard]] boost::asio::awaitable<RecoveryPlan> recover_on_model(RecoveryTools tools, Finding finding,
                                                                    RecoveryOrder order);

}  // namespace topology::supervisor
