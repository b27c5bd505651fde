// Tells how current the latest probe of a server is.
#pragma once

#include "topology/topology.hpp"

namespace topology::supervisor {

// A probe that takes longer than this is 1.5 seconds late.
[[nodiscard]] inline std::chrono::nanoseconds answer_allowance(const CheckStatus& check) {
  return 2 * check.latency + std::chrono::milliseconds(1500);
}

// The server's next answer is late.
[[nodiscard]] inline bool is_overdue(const Observation& server, std::chrono::milliseconds poll_interval,
                                     SystemTime now) {
  return server.check.last_check_valid &&
         now - server.check.clock_step > server.check.last_seen + poll_interval + answer_allowance(server.check);
}

// Null unless the server has answered a probe that began after that time. A probe that has merely ended after a change
// may have read the server before it.
[[nodiscard]] inline const Node* probe_since(const Topology& topology, const InstanceKey& server, SystemTime time) {
  const auto index = topology.find(server);
  const auto* const node = index ? &topology.node(*index) : nullptr;
  const bool is_later = node != nullptr && node->instance() != nullptr && node->observation->check.last_check_valid &&
                        node->observation->check.last_attempted > time;
  return is_later ? node : nullptr;
}

}  // namespace topology::supervisor
