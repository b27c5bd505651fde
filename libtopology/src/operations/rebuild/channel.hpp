// The replication channel of a server that is being rebuilt.
#pragma once

#include "operations/rejoin/attachment.hpp"
#include "topology/detail/outside_source.hpp"

namespace topology::operations {

// Keeps the settings of the server's own channel, so call it before that is removed. The result has credentials.
[[nodiscard]] boost::asio::awaitable<Result<Attachment>> plan_channel(Operation& operation, Server& server,
                                                                      Server& master);
[[nodiscard]] Done attach_rebuilt(Operation& operation, Server& server, Server& master, Attachment attachment);
// Gives a server whose data has not changed the channel that it had in `before`, with the account of `planned`.
[[nodiscard]] Done restore_channel(Operation& operation, Server& server, const ServerState& before,
                                   const mysql::SourceChange& planned);

// For the master of a standby, whose copy may have the channels of its donor.
[[nodiscard]] Done attach_to_source(Operation& operation, Server& master, Server& donor, OutsideSource source);

}  // namespace topology::operations
