// Tells how current the latest probe of a server is.
#pragma once

#include "topology/observation.hpp"

namespace topology::supervisor {

// The server's next answer is 1.5 seconds late.
[[nodiscard]] inline bool is_overdue(const Observation& server, std::chrono::milliseconds poll_interval,
                                     SystemTime now) {
  return server.check.last_check_valid && now - server.check.clock_step > server.check.last_seen + poll_interval +
                                                                              2 * server.check.latency +
                                                                              std::chrono::milliseconds(1500);
}

// A probe that has merely ended after a change may have read the server before it.
[[nodiscard]] inline bool is_probed_since(const Observation& server, SystemTime change) {
  return server.check.last_check_valid && server.check.last_attempted > change;
}

}  // namespace topology::supervisor
