// Refuses a copy of a server that would be incomplete, or whose position is not known.
#pragma once

#include "engine/operation.hpp"
#include "recovery/copy_position.hpp"

namespace topology::operations {

// The plugin and the privileges on both servers, and the donor's tables.
[[nodiscard]] Done check_clone(Server& server, Server& donor);
// Refuses a server that has a table whose rows CLONE leaves out.
[[nodiscard]] Done check_storage_engines(Server& server);
// Refuses a MariaDB server without a source unless its position is proved, or was set by an operator.
[[nodiscard]] Done check_position(const Operation& operation, Server& server, const Server& source,
                                  recovery::SlavePositions positions);

}  // namespace topology::operations
