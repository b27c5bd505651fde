// A graceful takeover. The order of its steps and their reasons: docs/develop/takeover.md.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

// A server that is to follow the candidate.
struct Sibling {
  Server* server = nullptr;
  ReplicationChannel channel{};  // before the takeover
};

// Its applier keeps up, and nothing would hold up a STOP.
[[nodiscard]] bool is_quick_to_move(const Sibling& sibling);

// What the checks have found.
struct TakeoverSetup {
  Server* candidate = nullptr;
  TakeoverPlan plan{};
  mysql::SourceChange attachment{};  // of the old master
  bool has_account = true;
  std::vector<Sibling> siblings{};
  bool needs_lock = false;
  SemiSync role{};  // that the candidate gets as a source

  // Without semi-sync: the sibling that is moved first, to show that the candidate can be replicated from.
  std::optional<Sibling> trial{};
  std::vector<Sibling> early_semi_sync_replicas{};  // moved while the old master still takes writes
  std::vector<Sibling> late_semi_sync_replicas{};   // moved in the window
  bool old_master_acknowledges = false;
  bool old_master_connects =
      false;                    // in the window: to acknowledge, or because no other server has tried the candidate
  bool is_master_lost = false;  // during the hooks, when the candidate had all of its transactions
};

// Reads the cluster, chooses the candidate, and refuses what would fail later. Changes no setting or data.
[[nodiscard]] boost::asio::awaitable<Result<TakeoverSetup>> check_takeover(Operation& operation, Server& master);
// Waits a moment for what would hold up read-only, then refuses.
[[nodiscard]] Done check_blockers(Operation& operation, Server& master, const TakeoverSetup& setup);

// The changes that are made while the old master still takes writes.
[[nodiscard]] Done prepare_takeover(Operation& operation, Server& master, const TakeoverSetup& setup);

// The hooks that may refuse, in their order. Afterwards each reads the servers again and updates the setup.
// PreGracefulTakeoverProcesses, between two runs of check_takeover().
[[nodiscard]] boost::asio::awaitable<Result<TakeoverSetup>> check_and_ask_hooks(Operation& operation, Server& master);
// PreTakeoverWindowProcesses.
[[nodiscard]] Done ask_window_hooks(Operation& operation, Server& master, TakeoverSetup& setup);
// OnFailureDetectionProcesses and PreFailoverProcesses. They may fence the old master, so it must be read-only, and the
// candidate must have caught up.
[[nodiscard]] Done ask_failover_hooks(Operation& operation, Server& master, TakeoverSetup& setup);
[[nodiscard]] bool has_failover_hooks(const Operation& operation);

// The change that makes the old master a replica, without an account.
[[nodiscard]] mysql::SourceChange attachment_for(const Operation& operation, const TakeoverPlan& plan,
                                                 const Server& candidate);
// Once the old master is read-only and the candidate has all of its transactions.
[[nodiscard]] Done follow_candidate(Operation& operation, const TakeoverPlan& plan, Sibling sibling,
                                    Clock::time_point deadline);
// Finishes or undoes it, once the plan is in the journal. `opened` is the result of making the candidate writable.
[[nodiscard]] Done conclude_takeover(Operation& operation, Server& master,
                                     std::optional<mysql::SourceChange> attachment, Result<void> opened);
// All that follows the candidate's becoming writable. Parts that fail are reported, and stop no other.
[[nodiscard]] Done hand_over(Operation& operation, Server& master, std::optional<mysql::SourceChange> attachment);

}  // namespace topology::operations
