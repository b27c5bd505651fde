// Decides whether gtid_slave_pos describes the data of a MariaDB server that has no source.
#pragma once

#include "topology/server_state.hpp"

namespace topology::recovery {

// A physical copy has no binary log, and the gtid_slave_pos of its donor. That is where the donor last replicated, so
// it leaves out what the donor has written as a master (seen with mariadb-backup 10.11).
struct SlavePositions {
  MariadbGtidPosition server;
  MariadbGtidPosition source;
};

// True if the server may already have transactions that it would fetch from the source. Pure.
[[nodiscard]] bool may_apply_twice(const ServerState& server, const ServerState& source,
                                   const SlavePositions& positions);

}  // namespace topology::recovery
