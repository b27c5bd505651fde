// What the leader and its clients assume of a request that waits for news.
#pragma once

#include <chrono>

namespace orchestrator {

// It is short, so that a request delays neither a stop nor the move to a new leader.
inline constexpr std::chrono::milliseconds longest_wait{2000};

}  // namespace orchestrator
