// Tells whether an event loop is idle, or is waiting for other threads.
#pragma once

namespace orchestrator {

// The calls that this thread has given to the state's or Raft's thread, and that have not resumed on it. Virtual time
// (testing/virtual_time.hpp) stands still meanwhile.
inline thread_local int offloaded_calls = 0;

}  // namespace orchestrator
