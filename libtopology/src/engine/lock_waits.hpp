// Ends the client statements that would keep a server from becoming read-only.
//
// read_only waits for running statements. One of them may wait for a row lock whose holder's next statement waits
// behind read_only, and neither MariaDB 10.11 nor MySQL 8.4 detects that deadlock. The waiting transaction could not
// commit on this server anyway.
#pragma once

#include "engine/server.hpp"

namespace topology::operations {

// Sends the change on `control`. While it stalls, a second session kills the statements that wait for row locks.
[[nodiscard]] Done apply_despite_lock_waits(Server& server, mysql::ServerControl& control, mysql::Change change,
                                            mysql::ReadAhead questions, Clock::time_point deadline);

}  // namespace topology::operations
