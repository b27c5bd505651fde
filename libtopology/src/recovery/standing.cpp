// One function for each rule, in the order in which they are asked.
#include "standing.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "following.hpp"
#include "recovery/doubt.hpp"
#include "recovery/durability_proof.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

using Rule = std::string (*)(const Contender&, const Situation&);

std::string is_unusable(const Contender& contender, const Situation& /*situation*/) {
  if (!contender.trouble.empty()) {
    return "its state could not be read: " + contender.trouble;
  }
  return contender.state.version.is_binlog_server() ? "is a binlog server without data of its own" : "";
}

// It may be started, and another replica can give it more than it has applied, including all of its relay log.
bool can_catch_up_once_started(const Contender& contender, const Situation& situation) {
  const auto& lost = situation.lost;
  const auto can_serve = [&](const Contender* other) {
    const auto& state = other->state;
    const auto offered =
        situation.history.part_of(why_cannot_apply(*other, lost).empty() ? state.received : state.executed, *other);
    return other != &contender && offered.contains(situation.history.part_of(contender.state.received, contender)) &&
           !contender.state.executed.contains(offered) && can_fetch_from(contender, *other, lost);
  };
  return may_be_started(contender, lost) && std::ranges::any_of(situation.servers, can_serve);
}

std::string has_no_transactions(const Contender& contender, const Situation& situation) {
  const auto& state = contender.state;
  if (!situation.has_gtids || !situation.history.part_of(state.received, contender).empty()) {
    return "";
  }
  // It did replicate from the master, and was stopped before the first transaction.
  if (has_relay_log(state, situation.lost) && can_catch_up_once_started(contender, situation)) {
    return "";
  }
  if (lacks_gtids(contender)) {
    return "gtid_mode is " + contender.instance->gtid_mode +
           ", so its transactions cannot be compared with those of the others";
  }
  return "has none of the transactions of " + situation.lost.key.to_string() +
         ", like a server that was newly provisioned";
}

std::string has_errant_transactions(const Contender& contender, const Situation& situation) {
  const auto errant = situation.history.errant(contender);
  if (errant.transactions.empty()) {
    return "";
  }
  const auto amount = errant.count == 0 ? "transactions" : count_of(errant.count, "transaction");
  return "has " + amount + " that " + situation.lost.key.to_string() + " never had: " + brief(errant.transactions);
}

// A server that an operator has put in the master's place writes as the master.
std::string has_changed_rows(const Contender& contender, const Situation& situation) {
  return contender.is_made_writable() || are_harmless(situation.history.errant(contender).transactions, contender)
             ? ""
             : has_errant_transactions(contender, situation);
}

// What waits in its relay log may be the only copy, and a promotion deletes it.
std::string cannot_apply(const Contender& contender, const Situation& situation) {
  const auto reason = why_cannot_apply(contender, situation.lost);
  const auto& state = contender.state;
  const auto waiting = count_missing(situation.history.part_of(state.received, contender),
                                     situation.history.part_of(state.executed, contender));
  const auto* channel = source_channel(state, situation.lost);
  const bool has_more = has_uncounted_relay_log(state, situation.lost) ||
                        (!situation.has_gtids && channel != nullptr &&
                         (channel->last_sql_errno != 0 || channel->read_coordinates != channel->exec_coordinates));
  if (reason.empty() || (waiting == 0 && !has_more) || can_catch_up_once_started(contender, situation)) {
    return contender.failure;
  }
  return "has " + (waiting == 0 ? "transactions" : count_of(waiting, "transaction")) +
         " that it cannot apply: " + reason;
}

// A replica that did replicate, or a ping of the master, would show what it lacks. So does a write term.
std::string may_be_stale(const Contender& contender, const Situation& situation) {
  const auto is_stale = [](const Contender* server) { return !server->staleness.empty(); };
  const bool has_proof = situation.lost.rules.needs_proof && situation.lost.holders.wait_count > 0;
  return !has_proof && situation.lost.pings.answered.empty() && std::ranges::all_of(situation.servers, is_stale)
             ? "may lack any number of transactions: " + contender.staleness
             : "";
}

