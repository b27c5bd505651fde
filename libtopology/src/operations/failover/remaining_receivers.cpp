// Stops the receivers that the freeze has left running, just before the promotion.
#include <algorithm>

#include "operations/failover/succession.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::recovery {

namespace {

// Since its freeze, by an operator or a former leader.
bool has_been_started_again(const ReplicaSession& replica, const LostMaster& lost) {
  const auto& contender = replica.contender();
  return replica.is_usable() && replica.has_failed_to_freeze() && replica.is_applying() && contender.failure.empty() &&
         may_reach(contender.state, lost);
}

}  // namespace

bool Succession::is_covered(const ReplicaSession& replica) const {
  return replica.is_usable() && missing_from(replica.contender().state.received, replica).empty();
}

// A replica whose applier is stopped or delayed still acknowledges. MariaDB deletes the relay log after both threads
// were stopped, which only Durability::wait is worth.
std::vector<const ReplicaSession*> Succession::find_remaining() const {
  std::vector<const ReplicaSession*> remaining;
  for (const auto& replica : replicas_.all()) {
    if (!master_lives_ && replica->is_left_acknowledging() && is_covered(*replica) &&
        (lost_.durability == Durability::wait || !replica->channel()->uses_mariadb_gtid() ||
         is_started(replica->channel()->sql_thread))) {
      remaining.push_back(replica.get());
    }
  }
  return remaining;
}

// Their receivers are stopped last, when their relay logs are no longer needed, so that the old master cannot complete
// a commit beside the new one. The choice is void if one that it relied on has received more since, or no longer
// answers.
Succession::Done Succession::freeze_remaining(std::vector<const ReplicaSession*> remaining) {
  for (const auto& replica : replicas_.all()) {
    if (!master_lives_ && has_been_started_again(*replica, lost_)) {
      co_await replica->stop_acknowledging();
      co_return false;
    }
  }
  std::ranges::copy(find_remaining(), std::back_inserter(remaining));
  for (const auto& replica : replicas_.all()) {
    if (std::ranges::count(remaining, replica.get()) == 0) {
      continue;
    }
    co_await replica->refresh();
    if (is_covered(*replica)) {
      co_await replica->stop_acknowledging();
    }
    if (replica->is_frozen()) {
      frozen_late_.push_back(replica->contender());
      note_relay_logs();
    }
    if (!is_covered(*replica) && !policy_.accept_any_loss) {
      co_return false;
    }
  }
  co_return true;
}

}  // namespace topology::recovery
