// The database of this node's copy of the state, as the configuration says.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "configuration/configuration.hpp"
#include "state/error.hpp"
#include "state/mysql/mysql_database.hpp"
#include "state/state.hpp"

namespace orchestrator {

// As whom this server has its database.
struct StateOwner {
  std::string hostname;
  std::shared_ptr<state::LeaseStatus> lease;
};

// Opens this node's copy of the state and brings its schema up. Blocks.
//
// A state without the log that led to it cannot go on from there, because what the log says next may have happened
// already. If others have the log, the SQLite file or the tables are put away under other names (the program's log says
// which) and the node begins without one, as one that only joins; otherwise that is an error that says what to do.
//
// Errors: those of open_sqlite() and open_mysql(), which name what is missing; invalid_argument for a log that is gone,
// and for one from a life without RaftEnabled that is not where RaftDataDir says.
//
// Of a server whose database others may take over, the state is all that counts: its log begins anew when it is gone.
[[nodiscard]] state::Result<std::unique_ptr<state::State>> open_state(const Configuration& configuration,
                                                                      const std::filesystem::path& log_folder,
                                                                      const StateOwner& owner);

// If the backend has a state, moves it to other names and returns them; else returns "". Blocks. Errors as above.
[[nodiscard]] state::Result<std::string> set_state_aside(const Configuration& configuration,
                                                         const std::string& hostname);

// Opens the backend after set_state_aside(), and imports nothing. Blocks. Errors as above.
[[nodiscard]] state::Result<std::unique_ptr<state::State>> open_empty_state(const Configuration& configuration,
                                                                            const std::string& hostname);

// Precondition: the backend is a MySQL database.
[[nodiscard]] state::MysqlOptions database_options(const Configuration& configuration, const StateOwner& owner);

// For people: the file, or "mysql://user@host:port/database".
[[nodiscard]] std::string backend_name(const Configuration& configuration);

}  // namespace orchestrator
