// The phase of a failover that chooses the successor.
//
// The receivers are stopped, so the replicas' transactions are final. The choice itself is the pure choose_successor().
// This file runs it in rounds, because a round takes time and teaches something: a replica stalls, fails, turns out to
// be locked, or answers late. Nothing here is irreversible, and a replica is returned only if the round has changed
// none of the facts on which it was chosen.
#include "operations/failover/successor_search.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <limits>
#include <string>
#include <utility>

#include "engine/run_all.hpp"

namespace topology::recovery {

namespace {

// Says why no replica with the rule `prefer` is the successor; "" if one is, or if there is none.
std::string describe_passed_over(const Failover& failover, const ReplicaSession& successor) {
  std::string text;
  for (const auto& each : failover.report.choice.verdicts) {
    if (successor.candidate().rule != PromotionRule::prefer && !failover.policy.requested &&
        failover.replicas.find(each.key)->candidate().rule == PromotionRule::prefer) {
      text += "; the preferred " + each.key.to_string() + " does not: " + each.reason;
    }
  }
  return text;
}

}  // namespace

bool SuccessorSearch::is_rescue_pending() const {
  return failover_.options.start_donor && !failover_.is_master_fenced && !rescued_;
}

boost::asio::awaitable<void> SuccessorSearch::begin() {
  const auto& replicas = failover_.replicas.all();
  // A replica that has restarted has lost its relay log, so the others may lack what only it had acknowledged.
  auto& pings = failover_.lost.pings.answered;
  for (const auto& replica : replicas) {
    if (!failover_.lost.rules.needs_proof && !pings.empty() && replica->is_usable() &&
        replica->server_start() + std::chrono::seconds(1) > pings.back().at) {
      pings.back().semi_sync.master_status = false;
    }
  }
  const auto is_newly_silent = [](const auto& replica) {
    return replica->is_unreachable(ReplicaSession::UnreachableServer::silent) && !replica->candidate().is_silent;
  };
  if (std::ranges::any_of(replicas, is_newly_silent)) {
    co_await failover_.liveness.check();
  }
  co_await apply_uncounted_relay_logs(failover_);
}

// Locks are checked only on a replica that has won the choice, which is then repeated.
boost::asio::awaitable<std::optional<SuccessorSearch::Selection>> SuccessorSearch::select() {
  const auto begun = RecoveryContext::Clock::now();
  auto& choice = failover_.report.choice;
  ReplicaSession* best = nullptr;
  auto next_check = LivenessCheck::FirstCheck::now;
  for (;;) {
    auto known = failover_.replicas.candidates();
    for (auto& candidate : known) {
      candidate.staleness = failover_.is_master_fenced ? "" : candidate.staleness;
    }
    auto policy = failover_.policy;
    policy.has_markers = static_cast<bool>(failover_.options.pseudo_gtid.is_marker);
    if (is_rescue_pending()) {
      policy.acceptable_loss = std::numeric_limits<std::uint64_t>::max();
    }
    choice = choose_successor(failover_.lost, known, policy);
    best = failover_.replicas.find(choice.successor);
    if (best == nullptr || best->role.are_locks_checked() || known.size() == 1) {
      break;
    }
    std::vector<LivenessCheck::Task> tasks;
    tasks.push_back(best->role.check_locks());
    tasks.push_back(failover_.liveness.check());
    co_await run_all(std::move(tasks));
    if (!failover_.liveness.is_dead()) {
      co_return std::nullopt;
    }
    next_check = LivenessCheck::FirstCheck::just_done;
  }
  if (best == nullptr || best->is_given_up) {
    const auto reason = best == nullptr ? choice.refusal : "no other replica can take its place";
    failover_.context.failed(Step::choose, begun, best == nullptr ? InstanceKey() : best->key(), reason);
    failover_.report.end = RecoveryEnd::no_successor;
    co_return std::nullopt;
  }
  if (std::exchange(previous_, best) != best) {
    failover_.context.done(Step::choose, begun, best->key(),
                           "takes the master's place" + describe_passed_over(failover_, *best));
  }
  co_return Selection{best, next_check};
}

// The loop ends, because a round without a result either rules a replica out, or brings one closer to its deadline or
// to the end of its relay log.
boost::asio::awaitable<std::optional<ChosenReplica>> SuccessorSearch::next() {
  constexpr std::chrono::seconds state_lifetime{2};  // after that, an operator may have promoted a replica by hand
  auto& replicas = failover_.replicas;
  if (std::exchange(has_begun_, true)) {
    co_await replicas.refresh();
  } else {
    co_await begin();
  }
  while (failover_.liveness.is_dead() && !failover_.context.is_left()) {
    const auto begun = RecoveryContext::Clock::now();
    const bool are_read = co_await read_slow_replicas(failover_);
    if (!are_read || refuse_for_unreachable_replica(failover_)) {
      break;
    }
    failover_.record_relay_logs();
    const auto selection = co_await select();
    if (!selection) {
      break;
    }
    auto& replica = *selection->replica;
    const auto rank = replica.candidate().second_choice;
    auto chosen = co_await bring_up_to_date(failover_, replica, selection->next_check);
    [[maybe_unused]] const auto accepted = co_await replicas.await_account_check(replica);
    if (replica.candidate().second_choice != rank) {
      continue;
    }
    if (chosen && is_rescue_pending()) {
      rescued_ = co_await rescue_last_transactions(failover_, *chosen);
      continue;
    }
    auto remaining = chosen ? find_remaining_receivers(failover_, *chosen) : std::vector<const ReplicaSession*>();
    if (chosen && RecoveryContext::Clock::now() - begun > state_lifetime) {
      co_await replicas.refresh();
    }
    if (replicas.yield_to_other_master()) {
      break;
    }
    if (chosen && !has_unreachable_replica(failover_)) {
      auto late = co_await freeze_remaining_receivers(failover_, *chosen, std::move(remaining));
      std::ranges::move(late.frozen, std::back_inserter(frozen_late_));
      if (late.is_choice_valid) {
        chosen->rescued = rescued_ && chosen->transactions.contains(*rescued_) ? *rescued_ : TransactionSet();
        chosen->frozen_late = frozen_late_;
        co_return chosen;
      }
    }
    co_await replicas.refresh();
  }
  co_return std::nullopt;
}

}  // namespace topology::recovery
