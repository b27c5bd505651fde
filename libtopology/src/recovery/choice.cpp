// Selects among the candidates that are not excluded, and gives every contender its verdict.
#include "topology/recovery/choice.hpp"

#include <algorithm>
#include <utility>

#include "core/message_text.hpp"
#include "following.hpp"
#include "ranking.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/known_commits.hpp"
#include "selection.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

using Field = std::vector<const AssessedCandidate*>;

// Empty when the wanted server is not among them.
Field field_of(const Candidates& candidates, const ChoicePolicy& policy) {
  Field field;
  for (const auto& candidate : candidates.all) {
    if (candidate.assessment.standing != Standing::excluded) {
      field.push_back(&candidate);
    }
  }
  const auto& wanted = wanted_by(policy);
  return !wanted || std::ranges::count(field, *wanted, &AssessedCandidate::key) > 0 ? field : Field();
}

// Why there is nobody to choose from.
std::string refuse_all(const Candidates& candidates, const LostMaster& lost, const ChoicePolicy& policy) {
  constexpr std::size_t named_at_most = 5;
  std::string reasons;
  std::size_t named = 0;
  const auto& wanted = wanted_by(policy);
  for (const auto& candidate : candidates.all) {
    const auto& assessment = candidate.assessment;
    if ((wanted && candidate.key() != *wanted) || assessment.standing == Standing::candidate) {
      continue;
    }
    if (++named <= named_at_most) {
      reasons += (reasons.empty() ? "" : "; ") + candidate.key().to_string() + ": " + assessment.reason;
      reasons += assessment.option.empty() ? "" : " (" + std::string(assessment.option) + " overrides that)";
    }
  }
  reasons += named > named_at_most ? "; and " + std::to_string(named - named_at_most) + " more" : "";
  if (wanted) {
    const auto by = policy.requested ? "was requested" : "is the co-master that must be promoted";
    return wanted->to_string() + " " + by + " and " +
           (named == 0 ? "is not among the replicas of " + lost.key.to_string() : "cannot be: " + reasons);
  }
  return named == 0 ? lost.key.to_string() + " has no replica" : "no replica can be promoted: " + reasons;
}

// "" when what would be lost is within the limit.
std::string refuse_loss(const Choice& choice, const Selection& selection, const LostMaster& lost,
                        const ChoicePolicy& policy) {
  const auto& successor = selection.successor->key();
  const auto limit = policy.acceptable_loss.value_or(default_acceptable_loss);
  if (!policy.accept_any_loss && choice.missing_count > limit) {
    return format(
        "{} lacks {} ({}) that {} had, and at most {} may be lost; --accept-data-loss promotes it all the same",
        successor, count_of(choice.missing_count, "transaction"), brief(choice.missing), lost.key, limit);
  }
  if (choice.missing_count == 0 || !keeps_known_commits(lost, policy)) {
    return "";
  }
  const auto known = known_commits(lost);
  const auto has = selection.result.united(selection.successor->contender->state.executed);
  return has.contains(known)
             ? ""
             : format(
                   "the failover waits: {} lacks {} ({}) that {} had committed; start that server, or use "
                   "--accept-data-loss",
                   successor, count_of(count_missing(known, has), "transaction"), brief(known.subtracted(has)),
                   lost.key);
}

class Verdicts {
 public:
  Verdicts(const Candidates& candidates, const Selection& selection, const LostMaster& lost, const ChoicePolicy& policy)
      : candidates_(candidates),
        selection_(selection),
        wanted_(wanted_by(policy)),
        ranking_(lost, policy, selection.complete) {}

  [[nodiscard]] InstanceVerdict of(const AssessedCandidate& candidate, bool is_refused) const {
    const auto& [standing, reason, option] = candidate.assessment;
    InstanceVerdict verdict{.key = candidate.key(), .verdict = Verdict::eligible, .reason = reason};
    const auto* successor = selection_.successor;
    if (standing == Standing::excluded) {
      verdict.verdict = Verdict::excluded;
    }
    if (&candidate == successor && !is_refused) {
      return {.key = candidate.key(), .verdict = Verdict::successor, .reason = praise()};
    }
    if (verdict.reason.empty()) {
      verdict.reason = is_refused || successor == nullptr ? describe_lack(candidate)
                       : wanted_                          ? wanted_->to_string() + " was asked for"
                                                          : ranking_.explain(candidate, *successor);
    }
    if (successor != nullptr && !is_refused && !selection_.result.contains(candidate.received)) {
      verdict.reason += "; " + successor->key().to_string() + " will lack " +
                        describe_missing(candidate.received, selection_.result) + " that it received";
    }
    return verdict;
  }

 private:
  [[nodiscard]] std::string describe_lack(const AssessedCandidate& candidate) const {
    return candidate.has.contains(candidates_.seen)
               ? "has every transaction that is known"
               : "lacks " + describe_missing(candidates_.seen, candidate.has) + " of those that are known";
  }

  [[nodiscard]] std::string praise() const {
    const auto& successor = *selection_.successor;
    auto reason = selection_.source == nullptr ? std::string("has every transaction that any replica can give")
                                               : "gets " + describe_missing(selection_.source->serves, successor.has) +
                                                     " from " + selection_.source->key().to_string() + " first";
    if (successor.contender->rule != PromotionRule::neutral) {
      reason += "; its promotion rule is " + std::string(to_string(successor.contender->rule));
    }
    return successor.assessment.reason.empty() ? reason
                                               : reason + "; nobody better is left: " + successor.assessment.reason;
  }

  const Candidates& candidates_;
  const Selection& selection_;
  const std::optional<InstanceKey>& wanted_;
  Ranking ranking_;
};

}  // namespace

Choice choose_successor(const LostMaster& lost, std::span<const Contender> contenders, const ChoicePolicy& policy) {
  const auto candidates = make_candidates(lost, contenders, policy);
  const auto field = field_of(candidates, policy);
  Selection selection;
  Choice choice;
  if (field.empty()) {
    choice.refusal = refuse_all(candidates, lost, policy);
  } else {
    selection = select_successor(field, candidates, lost, policy);
    choice.refusal = selection.refusal;
  }
  if (selection.successor != nullptr) {
    choice.missing = candidates.seen.subtracted(selection.result);
    choice.missing_count = count_missing(candidates.seen, selection.result);
    choice.refusal = refuse_loss(choice, selection, lost, policy);
  }
  if (choice.refusal.empty() && lost.rules.needs_proof && !policy.accept_any_loss) {
    const auto doubt = doubt_about_durability(lost, contenders, *selection.successor->contender, selection.result);
    choice.refusal = doubt.empty() ? ""
                                   : "the failover waits (Durability is \"wait\"): " + doubt + "; start " +
                                         lost.key.to_string() + ", or use --accept-data-loss";
  }
  if (choice.refusal.empty()) {
    choice.successor = selection.successor->key();
    choice.catch_up_from = selection.source == nullptr ? std::nullopt : std::optional(selection.source->key());
  }
  const Verdicts verdicts(candidates, selection, lost, policy);
  for (const auto& candidate : candidates.all) {
    choice.verdicts.push_back(verdicts.of(candidate, !choice.refusal.empty()));
    if (choice.successor && &candidate != selection.successor && candidate.contender->trouble.empty()) {
      auto reason =
          why_cannot_follow(*candidate.contender, caught_up(*selection.successor->contender, selection.result), lost);
      if (!reason.empty()) {
        choice.cannot_follow.push_back({candidate.key(), Verdict::excluded, std::move(reason)});
      }
    }
  }
  return choice;
}

}  // namespace topology::recovery
