// Tells which GTIDs of a MariaDB master with a full disk belong to commits that succeeded.
#pragma once

#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

// MariaDB assigns GTIDs before it writes the binary log, and keeps those of commits that then fail for lack of space.
// No client was told of those, and no replica will ever get them (tried on 10.11).

// Before the fence: the end of the last complete group of commits, if the next one is waiting for space.
[[nodiscard]] boost::asio::awaitable<std::optional<BinlogCoordinates>> find_stalled_position(ServerControl& control,
                                                                                             Deadline deadline);

// After the fence: the transactions up to there, if the write that followed has failed. Reads the binary log file.
[[nodiscard]] boost::asio::awaitable<std::optional<TransactionSet>> find_committed(ServerControl& control,
                                                                                   BinlogCoordinates stalled_at,
                                                                                   Deadline deadline);

}  // namespace topology::mysql
