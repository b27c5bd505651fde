// See the header.
#include "candidates.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "following.hpp"
#include "recovery/assessment.hpp"
#include "recovery/doubt.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

// A master that waits for semi-sync replicas has acknowledged nothing that all of them lack. Had it given up waiting
// since its last ping, it would have lived for the whole timeout without answering another one.
bool only_semi_sync_replicas_count(const Situation& situation, std::span<const Contender> all) {
  constexpr std::chrono::seconds least_timeout{5};
  if (situation.lost.rules.needs_proof && !situation.policy.accept_any_loss) {
    return true;  // or else the choice is refused for lack of proof
  }
  const auto& pings = situation.lost.pings.answered;
  if (pings.empty()) {
    return false;
  }
  const auto& last = pings.back();
  const auto is_acker = [](const Contender& each) { return each.trouble.empty() && may_have_acknowledged(each); };
  return last.semi_sync.master_enabled && last.semi_sync.master_status && last.waits_without_replicas &&
         last.semi_sync.master_timeout >= least_timeout && last.semi_sync.master_clients > 0 &&
         std::cmp_greater_equal(std::ranges::count_if(all, is_acker), last.semi_sync.master_clients);
}

// Others read its binary log, so it must apply first. That is waited for unless nothing acknowledged is at stake.
TransactionSet served_by(const AssessedCandidate& candidate, const TransactionSet& executed,
                         const Situation& situation) {
  const auto& state = candidate.contender->state;
  if (!state.log_bin || !state.log_replica_updates || state.version.is_binlog_server()) {
    return {};
  }
  const bool is_worth_waiting = candidate.may_have_acknowledged || candidate.backlog <= situation.policy.catch_up_limit;
  return is_worth_waiting ? candidate.has : executed;
}

void read_sets(AssessedCandidate& candidate, const Situation& situation) {
  const auto& contender = *candidate.contender;
  const auto& lost = situation.lost;
  const auto executed = situation.history.part_of(contender.state.executed, contender);
  const bool can_apply = why_cannot_apply(contender, lost).empty();
  candidate.received = situation.history.part_of(contender.state.received, contender);
  candidate.has = can_apply ? candidate.received : executed;
  candidate.backlog = count_missing(candidate.has, executed);
  auto errant = situation.history.errant(contender);
  const bool is_trusted = are_harmless(errant.transactions, contender) && doubt_about_data(contender).empty();
  candidate.serves = is_trusted ? served_by(candidate, executed, situation) : TransactionSet();
  candidate.serves_by_markers = is_trusted && can_apply && lacks_gtids(contender) && contender.state.log_bin &&
                                contender.state.log_replica_updates;
  candidate.foreign = std::move(errant.foreign);
  const auto* channel = source_channel(contender.state, lost);
  if (channel != nullptr && is_from(*channel, lost)) {
    candidate.received_log = channel->read_coordinates;
  }
  candidate.has_uncounted = !situation.has_gtids || (!can_apply && has_uncounted_relay_log(contender.state, lost));
  const auto promoted = caught_up(contender, situation.received);
  candidate.lost_followers =
      static_cast<std::size_t>(std::ranges::count_if(situation.servers, [&](const Contender* other) {
        return other != &contender && !why_cannot_follow(*other, promoted, lost).empty();
      }));
}

}  // namespace

Candidates make_candidates(const LostMaster& lost, std::span<const Contender> contenders, const ChoicePolicy& policy) {
  std::vector<const Contender*> sorted;
  for (const auto& contender : contenders) {
    sorted.push_back(&contender);
  }
  std::sort(sorted.begin(), sorted.end(),
            [](const Contender* left, const Contender* right) { return left->state.key < right->state.key; });
  auto readable = sorted;
  std::erase_if(readable, [](const Contender* contender) { return !contender->trouble.empty(); });

  const auto history = MasterHistory::make(lost, readable);
  TransactionSet received;
  for (const auto* contender : readable) {
    received = received.united(history->part_of(contender->state.received, *contender));
  }
  Candidates result{.all = {}, .seen = history->seen().united(received)};
  const Situation situation{.lost = lost,
                            .policy = policy,
                            .history = *history,
                            .servers = readable,
                            .received = received,
                            .has_gtids = !result.seen.empty()};
  const bool trusts_semi_sync = only_semi_sync_replicas_count(situation, contenders);
  for (const auto* contender : sorted) {
    auto& candidate = result.all.emplace_back();
    candidate.contender = contender;
    candidate.assessment = assess(*contender, situation);
    if (contender->trouble.empty()) {
      candidate.may_have_acknowledged =
          !trusts_semi_sync || may_have_acknowledged(*contender) || contender->state.semi_sync.replica_enabled ||
          std::ranges::count(lost.holders.replicas, contender->state.key, &ReplicaProcess::key) > 0;
      read_sets(candidate, situation);
    }
  }
  return result;
}

}  // namespace topology::recovery
