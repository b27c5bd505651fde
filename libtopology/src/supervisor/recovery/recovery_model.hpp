// The dry run of a recovery.
#pragma once

#include "supervisor/recovery/recovery_run.hpp"
#include "topology/mysql/server_model.hpp"
#include "topology/supervisor.hpp"

namespace topology::supervisor {

// Runs the recovery on a model that is seeded by reading the servers. Leaves the obstacles to the caller.
[[nodiscard]] boost::asio::awaitable<RecoveryPlan> recover_on_model(Context& context, Finding finding,
                                                                    RecoveryOrder order);

// The same on a model that the caller has filled. The references outlive the call.
[[nodiscard]] boost::asio::awaitable<RecoveryPlan> run_on_model(const FleetView& view, const FailureDetails& details,
                                                                RecoveryOrder order,
                                                                std::shared_ptr<mysql::ServerModel> model);

}  // namespace topology::supervisor
