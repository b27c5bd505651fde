// The names by which routes refer to planned operations.
#pragma once

#include <string>
#include <string_view>

#include "topology/operations/table.hpp"

namespace orchestrator::api {

// "stop-slave" for "stop-replica"; "" for a name without that word.
[[nodiscard]] std::string with_slave(std::string_view name);

// The operation that a route begins with, by any of its names; null for other routes.
[[nodiscard]] const topology::operations::OperationRow* operation_of_route(std::string_view pattern);

}  // namespace orchestrator::api
