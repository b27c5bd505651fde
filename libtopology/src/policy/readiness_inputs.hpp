// Finds safety settings that have no effect on a cluster, or would have none after a change of master.
#pragma once

#include <vector>

#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// A point if a setting needs a value that is unknown for this master or candidate, which has been probed. Pure.
[[nodiscard]] std::optional<ReadinessPoint> unknown_inputs(const Node& server, const recovery::ChoicePolicy& choice);

// A replica logs in to its source with the account of its own entry.
[[nodiscard]] std::optional<ReadinessPoint> mixed_accounts(const Cluster& cluster, const Topology& topology,
                                                           const SupervisorPolicy& policy);

// A point if a cluster filter would stop matching with one of the candidates as master. Pure.
[[nodiscard]] std::optional<ReadinessPoint> unstable_filters(const Cluster& cluster,
                                                             const std::vector<const Node*>& candidates,
                                                             const SupervisorPolicy& policy);

// A point if the master, which has been probed, would have no account for replicating from a candidate. Pure.
[[nodiscard]] std::optional<ReadinessPoint> missing_account(const Node& master,
                                                            const std::vector<const Node*>& candidates,
                                                            const SupervisorPolicy& policy);

// What a failover of a cluster without a durability would cost, and the command that declares one.
[[nodiscard]] ReadinessPoint missing_durability(const Instance& master, const SupervisorPolicy& policy);
[[nodiscard]] std::string setup_command(const Instance& master, const SupervisorPolicy& policy);

}  // namespace topology::supervisor
