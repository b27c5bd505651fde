// What rejoining takes from the configuration.
#pragma once

#include "configuration/configuration.hpp"
#include "recovery/deposed_master.hpp"
#include "topology/recovery/rejoin.hpp"

namespace orchestrator {

[[nodiscard]] topology::recovery::RejoinOptions rejoin_options(const Configuration& configuration);

// The same options, but a connection to one of these servers fails when another server answers at its address.
[[nodiscard]] topology::recovery::RejoinOptions expecting(topology::recovery::RejoinOptions options,
                                                          KnownIdentities identities);

}  // namespace orchestrator
