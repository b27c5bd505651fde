// One function for each rule, in the order in which they are asked.
#include "standing.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "following.hpp"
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

std::string forbidden(const Contender& contender, const Situation& /*situation*/) {
  if (!contender.veto.empty()) {
    return contender.veto;
  }
  if (contender.rule == PromotionRule::must_not) {
    return "its promotion rule is must_not";
  }
  return contender.state.log_bin ? "" : "log_bin is off";
}

// MySQL does not show the filters of a server without a source. They are taken to be those that all its replicas share,
// unless a single replica keeps only some schemas or tables.
bool has_filters_of_master(const std::string& filters, const Situation& situation) {
  const auto* master = situation.lost.instance.get();
  if (master != nullptr && master->replication_filters) {
    return filters == *master->replication_filters;
  }
  const bool is_shared = std::ranges::all_of(
      situation.servers, [&](const Contender* other) { return filters_of(other->state, situation.lost) == filters; });
  const bool only_ignores = filters.find("ignore_") != std::string::npos && filters.find("do_") == std::string::npos &&
                            filters.find("rewrite_") == std::string::npos;
  return is_shared && (situation.servers.size() > 1 || only_ignores);
}

std::string lacks_filtered_data(const Contender& contender, const Situation& situation) {
  const auto filters = filters_of(contender.state, situation.lost);
  return filters.empty() || has_filters_of_master(filters, situation)
             ? ""
             : "has replication filters (" + filters + "), so it lacks data of " + situation.lost.key.to_string();
}

std::string has_no_transactions(const Contender& contender, const Situation& situation) {
  const auto& state = contender.state;
  if (!situation.has_gtids || !situation.history.part_of(state.received, contender).empty()) {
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
  if (reason.empty() || (waiting == 0 && !has_more)) {
    return contender.failure;
  }
  return "has " + (waiting == 0 ? "transactions" : count_of(waiting, "transaction")) +
         " that it cannot apply: " + reason;
}

// A replica that did replicate, or a ping of the master, would show what it lacks.
std::string may_be_stale(const Contender& contender, const Situation& situation) {
  const auto is_stale = [](const Contender* server) { return !server->staleness.empty(); };
  return situation.lost.pings.answered.empty() && std::ranges::all_of(situation.servers, is_stale)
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

std::string elsewhere(const std::string& own, const std::string& masters, const std::string& kind,
                      const Situation& situation, const std::string& option) {
  if (masters.empty() || own == masters) {
    return "";
  }
  return (own.empty() ? "its " + kind + " is not known" : "is in " + kind + " " + own) + "; " +
         situation.lost.key.to_string() + " was in " + masters + " and " + option + " is on";
}

// Where the master was may be unknown, since it died in the middle of a probe; that forbids nothing.
std::string is_in_forbidden_place(const Contender& contender, const Situation& situation) {
  if (situation.lost.instance == nullptr || contender.instance == nullptr) {
    return "";
  }
  const auto& own = contender.instance->attributes;
  const auto& masters = situation.lost.instance->attributes;
  std::string reason;
  if (situation.policy.prevent_cross_data_center) {
    reason = elsewhere(own.data_center, masters.data_center, "data center", situation,
                       "PreventCrossDataCenterMasterFailover");
  }
  if (reason.empty() && situation.policy.prevent_cross_region) {
    reason = elsewhere(own.region, masters.region, "region", situation, "PreventCrossRegionMasterFailover");
  }
  return reason;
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
  for (const auto& channel : contender.state.channels) {
    if (channel.sql_delay.count() > 0) {
      return "has an SQL delay of " + std::to_string(channel.sql_delay.count()) + " s";
    }
  }
  if (!contender.state.log_replica_updates) {
    return name_of_log_updates(contender.state.version) + " is off";
  }
  const auto is_unfiltered = [&situation](const Contender* server) {
    return filters_of(server->state, situation.lost).empty();
  };
  if (!is_unfiltered(&contender) && std::ranges::any_of(situation.servers, is_unfiltered)) {
    return "has replication filters";
  }
  return contender.second_choice;
}

std::string has_another_purpose(const Contender& contender, const Situation& situation) {
  if (const auto filters = own_binlog_filters(contender, situation.lost); !filters.empty()) {
    return "would not log all writes: it has " + filters;
  }
  const auto sources =
      std::ranges::count_if(contender.state.channels, [](const auto& channel) { return channel.source.is_valid(); });
  return sources > 1 ? "replicates from " + count_of(static_cast<std::uint64_t>(sources), "source") : "";
}

enum class LiftedBy { nothing, force, accepted_loss, either };

struct Veto {
  Rule rule;
  LiftedBy lifted_by;
};

constexpr std::array vetoes{
    Veto{is_unusable, LiftedBy::nothing},        Veto{forbidden, LiftedBy::force},
    Veto{lacks_filtered_data, LiftedBy::either}, Veto{has_no_transactions, LiftedBy::nothing},
    Veto{applier_is_behind, LiftedBy::force},    Veto{is_in_forbidden_place, LiftedBy::force},
    Veto{cannot_apply, LiftedBy::accepted_loss}, Veto{lags, LiftedBy::either},
    Veto{may_be_stale, LiftedBy::accepted_loss},
};

constexpr std::array<std::pair<Rule, Standing>, 4> demotions{{
    {has_errant_transactions, Standing::last_resort},
    {has_another_purpose, Standing::last_resort},
    {is_unfollowable, Standing::unfollowable},
    {is_second_choice, Standing::second_choice},
}};

// The option that is still needed; "" when none lifts the veto, and nothing when it is lifted.
std::optional<std::string_view> missing_option(LiftedBy lifted_by, const ChoicePolicy& policy) {
  switch (lifted_by) {
    case LiftedBy::nothing:
      return "";
    case LiftedBy::force:
      return policy.force ? std::nullopt : std::optional("--force");
    case LiftedBy::accepted_loss:
      return policy.accept_any_loss ? std::nullopt : std::optional("--accept-data-loss");
    case LiftedBy::either:
      return policy.accept_any_loss || policy.force ? std::nullopt : std::optional("--accept-data-loss");
  }
  return "";
}

}  // namespace

Assessment assess(const Contender& contender, const Situation& situation) {
  Assessment overridden;
  for (const auto& [rule, lifted_by] : vetoes) {
    auto reason = rule(contender, situation);
    if (reason.empty()) {
      continue;
    }
    if (const auto option = missing_option(lifted_by, situation.policy)) {
      return {.standing = Standing::excluded, .reason = std::move(reason), .option = *option};
    }
    overridden = {.standing = Standing::last_resort, .reason = std::move(reason)};
  }
  if (!overridden.reason.empty()) {
    return overridden;
  }
  for (const auto& [rule, standing] : demotions) {
    if (auto reason = rule(contender, situation); !reason.empty()) {
      return {.standing = standing, .reason = std::move(reason)};
    }
  }
  return {};
}

}  // namespace topology::recovery
