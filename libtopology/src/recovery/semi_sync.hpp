// Decides how many acknowledgements a new master waits for.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "topology/mysql/server_control.hpp"
#include "topology/recovery/choice.hpp"

namespace topology::recovery {

struct SemiSyncPlan {
  std::optional<mysql::SemiSyncSource> wanted;  // nothing when semi-sync plays no part, or is not there
  std::string reason;                           // for people; "" when it plays no part
};

// As many as the lost master waited for, but no more than there are replicas to give them: with too few, every write
// would wait for the timeout. Pure.
[[nodiscard]] SemiSyncPlan plan_semi_sync(const LostMaster& lost, const ServerState& successor, std::uint32_t ackers);

// The successor was the master already, and the lost server its read-only co-master. No plan is made for it. Pure.
[[nodiscard]] bool has_lost_only_its_standby(const LostMaster& lost, const ServerState& successor);

}  // namespace topology::recovery
