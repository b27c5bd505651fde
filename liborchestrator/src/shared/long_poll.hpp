// What the leader and its clients assume of a request that waits for news.
#pragma once

#include <chrono>
#include <string_view>

namespace orchestrator {

// It is short, so that a request delays neither a stop nor the move to a new leader.
inline constexpr std::chrono::milliseconds longest_wait{2000};

// In place of a revision of the event log, it asks for the present masters and members.
inline constexpr std::string_view present_revision = "present";

}  // namespace orchestrator
