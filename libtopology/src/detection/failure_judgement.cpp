// The table of evidence that decides whether a master is dead.
#include "topology/failure_judgement.hpp"

#include <algorithm>
#include <array>

namespace topology {
namespace {

using std::chrono::milliseconds;
using Word = ReplicaTestimony::Word;

// Replicas and other voters that are merely slow have answered by then.
constexpr milliseconds answer_limit{1500};
// So long after the silence limit a replica has noticed the loss of its connection, or has been told to reconnect.
constexpr milliseconds notice_time{3500};

// What the rules ask for, counted once.
struct EvidenceSummary {
  const FailureEvidence& evidence;
  const ContactAttempt* newest = nullptr;  // attempt
  std::size_t failed = 0;                  // attempts since the latest one that the server answered
  std::size_t refused = 0;                 // the same, refused without a gap up to the newest
  std::size_t not_asked = 0;               // replicas, here and below
  std::size_t receives = 0;
  std::size_t connected = 0;
  std::size_t untestable = 0;  // of the connected ones
  std::size_t lost = 0;
  std::size_t tried_again = 0;
  std::size_t silent = 0;
  std::size_t may_acknowledge = 0;  // semi-sync replicas that are not known to have lost it
  std::size_t voters_lost = 0;
  std::size_t voters_answered = 0;

