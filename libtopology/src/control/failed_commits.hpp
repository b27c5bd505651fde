// Tells which GTIDs of a master belong to commits that succeeded.
#pragma once

#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

// Rises when a replica acknowledges a commit. A fence does not change it (tried on MariaDB 10.11, MySQL 8.4 and 9.7).
[[nodiscard]] boost::asio::awaitable<std::optional<std::uint64_t>> read_acknowledgement_count(ServerControl& control,
                                                                                              Deadline deadline);

// The end of the last completed commit in MariaDB's binary log. Those that wait for a semi-sync replica come after it.
[[nodiscard]] boost::asio::awaitable<std::optional<BinlogCoordinates>> read_commit_position(ServerControl& control,
                                                                                            Deadline deadline);
// Reads the binary log file. Nothing after an error, or if there are none.
[[nodiscard]] boost::asio::awaitable<std::optional<TransactionSet>> read_transactions_before(ServerControl& control,
                                                                                             BinlogCoordinates end,
                                                                                             Deadline deadline);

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
