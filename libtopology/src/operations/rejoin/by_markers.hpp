// Compares an old master that has no GTIDs with its successor.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// The position in the binary log of `new_master` that follows the last event of `old_master`. Refuses unless the last
// Pseudo-GTID marker of `old_master`, and each event after it, is found there. Both servers must have been read.
[[nodiscard]] boost::asio::awaitable<Result<BinlogCoordinates>> match_old_master(Operation& operation,
                                                                                 Server& old_master,
                                                                                 Server& new_master);

}  // namespace topology::operations
