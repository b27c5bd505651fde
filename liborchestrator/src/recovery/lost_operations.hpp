// Ends the records of operations whose request no node is answering any more.
#pragma once

#include <set>
#include <string>

#include "group/state_client.hpp"

namespace orchestrator {

// For a new leader, before it takes requests. An operation with a journal is resumed instead.
[[nodiscard]] boost::asio::awaitable<state::Result<void>> end_lost_operations(StateClient& state,
                                                                              std::set<std::string> journaled);

}  // namespace orchestrator
