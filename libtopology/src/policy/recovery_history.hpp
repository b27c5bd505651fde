// What the state tells a new leader of recoveries: which were not finished, and whose place has been taken.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "policy/recovery_order.hpp"
#include "policy/replaced_masters.hpp"
#include "topology/observation.hpp"
#include "topology/recovery/ports.hpp"
#include "topology/supervisor/readiness.hpp"
#include "topology/supervisor/records.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

// A recovery whose node went away, or lost the leadership, before it had ended.
struct UnfinishedRecovery {
  Recovery recovery{};
  std::vector<recovery::JournalEntry> journal{};
  std::set<std::string> ended_hooks{};  // names of hook lists
  RecoveryOrder order{};

  // Only hooks are left to be run.
  [[nodiscard]] bool has_ended() const { return !recovery.is_running(); }
};

struct RecoveryHistory {
  std::vector<UnfinishedRecovery> unfinished{};
  // Masters whose place another server has taken; without those that have become master again.
  std::map<InstanceKey, Replacement> replaced{};
};

// Of the last day.
[[nodiscard]] boost::asio::awaitable<Result<RecoveryHistory>> load_recovery_history(OperationStore& store);

// How the journal of a recovery stands in the state, and back. Remarks are left out.
[[nodiscard]] std::vector<recovery::JournalEntry> journal_of(const std::vector<RecoveryStep>& steps);

// What of the past keeps a recovery of the cluster from starting by itself now.
[[nodiscard]] boost::asio::awaitable<std::vector<Blocker>> past_blockers(OperationStore& store, std::string cluster_id,
                                                                         std::chrono::seconds recovery_block);

}  // namespace topology::supervisor
