// Hands over the failovers that another program has made.
#pragma once

#include <span>

#include "topology/supervisor/commands.hpp"

namespace topology::supervisor {

// The first record of a cluster. A supervisor that reads it fences each of `old_masters` when that server answers.
[[nodiscard]] SaveClusterRecord imported_cluster(const std::string& cluster_id, const InstanceKey& master,
                                                 std::span<const InstanceKey> old_masters);

}  // namespace topology::supervisor
