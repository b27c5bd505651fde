// Configures semi-sync on the new master.
//
// The first commit must be protected already, and must not wait for replicas that will not come. So the promotion
// configures semi-sync for the replicas that are expected to follow, and the hand-over corrects that for those that do.
#include <algorithm>
#include <chrono>
#include <utility>

#include "core/message_text.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/promotion.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/semi_sync.hpp"

namespace topology::recovery {

namespace {

// A co-master that has lost only its standby keeps its settings. As on any master that loses a replica, its own timeout
// decides when commits become asynchronous.
boost::asio::awaitable<void> keep_semi_sync(Failover& failover, NewMaster& master, std::uint32_t replicas) {
  const auto begun = RecoveryContext::Clock::now();
  const auto& role = master.as_replica.state.semi_sync;
  const auto needed = std::max(1U, role.master_wait_for_replica_count);
  const bool is_reported = std::exchange(master.semi_sync_replicas, replicas).value_or(needed) < needed;
  const auto restored = co_await master.replica->threads.restore_semi_sync();
  if (!restored) {
    failover.context.failed(Step::promote, begun, master.replica->key(), restored.error().message());
  } else if (role.master_enabled && replicas < needed && !is_reported) {
    failover.context.failed(Step::promote, begun, master.replica->key(),
                            format("has {} of {} semi-sync replicas; its commits wait until the others connect or the "
                                   "semi-sync timeout expires",
                                   replicas, needed));
  }
}

// Adds the server's own replicas to the number of those that are moved.
std::uint32_t count_semi_sync_replicas(const Failover& failover, const NewMaster& master, std::uint32_t moved) {
  const auto& before = master.as_replica.state;
  // A co-master that takes writes already keeps semi-sync while a replica reconnects.
  const auto own = master.replica->candidate().semi_sync_replicas;
  const bool is_serving = !before.read_only && before.semi_sync.master_status;
  const auto count = moved + (is_serving ? own : std::min(own, before.semi_sync.master_clients));
  if (count > 0 || !master.as_replica.state.read_only) {
    return count;
  }
  // Commits wait until a repair has enabled the role of these replicas.
  const auto may_follow = [&](const InstanceKey& key) {
    const auto* const replica = failover.replicas.find(key);
    return replica == nullptr || replica->role.is_following() || !replica->is_usable();
  };
  return static_cast<std::uint32_t>(std::ranges::count_if(
      failover.context.engine.terms().possible_semi_sync_replicas(master.replica->key()), may_follow));
}

}  // namespace

std::vector<ServerState> plan_semi_sync_replicas(const Failover& failover, const NewMaster& master) {
  // A receiver that waits for disk space neither notices the end of its master nor stops (seen on MySQL 8.4).
  const auto is_stuck = [&](const ReplicaSession& replica) {
    return failover.context.is_refused() && !replica.candidate().failure.empty() && replica.channel() != nullptr &&
           replica.channel()->io_thread == ThreadState::running;
  };
  std::vector<operations::Server*> followers;
  for (const auto& replica : failover.replicas.all()) {
    if (replica.get() != master.replica && replica->is_usable() && replica->will_receive() && !is_stuck(*replica) &&
        !replica->accepts_no_connection() && why_cannot_repoint(failover, master, *replica).empty()) {
      followers.push_back(&replica->server());
    }
  }
  const auto enlisted = replicas_to_enlist(failover.context.engine, master.replica->server(), followers,
                                           failover.lost.recorded_wait_count);
  std::vector<ServerState> planned;
  for (const auto* follower : followers) {
    if (follower->state.semi_sync.replica_enabled || std::ranges::count(enlisted, follower) > 0) {
      planned.emplace_back(follower->state).semi_sync.replica_enabled = true;
    }
  }
  return planned;
}

boost::asio::awaitable<void> configure_semi_sync(Failover& failover, NewMaster& master, std::uint32_t replicas) {
  auto& successor = *master.replica;
  auto& context = failover.context;
  const auto count = count_semi_sync_replicas(failover, master, replicas);
  if (has_lost_only_its_standby(failover.lost, master.as_replica.state)) {
    co_await keep_semi_sync(failover, master, count);
    co_return;
  }
  const auto plan = plan_semi_sync(failover.lost, successor.candidate().state, count);
  const auto earlier = std::exchange(master.semi_sync_replicas, count);
  const auto before = plan_semi_sync(failover.lost, successor.candidate().state, earlier.value_or(0)).wanted;
  const bool is_in_effect =
      earlier && (!before || before->wait_for_replica_count == plan.wanted->wait_for_replica_count);
  if (plan.reason.empty() || is_in_effect) {
    co_return;
  }
  const auto begun = RecoveryContext::Clock::now();
  auto set = Result<void>();
  if (plan.wanted) {
    const auto wanted = *plan.wanted;
    set = co_await successor.change(wanted);
    if (set || is_outcome_unknown(set.error())) {
      auto& wait_count = failover.report.holders.wait_count;
      wait_count = std::min(wait_count, wanted.wait_for_replica_count);
    }
  }
  if (!set) {
    context.failed(Step::promote, begun, successor.key(), set.error().message());
  } else if (!plan.wanted) {
    context.failed(Step::promote, begun, successor.key(), plan.reason + "; install the source plugin");
  } else if (earlier > count) {
    context.failed(Step::promote, begun, successor.key(), "a semi-sync replica does not receive, so it " + plan.reason);
  } else {
    context.done(Step::promote, begun, successor.key(), plan.reason);
  }
}

// Commits also wait for a listed replica whose move is still under way.
boost::asio::awaitable<void> match_semi_sync_to_followers(Failover& failover, NewMaster& master) {
  const auto will_acknowledge = [&](const auto& replica) {
    return replica->role.is_following() ? replica->candidate().state.semi_sync.replica_status
                                        : replica->is_busy() && is_listed(failover, master, *replica);
  };
  const auto count = static_cast<std::uint32_t>(std::ranges::count_if(failover.replicas.all(), will_acknowledge));
  // A lower count on record would keep a failed successor from being replaced.
  if ((!master.semi_sync_replicas || count < *master.semi_sync_replicas) && is_writer(failover, master)) {
    co_await master.replica->refresh();
    if (!master.replica->is_usable() || master.replica->server().has_restarted()) {
      co_return;
    }
  }
  co_await configure_semi_sync(failover, master, count);
}

}  // namespace topology::recovery
