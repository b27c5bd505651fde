// The phase of a failover that stops the writes of a master that may be alive.
//
// The master may still serve its clients, so a failover that is bound to fail must not fence it. Whatever can be
// foreseen is therefore refused first, and the likely successor works off its backlog while writes still flow. After
// the fence, the master itself tells which transactions were committed, and none of them may be lost.
#include <algorithm>
#include <array>
#include <utility>

#include "operations/failover/failover.hpp"
#include "operations/failover/living_master.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace {

Choice choose_before_fence(const Failover& failover) {
  auto known = failover.replicas.candidates();
  for (auto& candidate : known) {
    candidate.staleness.clear();
  }
  auto policy = failover.policy;
  policy.fail_if_applier_behind = false;
  auto living = failover.lost;
  living.rules.needs_proof = false;
  return choose_successor(living, known, policy);
}

// A slow replica gives way once, as it would after the fence. If it is chosen again, it gets the whole timeout.
boost::asio::awaitable<Result<void>> await_first_choice(Failover& failover) {
  std::vector<const ReplicaSession*> failed;
  auto done = Result<void>();
  do {
    const auto choice = choose_before_fence(failover);
    auto* const candidate =
        failover.replicas.find(failover.policy.requested ? failover.policy.requested : choice.successor);
    if (candidate == nullptr) {
      break;
    }
    // A candidate that does not receive depends on another replica's applier.
    const bool receives = candidate->channel() == nullptr || candidate->channel()->io_thread == ThreadState::running;
    const std::array needed{candidate, receives ? nullptr : failover.replicas.find(choice.catch_up_from)};
    const auto earlier = std::exchange(done, {});
    for (auto* replica : needed) {
      const bool is_retry = std::ranges::count(failed, replica) > 0;
      if (is_retry && !replica->is_stalled() && !replica->is_applying()) {
        co_return earlier;
      }
      // The applier of a semi-sync source may stand still until the recovery suspends that role.
      if (!done || replica == nullptr || !replica->is_applying() ||
          replica->candidate().state.semi_sync.master_status) {
        continue;
      }
      const auto running = failover.context.show_running(Step::apply, replica->key(), "applying its relay log");
      auto received = replica->candidate().state.received;
      const auto on_stall = is_retry ? OnStall::keep_waiting : OnStall::give_way_if_slow;
      done = co_await replica->waits.until_applied(std::move(received), on_stall);
      if (!done && is_retry) {
        co_return done;
      }
      if (!done) {
        failed.push_back(replica);
      }
    }
  } while (!done);
  co_return done;
}

// In an outage, a risk only lowers a replica's rank. There is no outage yet, so a lasting risk is refused.
boost::asio::awaitable<Result<void>> check_requested(Failover& failover, ReplicaSession& requested) {
  auto risks = failover.lasting_risks(requested.candidate(), failover.replicas.candidates());
  // Such an applier is not waited for, so chance would decide whether the fence was in vain.
  if (requested.channel() != nullptr && requested.channel()->has_until_condition) {
    risks.push_back({Refusal::until_condition, "its applier runs with an UNTIL condition"});
  }
  const auto allowed = enforce(risks, failover.policy.overrides());
  if (!allowed) {
    co_return allowed;
  }
  co_await requested.role.check_locks();
  if (failover.policy.overrides().allows(Refusal::replication_account)) {
    co_return allowed;
  }
  const auto name = requested.key().to_string();
  if (requested.role.is_full()) {
    co_return safety::refused(Refusal::replication_account,
                              name + " has no free connection for clients or replicas; raise its max_connections");
  }
  const auto accepted = co_await failover.replicas.await_account_check(requested);
  co_return accepted ? accepted
                     : safety::refused(Refusal::replication_account,
                                       "the other replicas could not follow " + name + ": " + accepted.error().context);
}

boost::asio::awaitable<bool> check_before_fence(Failover& failover) {
  const auto begun = RecoveryContext::Clock::now();
  const auto choice = choose_before_fence(failover);
  const auto is_possible = [&](const InstanceVerdict& each) {
    return each.verdict != Verdict::excluded && each.key == failover.policy.requested.value_or(each.key);
  };
  auto done = std::ranges::any_of(choice.verdicts, is_possible) ? Result<void>()
                                                                : make_error(Errc::unsupported, choice.refusal);
  auto* const requested = failover.replicas.find(failover.policy.requested);
  if (done && requested != nullptr) {
    done = co_await check_requested(failover, *requested);
  }
  if (done && (requested != nullptr || !failover.policy.accept_any_loss)) {
    done = co_await await_first_choice(failover);
  }
  if (!done) {
    auto& report = failover.report;
    report.choice = {};
    report.choice.refusal = done.error().context;
    for (const auto& each : choice.verdicts) {
      report.choice.verdicts.push_back(
          is_possible(each) ? InstanceVerdict{each.key, Verdict::excluded, done.error().context} : each);
    }
    failover.context.failed(Step::choose, begun, choice.successor.value_or(InstanceKey()), done.error().context);
    report.end = RecoveryEnd::no_successor;
  }
  co_return done.has_value();
}

}  // namespace

boost::asio::awaitable<bool> fence_old_master(Failover& failover, LivingMaster& master) {
  auto fencing = master.close([&failover] { return check_before_fence(failover); });
  const bool allowed = co_await std::move(fencing);
  if (allowed && master.end()) {
    const auto running =
        failover.context.show_running(Step::fence, {}, "waiting for a replica to receive the last transactions");
    co_await failover.replicas.receive(master.end()->transactions);
    failover.lost.last_seen = master.committed();
    failover.lost.rules.needs_proof = false;  // the master itself is the proof
    failover.policy.acceptable_loss = 0;
    failover.is_master_fenced = true;
  }
  co_return allowed;
}

}  // namespace topology::recovery
