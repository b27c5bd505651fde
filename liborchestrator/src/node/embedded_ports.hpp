// Prepares the functions of an embedding program for use by the node.
#pragma once

#include "orchestrator/node.hpp"

namespace orchestrator {

// The result logs the exceptions of `credentials` and `promotion_rule`. Errors: invalid_argument.
[[nodiscard]] NodeResult<std::shared_ptr<const NodePorts>> checked_ports(NodePorts ports);

// The names of those that are set, for the comparison of nodes.
[[nodiscard]] std::string port_names(const NodePorts* ports);

}  // namespace orchestrator
