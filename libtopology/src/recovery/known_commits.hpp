// The commits that a node has watched a master make, which a failover without a proof must not discard. Pure.
#pragma once

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// False if a proof or an operator's choice takes the place of this rule.
[[nodiscard]] bool keeps_known_commits(const LostMaster& lost, const ChoicePolicy& policy) noexcept;

// What the master had committed more than a second before it failed, or before `until` if that is earlier. Without
// pings, all of its last probe counts.
[[nodiscard]] TransactionSet known_commits(const LostMaster& lost, SystemTime until = SystemTime::max());

}  // namespace topology::recovery
