// See the header.
#include "selection.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <tuple>
#include <utility>
#include <vector>

#include "following.hpp"
#include "ranking.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

using Field = std::span<const AssessedCandidate* const>;

// One that has all that any other one has, if there is one.
const AssessedCandidate& most_complete(Field field) {
  const auto* best = field.front();
  for (const auto* candidate : field) {
    if (!best->has.contains(candidate->has) && candidate->has.contains(best->has)) {
      best = candidate;
    }
  }
  return *best;
}

// "" when nobody has what the best one lacks.
std::string find_divergence(Field field, const AssessedCandidate& best) {
  const auto found = std::find_if(field.begin(), field.end(),
                                  [&best](const AssessedCandidate* other) { return !best.has.contains(other->has); });
  if (found == field.end()) {
    return "";
  }
  const auto& [first, second] = std::minmax(
      best, **found,
      [](const AssessedCandidate& left, const AssessedCandidate& right) { return left.key() < right.key(); });
  return first.key().to_string() + " and " + second.key().to_string() + " have diverged: " + first.key().to_string() +
         " lacks " + describe_missing(second.has, first.has) + ", " + second.key().to_string() + " lacks " +
         describe_missing(first.has, second.has) +
         "; request one of them with --accept-data-loss to give up what only the other one has";
}

bool can_catch_up(const AssessedCandidate& replica, const AssessedCandidate& source, const LostMaster& lost) {
  return !replica.has.contains(source.serves) && source.serves.contains(replica.has) &&
         replica.contender->state.received.contains(source.foreign) &&
         can_fetch_from(*replica.contender, *source.contender, lost);
}

// The one that can give it most, and soonest; null when nobody can give it anything.
const AssessedCandidate* best_source(const AssessedCandidate& replica, const Candidates& candidates,
                                     const LostMaster& lost, const Ranking& ranking) {
  const auto order = [&](const AssessedCandidate& source) {
    const auto rank = ranking.rank(source);
    return std::tuple(~count_missing(source.serves, replica.has), rank.is_blocked, rank.lag, rank.is_slow,
                      rank.standing, rank.backlog);
  };
  const AssessedCandidate* best = nullptr;
  for (const auto& source : candidates.all) {
    if (can_catch_up(replica, source, lost) && (best == nullptr || order(source) < order(*best))) {
      best = &source;
    }
  }
  return best;
}

// Without GTIDs. A replica that an earlier round or leader has moved below another one may not have caught up yet.
const AssessedCandidate* source_by_markers(const AssessedCandidate& replica, const Candidates& candidates,
                                           const LostMaster& lost, bool may_move) {
  const auto* const channel = source_channel(replica.contender->state, lost);
  const AssessedCandidate* best = nullptr;
  if (channel == nullptr || !lacks_gtids(*replica.contender)) {
    return best;
  }
  for (const auto& source : candidates.all) {
    if (source.serves_by_markers && replica.received_log.empty() && channel->source == source.key()) {
      return &source;
    }
    if (may_move && source.serves_by_markers &&
        (best == nullptr ? replica : *best).received_log < source.received_log &&
        can_fetch_from(*replica.contender, *source.contender, lost)) {
      best = &source;
    }
  }
  return best;
}

// What a promotion would discard although a living replica holds it.
struct Discarded {
  std::uint64_t count = 0;
  std::string refusal{};  // "" when nothing
};

Discarded find_discarded(const Selection& selection, const Candidates& candidates, const LostMaster& lost) {
  const auto& successor = *selection.successor;
  // Empty coordinates are unordered. A replica that follows by GTID has them until it connects.
  auto own = successor.received_log;
  if (selection.source != nullptr && (own.empty() || own < selection.source->received_log)) {
    own = selection.source->received_log;
  }
  Discarded most;
  for (const auto& holder : candidates.all) {
    const auto& state = holder.contender->state;
    const auto& reached =
        own.empty() && has_uncounted_relay_log(state, lost) ? source_channel(state, lost)->exec_coordinates : own;
    const bool has_longer_log = holder.has_uncounted && reached < holder.received_log;
    const auto count =
        std::max<std::uint64_t>(count_missing(holder.received, selection.result), has_longer_log ? 1 : 0);
    if (!holder.may_have_acknowledged || count <= most.count) {
      continue;
    }
    const auto name = holder.key().to_string();
    const auto what = has_longer_log ? "what " + name + " received after " + reached.to_string()
                                     : describe_missing(holder.received, selection.result) + " that " + name + " has";
    const auto stuck = why_cannot_apply(*holder.contender, lost);
    const auto& why = stuck.empty() ? holder.assessment.reason : stuck;
    most = {count, successor.key().to_string() + " lacks " + what + ", and cannot get it" +
                       (why.empty() ? "" : " (" + name + ": " + why + ")") + "; --accept-data-loss gives it up"};
  }
  return most;
}

}  // namespace

const std::optional<InstanceKey>& wanted_by(const ChoicePolicy& policy) {
  return policy.requested ? policy.requested : policy.other_co_master;
}

Selection select_successor(Field field, const Candidates& candidates, const LostMaster& lost,
                           const ChoicePolicy& policy) {
  const auto& wanted = wanted_by(policy);
  const auto& most = most_complete(field);
  Selection best;
  best.complete = most.has;
  best.refusal = wanted && policy.accept_any_loss ? "" : find_divergence(field, most);
  if (!best.refusal.empty()) {
    return best;
  }
  const Ranking ranking(lost, policy, most.has);
  std::map<Rank, const AssessedCandidate*> ranked;
  for (const auto* candidate : field) {
    if (!wanted || candidate->key() == *wanted) {
      ranked.emplace(ranking.rank(*candidate), candidate);
    }
  }
  // What a candidate would discard outweighs its rank. That takes a pass over all replicas, and is mostly nothing.
  std::optional<std::uint64_t> least_discarded;
  // A search for markers takes time and may fail, so it is the last resort.
  const auto ways = policy.has_markers && !policy.accept_any_loss ? std::vector{0, 1} : std::vector{0};
  for (const auto& [pass, candidate] : std::views::cartesian_product(ways, std::views::values(ranked))) {
    if (least_discarded == 0U) {
      break;
    }
    Selection next{candidate, best_source(*candidate, candidates, lost, ranking), most.has, candidate->has, ""};
    if (next.source != nullptr) {
      next.result = next.result.united(next.source->serves);
    } else {
      next.source = source_by_markers(*candidate, candidates, lost, pass == 1);
    }
    auto discarded = find_discarded(next, candidates, lost);
    if (!least_discarded || discarded.count < *least_discarded) {
      least_discarded = discarded.count;
      best = std::move(next);
      best.refusal = policy.accept_any_loss ? "" : std::move(discarded.refusal);
    }
  }
  if (!best.refusal.empty()) {
    best.successor = nullptr;
  }
  return best;
}

}  // namespace topology::recovery
