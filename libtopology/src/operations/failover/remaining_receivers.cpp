// Stops the receivers that the freeze has left running, just before the promotion.
//
// A replica whose applier is stopped or delayed still acknowledges, so the old master could complete a commit beside
// the new one. Its receiver is stopped last, when the successor has all of its relay log, because MariaDB deletes that
// log after both threads were stopped. The choice is void if such a replica has received more since, or does not
// answer.
#include <algorithm>
#include <iterator>

#include "operations/failover/successor_search.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::recovery {

namespace {

// An operator or a former leader may start a receiver after its freeze.
bool has_been_started_again(const ReplicaSession& replica, const LostMaster& lost) {
  const auto& candidate = replica.candidate();
  return replica.is_usable() && replica.has_failed_to_freeze() && replica.is_applying() && candidate.failure.empty() &&
         may_reach(candidate.state, lost);
}

bool is_covered_by(const ChosenReplica& chosen, const ReplicaSession& replica, const Failover& failover) {
  return replica.is_usable() && chosen.lacks(replica.candidate().state.received, replica, failover).empty();
}

}  // namespace

std::vector<const ReplicaSession*> find_remaining_receivers(const Failover& failover, const ChosenReplica& chosen) {
  std::vector<const ReplicaSession*> remaining;
  for (const auto& replica : failover.replicas.all()) {
    if (!failover.is_master_fenced && replica->threads.is_left_acknowledging() &&
        is_covered_by(chosen, *replica, failover)) {
      remaining.push_back(replica.get());
    }
  }
  return remaining;
}

boost::asio::awaitable<LateFreeze> freeze_remaining_receivers(Failover& failover, const ChosenReplica& chosen,
                                                              std::vector<const ReplicaSession*> remaining) {
  LateFreeze result;
  for (const auto& replica : failover.replicas.all()) {
    if (!failover.is_master_fenced && has_been_started_again(*replica, failover.lost)) {
      co_await replica->threads.stop_acknowledging();
      co_return result;
    }
  }
  std::ranges::copy(find_remaining_receivers(failover, chosen), std::back_inserter(remaining));
  for (const auto& replica : failover.replicas.all()) {
    if (std::ranges::count(remaining, replica.get()) == 0) {
      continue;
    }
    co_await replica->refresh();
    if (is_covered_by(chosen, *replica, failover)) {
      co_await replica->threads.stop_acknowledging();
    }
    if (replica->is_frozen()) {
      result.frozen.push_back(replica->candidate());
      failover.record_relay_logs();
    }
    if (!is_covered_by(chosen, *replica, failover) && !failover.policy.accept_any_loss) {
      co_return result;
    }
  }
  result.is_choice_valid = true;
  co_return result;
}

}  // namespace topology::recovery
