// Takes over what the Go program has stored in its SQLite file.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "configuration/configuration.hpp"
#include "state/error.hpp"

namespace orchestrator {

class StateClient;

// The SQLite file of this server's state: SQLite3DataFile, or that name with ".state" if it is the Go program's file.
// With RaftEnabled the latter must exist already, except in the operator profile. Blocks.
[[nodiscard]] std::string sqlite_state_file(const Configuration& configuration);

// If SQLite3DataFile is the Go program's and this server has no state yet, imports instances, aliases, tags, downtimes,
// promotion rules and the global recovery switch. That file is only read. An import that was interrupted is repeated.
// Call before the state is opened. Blocks. Returns a line for the log; "" if the file is not the Go program's.
[[nodiscard]] state::Result<std::string> import_go_state(const Configuration& configuration);

// The same for a group in the operator profile, where no node can be started alone: a leader imports its own file if
// the group knows no instances and has never imported. Call before the leader's services start.
[[nodiscard]] boost::asio::awaitable<state::Result<void>> import_go_state_as_leader(const Configuration& configuration,
                                                                                    StateClient& client);

}  // namespace orchestrator
