// Connects only to the servers that a recovery has known.
#pragma once

#include "policy/deposed_master.hpp"
#include "topology/recovery/rejoin.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// A connection to one of these servers fails when another server answers at its address.
[[nodiscard]] recovery::RejoinOptions expecting(recovery::RejoinOptions options, KnownIdentities identities);

}  // namespace topology::supervisor
