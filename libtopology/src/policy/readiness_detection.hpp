// Whether the failure of the server that takes a cluster's writes would be detected as that of its master. Pure.
#pragma once

#include "policy/readiness.hpp"

namespace topology::supervisor {

// A master counts as dead only after a replica has failed to connect to it.
[[nodiscard]] std::optional<ReadinessPoint> missing_witness(const Node& master, const ReadinessFacts& facts);

// A promotion that was left unfinished: the writer still has the read-only master as its source.
[[nodiscard]] std::optional<ReadinessPoint> unrecognized_writer(const Node& master, const FleetView& view);

}  // namespace topology::supervisor
