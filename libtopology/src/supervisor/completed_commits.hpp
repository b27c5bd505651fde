// Tells from the binary logs of a restarted master whether its extra transactions can all have been waiting.
#pragma once

#include <functional>

#include "topology/mysql/server_control.hpp"

namespace topology::supervisor {

// True if a commit beyond `shared` must have ended its AFTER_SYNC wait, because a later one could not have been logged
// otherwise. False proves nothing. Uses a session of its own, and limits the time of each statement only.
// Errors: Errc::unsupported if the logs are gone; Errc::canceled once `is_wanted` is false.
[[nodiscard]] boost::asio::awaitable<Result<bool>> has_completed_commits(mysql::ConnectOptions login,
                                                                         TransactionSet shared,
                                                                         std::function<bool()> is_wanted);

}  // namespace topology::supervisor
