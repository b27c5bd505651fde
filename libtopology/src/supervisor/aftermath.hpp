// What is left to do when a recovery has ended: downtimes of lost instances, and a fresh look.
#pragma once

#include <vector>

#include "supervisor/recovery_run.hpp"

namespace topology::supervisor {

// The old master and the replicas that were lost are downtimed as "lost-in-recovery", so that nothing is recovered
// because of them. A failover stores these with its end, since the next leader finds the lost replicas by them.
[[nodiscard]] std::vector<Command> lost_downtimes(const SupervisorPolicy& policy, const Finding& finding,
                                                  const recovery::RecoveryReport& report);

// In the background: probes the servers, and stores the downtimes of any other recovery.
void clean_up_after(const RecoveryParts& parts, const SupervisorPolicy& policy, const Finding& finding,
                    const recovery::RecoveryReport& report);

// In the background, too: see found_again().
void end_lost_downtimes(const RecoveryParts& parts, const std::vector<InstanceKey>& found_again);

}  // namespace topology::supervisor
