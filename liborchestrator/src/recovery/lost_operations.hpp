// Ends the records of operations whose request no node is answering any more.
#pragma once

#include <set>
#include <string>

#include "group/state_client.hpp"

namespace orchestrator {

// For a new leader, before it takes requests. An operation without a journal is not resumed, and it was either about to
// make its first change or had made its last, so its outcome is unknown.
[[nodiscard]] boost::asio::awaitable<state::Result<void>> end_lost_operations(StateClient& state,
                                                                              std::set<std::string> journaled);

}  // namespace orchestrator
