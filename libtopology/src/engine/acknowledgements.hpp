// Releases commits that wait for a semi-sync acknowledgement that will never come.
//
// A replica that uses GTIDs does not acknowledge what it has already received, so such a commit waits until a later
// transaction is acknowledged (tried on MariaDB 10.11, MySQL 8.0.33 and 8.4.2). There may be no later one.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// If commits are stalled although there are enough semi-sync replicas, logs a statement or reconnects `acker`, which is
// one of them.
[[nodiscard]] Done release_stalled_commits(Operation& operation, Server& master, std::size_t ackers,
                                           Server& semi_sync_replica);
// The same for the source of a replica whose receiver has been started. A failure is a warning.
[[nodiscard]] boost::asio::awaitable<void> release_source(Operation& operation, Server& replica, Server& source);
// The same for each channel that the changes have started.
[[nodiscard]] boost::asio::awaitable<void> release_sources(Operation& operation, Server& replica, Changes made);

}  // namespace topology::operations
