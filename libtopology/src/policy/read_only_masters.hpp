// Decides when a master that answers and is read-only is made to take writes (RecoverNonWriteableMaster).
#pragma once

#include <chrono>

#include "cluster/unseen_successor.hpp"
#include "policy/failure_scope.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace topology::supervisor {

// How long it must have been read-only. One that has just started is so by its option file, and clients wait; of any
// other somebody may have a use for it, such as a tool that moves the master by hand. Pure.
[[nodiscard]] std::chrono::seconds read_only_patience(const Topology& topology, const InstanceKey& master);

// What to open. The uid is left to the caller. Pure.
[[nodiscard]] recovery::ReadOnlyMaster read_only_master(const FleetView& view, const FailureDetails& details);

// By the latest probes, for a master that cannot commit without help: it is the record's writer and read-only; or no
// replica acknowledges, and the record comes from a backup or names a writer that this server has never followed.
[[nodiscard]] std::optional<cluster::UnseenSuccessor> unseen_successor_of(const Node& master,
                                                                          const ClusterRecord& record,
                                                                          const Topology& topology,
                                                                          std::vector<InstanceKey> suspects = {});

}  // namespace topology::supervisor