  [[nodiscard]] milliseconds age() const noexcept { return evidence.suspected_for; }
  [[nodiscard]] std::size_t reachable() const noexcept { return evidence.replicas.size() - silent; }
  // Nobody listens where the master was: that is seen at once. All else may be a server or a network that is slow.
  [[nodiscard]] bool is_certain() const noexcept { return evidence.connection_ended && is_refused(); }
  [[nodiscard]] bool is_refused() const noexcept { return refused >= 2; }
  [[nodiscard]] milliseconds notice_limit() const noexcept { return evidence.silence_limit + notice_time; }
  // A connection that cannot be tested abstains once it has had time to deliver something and another one has failed.
  [[nodiscard]] bool is_still_connected() const noexcept {
    return connected > (lost > 0 && age() >= evidence.silence_limit ? untestable : 0);
  }
  [[nodiscard]] bool may_still_commit() const noexcept {
    const auto& rule = evidence.prefer_consistency;
    return rule && !is_refused() && may_acknowledge + rule->unknown_replicas >= rule->required;
  }
  [[nodiscard]] bool has_majority() const noexcept {
    const auto voters = evidence.voters.size() + 1;
    return voters >= 3 && 2 * (voters_lost + 1) > voters;
  }
};

void count_attempts(EvidenceSummary& facts) {
  bool only_refused = true;
  const auto& attempts = facts.evidence.attempts;
  for (auto attempt = attempts.rbegin(); attempt != attempts.rend(); ++attempt) {
    if (is_sign_of_life(attempt->contact)) {
      break;
    }
    ++facts.failed;
    only_refused = only_refused && attempt->contact == Contact::refused;
    facts.refused += only_refused ? 1 : 0;
  }
  facts.newest = attempts.empty() ? nullptr : &attempts.back();
}

void count_replica(EvidenceSummary& facts, const ReplicaTestimony& replica) {
  switch (replica.word) {
    case Word::not_asked:
      ++facts.not_asked;
      break;
    case Word::receives:
      ++facts.receives;
      break;
    case Word::connected:
      ++facts.connected;
      facts.untestable += replica.cannot_reconnect ? 1 : 0;
      facts.may_acknowledge += replica.is_semi_sync ? 1 : 0;
      break;
    case Word::lost_newly:
      ++facts.lost;
      facts.tried_again += replica.tried_again ? 1 : 0;
      break;
    case Word::lost_before:
      // Its own fresh attempt says as much as a loss.
      facts.lost += replica.tried_again ? 1 : 0;
      facts.tried_again += replica.tried_again ? 1 : 0;
      break;
    case Word::silent:
      ++facts.silent;
      facts.may_acknowledge += replica.is_semi_sync ? 1 : 0;
      break;
  }
}

EvidenceSummary count(const FailureEvidence& evidence) {
  EvidenceSummary facts{.evidence = evidence};
  count_attempts(facts);
  for (const auto& replica : evidence.replicas) {
    count_replica(facts, replica);
  }
  for (const auto& view : evidence.voters) {
    facts.voters_lost += view.word == VoterView::Word::master_lost ? 1 : 0;
    facts.voters_answered += view.word == VoterView::Word::master_answers ? 1 : 0;
  }
  return facts;
}

std::string first_replica(const EvidenceSummary& facts, Word word) {
  const auto found = std::ranges::find(facts.evidence.replicas, word, &ReplicaTestimony::word);
  return found == facts.evidence.replicas.end() ? "a replica" : "replica " + found->key.to_string();
}

std::string counted(std::size_t number, std::string_view one, std::string_view many) {
  return std::to_string(number) + " " + std::string(number == 1 ? one : many);
}

std::string why_rejected(const EvidenceSummary& facts) {
  return "the server runs and refuses the connection: error " + std::to_string(facts.newest->error_number) + ", " +
         facts.newest->message;
}

std::string why_voter_sees_it(const EvidenceSummary& facts) {
  const auto& voters = facts.evidence.voters;
  const auto found = std::ranges::find(voters, VoterView::Word::master_answers, &VoterView::word);
  return "it answers " + found->voter + ", only this node has lost it";
}

std::string why_it_may_commit(const EvidenceSummary& facts) {
  const auto rule = facts.evidence.prefer_consistency.value_or(AcknowledgementRule{});
  const auto replicas =
      counted(facts.may_acknowledge + rule.unknown_replicas, "semi-sync replica", "semi-sync replicas");
  return "it is silent but may still accept writes, because " +
         (rule.required == 0 ? "it is not known to wait for semi-sync replicas" : replicas + " may still reach it") +
         "; make sure that it is down or has no clients, then run force-master-failover (see "
         "PreferConsistencyClusterFilters)";
}

std::string why_dead(const EvidenceSummary& facts) {
  std::string reason = facts.evidence.connection_ended ? "its connection ended" : "it stopped answering";
  reason += ", " + counted(facts.failed, "new connection", "new connections");
  reason += facts.refused == facts.failed ? " refused" : " failed";
  reason += ", and " + std::to_string(facts.lost) + " of " +
            counted(facts.reachable(), "reachable replica", "reachable replicas") + " lost it";
  if (facts.voters_lost > 0) {
    reason += "; " + counted(facts.voters_lost, "other node sees", "other nodes see") + " the same";
  }
  return reason;
}

struct Rule {
  std::string_view evidence;
  FailureVerdict verdict;
  bool (*holds)(const EvidenceSummary&);
  std::string (*reason)(const EvidenceSummary&);
  // Of wait: when time alone changes the verdict. 0: only new evidence does.
  milliseconds (*until)(const EvidenceSummary&) = [](const EvidenceSummary&) { return milliseconds(0); };
};

constexpr auto answer = [](const EvidenceSummary&) { return answer_limit; };
constexpr auto silence = [](const EvidenceSummary& f) { return f.evidence.silence_limit; };
constexpr auto notice = [](const EvidenceSummary& f) { return f.notice_limit(); };

constexpr std::array rules{
    Rule{"the newest connection attempt was answered", FailureVerdict::alive,
         [](const EvidenceSummary& f) { return f.newest != nullptr && f.newest->contact == Contact::answered; },
         [](const EvidenceSummary&) { return std::string("it answers a new connection"); }},
    Rule{"the server refuses the newest attempt with an error number (1040, 1045, 1129, 3032 …)",
         FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) { return f.newest != nullptr && f.newest->contact == Contact::rejected; },
         why_rejected},
    Rule{"the server sent its handshake packet to the newest attempt", FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) { return f.newest != nullptr && f.newest->contact == Contact::greeted; },
         [](const EvidenceSummary&) {
           return std::string("the server runs and starts the handshake, but logins do not complete in time");
         }},
    Rule{"fewer than two new connection attempts have failed", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.failed < 2; },
         [](const EvidenceSummary&) { return std::string("new connections are being tried"); }},
    Rule{"a replica received something from it, or connected to it, since the suspicion began",
         FailureVerdict::only_for_us, [](const EvidenceSummary& f) { return f.receives > 0; },
         [](const EvidenceSummary& f) { return first_replica(f, Word::receives) + " still receives from it"; }},
    Rule{"it has no direct replica", FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) { return f.evidence.replicas.empty(); },
         [](const EvidenceSummary&) { return std::string("it has no replica that could confirm its death"); }},
    Rule{"a replica has not answered yet", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.not_asked > 0; },
         [](const EvidenceSummary& f) { return first_replica(f, Word::not_asked) + " has not answered yet"; }},
    Rule{"no replica can be reached, for less than 1.5 s", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.reachable() == 0 && f.age() < answer_limit; },
         [](const EvidenceSummary&) { return std::string("none of its replicas can be reached"); }, answer},
    Rule{"no replica can be reached", FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) { return f.reachable() == 0; },
         [](const EvidenceSummary&) {
           return std::string("none of its replicas can be reached either: this may be the network of this node");
         }},
    Rule{"a replica's IO thread still runs, for less than 5 s", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.is_still_connected() && f.age() < f.notice_limit(); },
         [](const EvidenceSummary& f) { return first_replica(f, Word::connected) + " has not noticed a loss"; },
         notice},
    Rule{"a replica's IO thread still runs", FailureVerdict::only_for_us,
         [](const EvidenceSummary& f) { return f.is_still_connected(); },
         [](const EvidenceSummary& f) { return first_replica(f, Word::connected) + " is still connected to it"; }},
    Rule{"another voter reaches it, for less than 1.5 s", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.voters_answered > 0 && f.age() < answer_limit; }, why_voter_sees_it,
         answer},
    Rule{"another voter reaches it", FailureVerdict::only_for_us,
         [](const EvidenceSummary& f) { return f.voters_answered > 0; }, why_voter_sees_it},
    Rule{"no replica has lost it since the suspicion began, for less than 5 s", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.lost == 0 && f.age() < f.notice_limit(); },
         [](const EvidenceSummary&) {
           return std::string("its replicas were without it before, and have not tried again");
         },
         notice},
    Rule{"no replica has lost it since the suspicion began", FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) { return f.lost == 0; },
         [](const EvidenceSummary&) {
           return std::string("its replicas were without it before, so they cannot confirm its death");
         }},
    Rule{"there are other voters and none has lost it, for less than 1.5 s", FailureVerdict::wait,
         [](const EvidenceSummary& f) {
           return !f.evidence.voters.empty() && f.voters_lost == 0 && f.age() < answer_limit;
         },
         [](const EvidenceSummary&) { return std::string("no other node has confirmed it yet"); }, answer},
    Rule{"time-outs instead of refusals, or a watch that did not end, for less than the silence limit",
         FailureVerdict::wait,
         [](const EvidenceSummary& f) { return !f.is_certain() && f.age() < f.evidence.silence_limit; },
         [](const EvidenceSummary&) { return std::string("it is silent, and may be slow"); }, silence},
    Rule{"time-outs instead of refusals, its cluster prefers consistency, and it may still acknowledge commits",
         FailureVerdict::cannot_judge, [](const EvidenceSummary& f) { return f.may_still_commit(); },
         why_it_may_commit},
    Rule{"time-outs instead of refusals, with less than half of the replicas in reach and no other voter who has lost "
         "it",
         FailureVerdict::cannot_judge,
         [](const EvidenceSummary& f) {
           return !f.is_certain() && f.voters_lost == 0 && 2 * f.reachable() < f.evidence.replicas.size();
         },
         [](const EvidenceSummary& f) {
           return "it is silent, and so are " + std::to_string(f.silent) + " of its " +
                  std::to_string(f.evidence.replicas.size()) + " replicas: this may be the network of this node";
         }},
    Rule{"time-outs instead of refusals, and no replica has tried to reconnect", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return !f.is_certain() && f.tried_again == 0; },
         [](const EvidenceSummary&) { return std::string("it is silent, and no replica has tried to reconnect"); }},
    Rule{"the cluster's patience has not passed", FailureVerdict::wait,
         [](const EvidenceSummary& f) { return f.age() < f.evidence.patience; },
         [](const EvidenceSummary&) { return std::string("it is lost, and the cluster's patience has not passed"); },
         [](const EvidenceSummary& f) { return f.evidence.patience; }},
    Rule{"all else: every reachable replica that had it, at least one, has lost it", FailureVerdict::dead,
         [](const EvidenceSummary&) { return true; }, why_dead},
};

