// Proves, before a promotion, that the successor gets every acknowledged commit (DurabilityRules::needs_proof).
//
// The proof rests on LostMaster::holders, which survives an election and uses no clock of a node. The master's last
// pings are newer, and can only refute it. See docs/develop/decisions/0025-the-write-term.md.
#pragma once

#include <span>
#include <string>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// A crash loses nothing. MariaDB also flushes with innodb_flush_log_at_trx_commit = 3.
[[nodiscard]] inline bool flushes_each_commit(std::uint64_t flush_log_at_commit, std::uint64_t sync_binlog) noexcept {
  return (flush_log_at_commit == 1 || flush_log_at_commit == 3) && sync_binlog == 1;
}

// The replica's receiver is started, and does not show that the master has ended.
[[nodiscard]] bool may_reach(const ServerState& replica, const LostMaster& lost);

// The replica's relay log has been deleted since it last connected to any source.
[[nodiscard]] bool has_new_relay_log(const ServerState& replica, const LostMaster& lost);
// It has not been moved or reset since it last connected to the master, and its relay log is not new.
[[nodiscard]] bool has_relay_log(const ServerState& replica, const LostMaster& lost);

// What the replica has received of the master's own transactions.
[[nodiscard]] TransactionSet received_from(const Instance& master, const ServerState& replica);
// All that the master had logged; empty without GTIDs.
[[nodiscard]] TransactionSet pinged_set(const MasterLastSeen& ping);

// Updates CommitHolders::in_baseline and the baseline from a semi-sync replica that still has its relay log.
void note_relay_log(LostMaster& lost, const ServerState& replica);
// The same, and also from its last probe: the log may have been deleted and only partly fetched again since.
void note_relay_log(LostMaster& lost, const Contender& replica);

// If commits have bypassed semi-sync since `holders` was updated, the master's transactions join the baseline.
void note_bypass(CommitHolders& holders, std::span<const MasterLastSeen> pings);

// The master was shut down after this ping, and may have acknowledged commits that no replica has received.
[[nodiscard]] bool releases_at_shutdown(const MasterLastSeen& ping);
// Follows that by the master's latest ping. When it answers again, its transactions join the baseline.
void note_shutdown(CommitHolders& holders, const MasterLastSeen& ping, SystemTime now);

// Each returns what is missing for the proof, or "". All are pure.

// The master waited for its replicas before each acknowledgement.
[[nodiscard]] std::string doubt_about_semi_sync(const LostMaster& lost);
// Enough of the replicas that acknowledged have been read, and still have their relay logs.
[[nodiscard]] std::string doubt_about_semi_sync_replicas(const LostMaster& lost, std::span<const Contender> replicas);
// Both of these, and a successor with `transactions` has what was acknowledged earlier.
[[nodiscard]] std::string doubt_about_durability(const LostMaster& lost, std::span<const Contender> replicas,
                                                 const Contender& successor, const TransactionSet& transactions);

}  // namespace topology::recovery
