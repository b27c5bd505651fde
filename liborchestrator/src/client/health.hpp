// Reads the health of a cluster, for Control and for the shell client.
#pragma once

#include <boost/json/value.hpp>

#include "orchestrator/health.hpp"

namespace orchestrator::client {

// From an element of the readiness list. Throws if the JSON has another shape.
void decode(const boost::json::value& from, ClusterHealth& health);

}  // namespace orchestrator::client
