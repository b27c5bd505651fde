// The steps that a rejoin and a rebuild have in common.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

struct Attachment {
  mysql::SourceChange change;
  bool acknowledges = false;  // as a sibling does, which before a rebuild may be the server itself
};

// Reads the master. Refuses a server that cannot follow it, or that has transactions of its own and does not follow it
// already; Report::lines then lists them.
[[nodiscard]] Done compare_masters(Operation& operation, Server& old_master, Server& new_master);
// Whether a server that has been compared with the master may replicate from it.
[[nodiscard]] Done check_joining(Operation& operation, Server& server, Server& master);
// Finds the channel, account and TLS settings. Changes nothing.
[[nodiscard]] boost::asio::awaitable<Result<Attachment>> plan_attachment(Operation& operation, Server& server,
                                                                         Server& master);
// Makes the server a replica, and waits until it receives.
[[nodiscard]] Done attach(Operation& operation, Server& server, Attachment attachment);

}  // namespace topology::operations
