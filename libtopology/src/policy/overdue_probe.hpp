// Tells a silent server long before its probe times out.
#pragma once

#include "topology/observation.hpp"

namespace topology::supervisor {

// The server's next answer is 1.5 seconds late.
[[nodiscard]] inline bool is_overdue(const Observation& server, std::chrono::milliseconds poll_interval,
                                     SystemTime now) {
  return server.check.last_check_valid &&
         now > server.check.last_seen + poll_interval + 2 * server.check.latency + std::chrono::milliseconds(1500);
}

}  // namespace topology::supervisor
