// A failover from top to bottom. docs/develop/failover.md follows one through the phases.
#include "topology/recovery/master_recovery.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <utility>

#include "engine/journaled_terms.hpp"
#include "operations/failover/failover.hpp"
#include "operations/failover/living_master.hpp"
#include "operations/failover/successor_search.hpp"

namespace topology::recovery {

namespace asio = boost::asio;

namespace {

struct Replacement {
  NewMaster master;
  CertificateEvidence frozen;  // empty if an earlier leader has stopped the receivers
};

// Returns nothing if no replica has taken the master's place.
asio::awaitable<std::optional<Replacement>> fail_over(Failover& failover, LivingMaster& old_master) {
  using Next = PromotionResult::Next;
  if (!co_await prepare_failover(failover)) {
    co_return std::nullopt;
  }
  CertificateEvidence evidence;
  PromotionResult promoted{Next::choose};
  if (failover.interrupted.promoted.empty()) {
    if (failover.failure.may_live) {
      if (!co_await fence_old_master(failover, old_master)) {
        co_return std::nullopt;
      }
    }
    auto frozen = co_await freeze_replicas(failover);
    if (!frozen) {
      co_return std::nullopt;
    }
    evidence = std::move(*frozen);
  } else {
    promoted = co_await resume_promotion(failover);
  }
  SuccessorSearch search(failover, promoted.master.replica);
  while (promoted.next == Next::choose) {
    auto chosen = co_await search.next();
    if (!chosen) {
      co_return std::nullopt;
    }
    promoted = co_await promote(failover, std::move(*chosen));
  }
  if (promoted.next == Next::stop) {
    co_return std::nullopt;
  }
  if (!co_await hand_over(failover, promoted.master)) {
    co_return std::nullopt;
  }
  co_return Replacement{std::move(promoted.master), std::move(evidence)};
}

Certificate certify_replacement(Replacement replacement, const LostMaster& lost, const LivingMaster& old_master) {
  auto& [master, evidence] = replacement;
  for (const auto& late : master.frozen_late) {
    evidence.frozen.push_back(late.instance->key);
    std::ranges::replace_if(
        evidence.after, [&](const Contender& each) { return each.instance->key == late.instance->key; }, late);
  }
  evidence.lost = lost;
  evidence.successor = master.replica->key();
  evidence.successor_set = master.transactions;
  evidence.ended = old_master.end();
  auto certificate = certify(evidence);
  if (!lost.log_readers.empty()) {
    certificate.reason += "; " + describe_readers(lost);
  }
  certificate.rescued = master.rescued;
  return certificate;
}

// The followers' relay logs may hold acknowledged commits from now on.
void report_followers(Failover& failover) {
  std::vector<const ServerState*> states;
  for (const auto& replica : failover.replicas.all()) {
    if (replica->role.is_following()) {
      states.push_back(&replica->server().state);
      std::erase(failover.report.holders.in_baseline, replica->key());
    }
  }
  if (failover.options.on_servers_read) {
    failover.options.on_servers_read(states);
  }
}

asio::awaitable<void> undo_failover(Failover& failover, LivingMaster& old_master) {
  if (failover.has_stored_writer() && failover.report.end == RecoveryEnd::failed) {
    failover.context.leave_unfinished("the successor may have taken writes, so nothing is undone");
    co_return;
  }
  co_await failover.replicas.thaw();
  const auto* const other = failover.replicas.other_master();
  auto writers = other == nullptr ? failover.report.may_be_writable : std::vector{other->key()};
  co_await old_master.reopen(std::move(writers));
}

}  // namespace

asio::awaitable<RecoveryReport> recover_master(MasterFailure failure, RecoveryOptions options, Ports ports) {
  using Start = RecoveryContext::Start;
  const auto executor = co_await asio::this_coro::executor;
  failure = with_forgotten_successor(with_journaled_request(std::move(failure)));
  options.is_apply_timeout_total = options.is_apply_timeout_total || failure.policy.accept_any_loss;
  RecoveryContext context(executor, ports, options);
  context.report.uid = failure.uid;
  context.report.failed = failure.lost.key;
  context.engine.journaled_term = operations::read_term(
      failure.journal,
      {.writer = failure.lost.key, .holders = failure.lost.holders, .needs_proof = failure.lost.rules.needs_proof});
  ReplicaSessions replicas(executor, std::move(failure.replicas), failure.lost, options, context);
  Failover failover{failure, options, context, replicas};
  LivingMaster old_master(failure, options, context, failover.interrupted.has_closed_master);
  replicas.resume(failure.journal);
  replicas.check_account_when_opened();
  const auto judged_at = std::chrono::system_clock::now();

  auto claiming =
      context.claim(failure.journal.empty() ? Start::anew : Start::resumed, [&replicas] { return replicas.open(); });
  if (!co_await std::move(claiming)) {
    co_return std::move(context.report);
  }
  auto replacement = co_await fail_over(failover, old_master);
  if (replacement) {
    replacement->frozen.judged_at = judged_at;
    context.report.certificate = certify_replacement(std::move(*replacement), failure.lost, old_master);
    report_followers(failover);
  } else {
    co_await undo_failover(failover, old_master);
  }
  co_await context.finish();
  co_return std::move(context.report);
}

}  // namespace topology::recovery
