// Says in short lines what is wrong with a cluster and what a recovery does or would do.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "orchestrator/control_types.hpp"

namespace orchestrator::client {

std::string explanation_lines(const ClusterExplanation& explanation);

// Of the Details of a recovery's dry run. Stops (client/json_access.hpp) when they are something else.
std::string plan_lines(const boost::json::value& plan);

}  // namespace orchestrator::client
