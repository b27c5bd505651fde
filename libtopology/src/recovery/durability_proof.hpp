// Proves, before a promotion, that the successor gets every acknowledged commit (Durability::wait).
//
// The proof rests on LostMaster::holders, which survives an election and uses no clock of a node. The master's last
// pings are newer, and can only refute it. See docs/develop/decisions/0023-durability-is-declared.md.
#pragma once

#include <span>
#include <string>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// A holder that has restarted counts again if the master answered a ping afterwards. What the master had at that ping
// joins the baseline. `running_at` is by this node's clock.
void note_restart(LostMaster& lost, const ReplicaProcess& process, SystemTime running_at);

// Each returns what is missing for the proof, or "". All are pure.

// The master waited for its replicas before each acknowledgement.
[[nodiscard]] std::string doubt_about_semi_sync(const LostMaster& lost);
// Enough of the replicas that acknowledged have been read, and still have their relay logs.
[[nodiscard]] std::string doubt_about_holders(const LostMaster& lost, std::span<const Contender> replicas);
// Both of these, and a successor with `transactions` has what was acknowledged earlier.
[[nodiscard]] std::string doubt_about_durability(const LostMaster& lost, std::span<const Contender> replicas,
                                                 const Contender& successor, const TransactionSet& transactions);

}  // namespace topology::recovery
