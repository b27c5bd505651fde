// Applies a log whose node is stopped, in a temporary group of one.
#pragma once

#include <string>

#include "consensus/node.hpp"
#include "state/state.hpp"

namespace orchestrator::group {

struct Replay {
  std::string name;  // of the log's only voter
  std::string address;
  std::string last_command{};     // is committed after the log's entries, unless it is empty
  state::State* state = nullptr;  // an empty state that receives the result; null for a temporary one
};

// Leaves a snapshot of the whole log in the store. Blocks. Errors: those of the stores and of the state.
[[nodiscard]] consensus::Result<void> replay_log(consensus::LogStore& log, consensus::SnapshotStore& snapshots,
                                                 const Replay& replay);

}  // namespace orchestrator::group
