// Verifies that a server replicates after its source was changed.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "topology/mysql/server_control.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {

// Succeeds once both threads of the channel run in two consecutive readings: a receiver reports that it runs before the
// source has accepted its position. Errc::query_failed, with the server's reason, when a thread reports an error or
// start_timeout passes. The arguments outlive the call.
[[nodiscard]] boost::asio::awaitable<Result<void>> wait_until_replicating(mysql::ServerControl& replica,
                                                                          const mysql::SourceChange& change,
                                                                          const RejoinOptions& options);

}  // namespace topology::recovery