std::string applier_is_behind(const Contender& contender, const Situation& situation) {
  const auto waiting = count_missing(contender.state.received, contender.state.executed);
  return !situation.policy.fail_if_applier_behind || waiting == 0
             ? ""
             : "has " + count_of(waiting, "transaction") +
                   " left to apply and FailMasterPromotionIfSQLThreadNotUpToDate is on";
}

std::string lags(const Contender& contender, const Situation& situation) {
  const auto limit = situation.policy.fail_on_lag;
  if (limit.count() == 0 || !contender.lag || *contender.lag < limit) {
    return "";
  }
  return "was " + std::to_string(contender.lag->count()) + " s behind " + situation.lost.key.to_string() +
         " and FailMasterPromotionOnLagMinutes allows less than " + std::to_string(limit.count()) + " s";
}

template <class Follows>
std::string lacks_followers(const Contender& contender, const Situation& situation, const std::string& what,
                            Follows follows) {
  const auto others = std::ssize(situation.servers) - 1;
  const auto lost = std::count_if(situation.servers.begin(), situation.servers.end(), [&](const Contender* other) {
    return other != &contender && !follows(*other, contender);
  });
  return 2 * lost <= others ? ""
                            : what + ", which " + std::to_string(lost) + " of the " + std::to_string(others) +
                                  " other replicas could not replicate from";
}

std::string is_unfollowable(const Contender& contender, const Situation& situation) {
  auto reason = lacks_followers(contender, situation, "is " + name_of(contender.state.version),
                                [](const Contender& replica, const Contender& source) {
                                  return can_read_version(replica.state.version, source.state.version);
                                });
  if (reason.empty() && contender.instance != nullptr) {
    reason = lacks_followers(contender, situation, "its binlog_format is " + contender.instance->binlog_format,
                             can_log_format);
  }
  return reason;
}

std::string is_second_choice(const Contender& contender, const Situation& situation) {
  if (!contender.state.log_replica_updates) {
    return name_of_log_updates(contender.state.version) + " is off";
  }
  const auto is_unfiltered = [&situation](const Contender* server) {
    return filters_of(server->state, situation.lost).empty();
  };
  if (!is_unfiltered(&contender) && std::ranges::any_of(situation.servers, is_unfiltered)) {
    return "has replication filters";
  }
  if (const auto* channel = source_channel(contender.state, situation.lost);
      channel != nullptr && channel->has_stopped_at_until) {
    return "its SQL thread has stopped at an UNTIL condition";
  }
  return contender.second_choice;
}

// The vetoes that only a failover has, because its master cannot be asked.
constexpr std::array<std::pair<Rule, Refusal>, 6> failover_vetoes{{
    {has_no_transactions, Refusal::precondition},
    {has_changed_rows, Refusal::data_loss},
    {applier_is_behind, Refusal::applier_behind},
    {cannot_apply, Refusal::data_loss},
    {lags, Refusal::lag},
    {may_be_stale, Refusal::data_loss},
}};

safety::Objections objections_to(const Contender& contender, const Situation& situation) {
  auto found = safety::may_succeed(contender, {situation.lost, situation.servers, &situation.policy},
                                   has_errant_transactions(contender, situation));
  for (const auto& [rule, refusal] : failover_vetoes) {
    if (auto reason = rule(contender, situation); !reason.empty()) {
      found.push_back({refusal, std::move(reason)});
    }
  }
  return found;
}

}  // namespace

Assessment assess(const Contender& contender, const Situation& situation) {
  if (auto reason = is_unusable(contender, situation); !reason.empty()) {
    return {.standing = Standing::excluded, .reason = std::move(reason)};
  }
  Assessment worst;
  const auto demote = [&worst](Standing standing, std::string reason) {
    if (!reason.empty() && standing > worst.standing) {
      worst = {.standing = standing, .reason = std::move(reason)};
    }
  };
  for (auto& [refusal, reason, weight] : objections_to(contender, situation)) {
    if (weight == safety::Weight::veto && !situation.policy.overrides().allows(refusal)) {
      return {.standing = Standing::excluded, .reason = std::move(reason), .option = safety::options_against(refusal)};
    }
    demote(refusal == Refusal::delay ? Standing::second_choice : Standing::last_resort, std::move(reason));
  }
  demote(Standing::unfollowable, is_unfollowable(contender, situation));
  demote(Standing::second_choice, is_second_choice(contender, situation));
  return worst;
}

}  // namespace topology::recovery
