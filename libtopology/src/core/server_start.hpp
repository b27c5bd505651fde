// Recognizes a server's process by its start time.
#pragma once

#include <chrono>

namespace topology {

// Uptime is the server's present time minus its start time, so their difference survives a step of its clock and does
// not depend on any other clock. The two are read by separate statements, and a second may end between them.
inline constexpr std::chrono::seconds start_tolerance{1};

[[nodiscard]] inline bool is_same_start(std::chrono::sys_seconds one, std::chrono::sys_seconds other) noexcept {
  return std::chrono::abs(one - other) <= start_tolerance;
}

// Of an Instance or a ServerState. The time of the reading stands in if the server has not shown its clock.
template <class Reading>
[[nodiscard]] std::chrono::sys_seconds start_of(const Reading& server, std::chrono::system_clock::time_point read_at) {
  return server.started != std::chrono::sys_seconds()
             ? server.started
             : std::chrono::floor<std::chrono::seconds>(read_at) - server.uptime;
}

}  // namespace topology
