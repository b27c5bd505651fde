// On MariaDB a source always waits for one replica, and has no count to set.
#include "recovery/semi_sync.hpp"

#include <algorithm>
#include <cstdint>

#include "topology/instance.hpp"

namespace topology::recovery {

SemiSyncPlan plan_semi_sync(const LostMaster& lost, const ServerState& successor, std::uint32_t ackers) {
  const auto& now = successor.semi_sync;
  const bool was_on = lost.instance != nullptr && (lost.instance->semi_sync.master_enabled ||
                                                   lost.holders.wait_count > 0 || lost.recorded_wait_count > 0);
  if (!was_on && !now.master_enabled) {
    return {};
  }
  if (!now.available || successor.lacks_semi_sync_source) {
    return {std::nullopt, "has no semi-synchronous replication, which the lost master had"};
  }
  const auto wanted = std::max({1U, now.master_wait_for_replica_count, lost.recorded_wait_count,
                                was_on ? lost.instance->semi_sync.master_wait_for_replica_count : 0U});
  mysql::SemiSyncSource plan{.enabled = ackers > 0, .wait_for_replica_count = std::min(wanted, ackers)};
  const bool waits = lost.holders.wait_count > 0 || (lost.rules.needs_proof && lost.recorded_wait_count > 0);
  if (waits && now.master_timeout < endless_semi_sync_timeout) {
    plan.timeout = endless_semi_sync_timeout;
  }
  if (waits && now.wait_point != "AFTER_SYNC") {
    plan.wait_point = "AFTER_SYNC";
  }
  const auto reason = plan.enabled ? "waits for " + std::to_string(plan.wait_for_replica_count) + " of " +
                                         std::to_string(ackers) + " replicas that can acknowledge"
                                   : std::string("waits for nobody: no replica could acknowledge");
  return {plan, reason};
}

bool has_lost_only_its_standby(const LostMaster& lost, const ServerState& successor) {
  // A takeover may have made the master read-only.
  const bool was_master = !successor.read_only || (lost.standby_of == successor.key && lost.recorded_wait_count == 0);
  return was_master && lost.instance != nullptr && lost.instance->read_only && !lost.instance->channels.empty();
}

}  // namespace topology::recovery
