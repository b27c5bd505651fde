// Finds the newest ping whose transactions were committed, and could have reached a replica.
#include "recovery/known_commits.hpp"

#include <algorithm>

#include "recovery/durability_proof.hpp"

namespace topology::recovery {

using namespace std::chrono_literals;

bool keeps_known_commits(const LostMaster& lost, const ChoicePolicy& policy) noexcept {
  return !lost.rules.manages_semi_sync && !lost.rules.needs_proof && !policy.acceptable_loss && !policy.accept_any_loss;
}

TransactionSet known_commits(const LostMaster& lost, SystemTime until) {
  const auto& pings = lost.pings.answered;
  if (pings.empty()) {
    return lost.last_seen;
  }
  // The master has failed between its last ping and the next. MariaDB also shows the commits that wait for semi-sync.
  const auto& last = pings.back();
  const bool shows_waiting = !last.gtid_binlog_state.empty() && last.unacknowledged_for > 0ms;
  const auto before_failure = std::min(until, last.at + 250ms) - 1s;
  const auto end = shows_waiting ? std::min(before_failure, last.at - last.unacknowledged_for - 100ms) : before_failure;
  const auto found = std::find_if(pings.rbegin(), pings.rend(), [&](const auto& ping) { return ping.at <= end; });
  return found == pings.rend() ? TransactionSet() : pinged_set(*found);
}

}  // namespace topology::recovery
