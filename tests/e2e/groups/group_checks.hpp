// What the tests of this folder ask of servers.
#pragma once

#include <chrono>
#include <string>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace groups {

inline constexpr std::chrono::seconds deadline{20};

inline bool logs(const e2e::RunningServer& server, const std::string& text) {
  return support::wait_until([&] { return e2e::contains(server.log(), text); }, deadline);
}

inline bool acts(const e2e::RunningServer& server) {
  return server.get("leader-check").status == 200;
}

// A piece of state that needs no database server.
inline void mark_state(e2e::GroupOfServers& group) {
  REQUIRE(group.client({"-c", "disable-global-recoveries"}).exit_status == 0);
}

inline bool has_mark(e2e::GroupOfServers& group) {
  return e2e::contains(group[group.leader()].answer({"-c", "check-global-recoveries"}), "disabled");
}

}  // namespace groups
