// What the state tells a new leader of recoveries: which were not finished, and whose place has been taken.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "api/recoveries.hpp"
#include "group/state_client.hpp"
#include "recovery/recovery_order.hpp"
#include "recovery/replaced_masters.hpp"
#include "state/records.hpp"
#include "topology/observation.hpp"
#include "topology/recovery/ports.hpp"

namespace orchestrator {

// A recovery whose node went away, or lost the leadership, before it had ended.
struct UnfinishedRecovery {
  state::Recovery recovery{};
  std::vector<topology::recovery::JournalEntry> journal{};
  std::set<std::string> ended_hooks{};  // names of hook lists
  RecoveryOrder order{};

  // Only hooks are left to be run.
  [[nodiscard]] bool has_ended() const { return !recovery.is_running(); }
};

struct RecoveryHistory {
  std::vector<UnfinishedRecovery> unfinished{};
  // Masters whose place another server has taken; without those that have become master again.
  std::map<topology::InstanceKey, Replacement> replaced{};
  std::vector<topology::SystemTime> started{};  // automatic ones and others, the newest first
};

// Of the last day.
[[nodiscard]] boost::asio::awaitable<state::Result<RecoveryHistory>> load_recovery_history(StateClient& state);

// How the journal of a recovery stands in the state, and back. Remarks are left out.
[[nodiscard]] std::vector<topology::recovery::JournalEntry> journal_of(const std::vector<state::RecoveryStep>& steps);

// What of the past keeps a recovery of the cluster from starting by itself now.
[[nodiscard]] boost::asio::awaitable<std::vector<api::Blocker>> past_blockers(StateClient& state,
                                                                              std::string cluster_id,
                                                                              std::chrono::seconds recovery_block);

}  // namespace orchestrator
