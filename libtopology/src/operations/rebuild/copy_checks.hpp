// Refuses a copy of a server that would be incomplete, or would destroy data.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// It is rebuilt from the source of its cluster, and gets a new channel.
[[nodiscard]] bool is_standby_master(const Operation& operation, const Server& server);

// Refuses a server that a copy could take anything from, apart from its accounts. The reason calls it "it".
[[nodiscard]] Done check_empty(Operation& operation, Server& server);
// The same, but it may have a source and replicas.
[[nodiscard]] Done check_has_no_data(Server& server);
// Refuses a donor on which the copy would stall.
[[nodiscard]] Done check_commits_complete(Server& donor);
// The plugin, privileges and settings on both servers, and the donor's tables.
[[nodiscard]] Done check_clone(Server& server, Server& donor);
// Refuses a server that has a table whose rows CLONE leaves out.
[[nodiscard]] Done check_storage_engines(Server& server);

}  // namespace topology::operations
