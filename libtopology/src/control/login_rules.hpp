// Reads what decides whether a client can log in to a server.
#pragma once

#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

// The password hashes stay on the server. Errors: those of the session.
[[nodiscard]] boost::asio::awaitable<Result<LoginRules>> read_login_rules(ServerControl& server, Deadline deadline);

}  // namespace topology::mysql
