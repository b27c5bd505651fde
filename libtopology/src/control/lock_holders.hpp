// Finds the sessions whose locks block a server's writers.
#pragma once

#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

struct LockHolders {
  std::vector<std::string> sessions{};  // at most three
  bool are_certain = false;             // else they are the likeliest ones, because the account cannot read the locks
};

// "session 7 of app@host (Sleep, 12 s)", from a row of information_schema.processlist.
[[nodiscard]] std::string describe_session(const Row& row);

// Reads the server's lock tables, so call it only while writers wait.
[[nodiscard]] boost::asio::awaitable<LockHolders> read_lock_holders(ServerControl& server, WaitingWriters::Lock lock,
                                                                    Deadline deadline);

}  // namespace topology::mysql
