// Tells from the binary logs of a restarted server whether it has written anything since it crashed.
#pragma once

#include <optional>

#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

// If the server's last transaction is the last event of a binary log that was never closed, returns what had been
// logged before that file. One process has then written all the rest, and has crashed. Nothing otherwise, or after an
// error. The deadline is for the statements; a file may also have to be read whole, with `login`.
[[nodiscard]] boost::asio::awaitable<std::optional<TransactionSet>> find_crashed_log(mysql::ServerControl& server,
                                                                                     const ServerState& state,
                                                                                     mysql::ConnectOptions login,
                                                                                     mysql::Deadline deadline);

// The binary log before the present one ends with a Stop event. False after an error.
[[nodiscard]] boost::asio::awaitable<bool> has_started_after_shutdown(mysql::ServerControl& server,
                                                                      mysql::Deadline deadline);

}  // namespace topology::supervisor
