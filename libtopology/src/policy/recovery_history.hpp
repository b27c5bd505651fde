// What the state tells a new leader of earlier recoveries.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "policy/recovered_kind.hpp"
#include "policy/recovery_order.hpp"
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

// Those that are running, and those of the last day whose hooks have not ended.
[[nodiscard]] Result<std::vector<UnfinishedRecovery>> read_unfinished_recoveries(StoreView& view);

// How the journal of a recovery stands in the state, and back. Remarks are left out.
[[nodiscard]] std::vector<recovery::JournalEntry> journal_of(const std::vector<RecoveryStep>& steps);

// The recovery of an intermediate master does not block the failover of the master.
[[nodiscard]] inline bool can_block(const Recovery& earlier, RecoveredKind next) {
  return next == RecoveredKind::intermediate_master || earlier.type != "IntermediateMasterRecovery";
}

// What of the past keeps a recovery of the cluster from starting by itself now.
[[nodiscard]] boost::asio::awaitable<std::vector<Blocker>> past_blockers(OperationStore& store, std::string cluster_id,
                                                                         RecoveredKind kind,
                                                                         std::chrono::seconds recovery_block);

}  // namespace topology::supervisor