// Replicas notice a killed master after 3 to 100 ms; later there is less to gain from looking often.
milliseconds look_interval(milliseconds age) noexcept {
  if (age < milliseconds(50)) {
    return milliseconds(2);
  }
  if (age < milliseconds(500)) {
    return milliseconds(5);
  }
  return age < milliseconds(5000) ? milliseconds(25) : milliseconds(250);
}

}  // namespace

Judgement judge_failure(const FailureEvidence& evidence) {
  const EvidenceSummary facts = count(evidence);
  const auto& rule = *std::ranges::find_if(rules, [&](const Rule& candidate) { return candidate.holds(facts); });
  Judgement judgement{.verdict = rule.verdict, .reason = rule.reason(facts)};
  judgement.is_proven = rule.verdict == FailureVerdict::dead && (facts.is_refused() || facts.has_majority());
  judgement.is_refused = rule.verdict == FailureVerdict::dead && facts.is_refused();
  judgement.is_reached_by_no_node = facts.failed >= 2 && facts.receives == 0 && facts.voters_answered == 0 &&
                                    (facts.voters_lost > 0 || evidence.voters.empty());
  for (const auto& replica : evidence.replicas) {
    if (rule.verdict == FailureVerdict::dead && replica.word == Word::silent) {
      judgement.silent_replicas.push_back(replica.key);
    }
    if (replica.word != Word::silent && replica.word != Word::not_asked) {
      judgement.answering_replicas.push_back(replica.key);
    }
  }
  if (rule.verdict == FailureVerdict::wait) {
    const auto interval = look_interval(facts.age());
    const auto left = rule.until(facts) - facts.age();
    judgement.look_again = left.count() > 0 ? std::min(interval, left) : interval;
  }
  return judgement;
}

std::vector<FailureRule> failure_rules() {
  std::vector<FailureRule> lines;
  for (const auto& rule : rules) {
    lines.push_back({rule.evidence, rule.verdict});
  }
  return lines;
}

std::string_view to_string(FailureVerdict verdict) noexcept {
  switch (verdict) {
    case FailureVerdict::dead:
      return "dead";
    case FailureVerdict::wait:
      return "wait";
    case FailureVerdict::alive:
      return "alive";
    case FailureVerdict::only_for_us:
      return "only for us";
    case FailureVerdict::cannot_judge:
      return "cannot judge";
  }
  return "";
}

}  // namespace topology
