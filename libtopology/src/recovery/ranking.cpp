// See the header.
#include "ranking.hpp"

#include "following.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

const InstanceAttributes& attributes_of(const Instance* instance) {
  static const InstanceAttributes unknown;
  return instance == nullptr ? unknown : instance->attributes;
}

// "is in data center ams, db2:3306 in fra like db1:3306".
std::string compare_places(const std::string& kind, const std::string& worse, const std::string& better,
                           const InstanceKey& better_key, const InstanceKey& master) {
  return (worse.empty() ? "its " + kind + " is not known" : "is in " + kind + " " + worse) + ", " +
         better_key.to_string() + " is in " + better + " like " + master.to_string();
}

// While the master takes writes, the backlog of such a replica depends only on when it was read.
bool keeps_up(const ReplicationChannel* channel) {
  return channel != nullptr && channel->is_replicating() && channel->behind_source &&
         *channel->behind_source <= std::chrono::seconds(1);
}

// MariaDB shows no lag once the receiver has lost its source (seen on 10.11), so the last probe counts then.
std::chrono::seconds lag_of(const AssessedCandidate& candidate, const ReplicationChannel* channel) {
  constexpr std::chrono::seconds none{0};
  const auto probed = candidate.backlog > 0 ? candidate.contender->lag.value_or(none) : none;
  const bool has_work = channel != nullptr && (candidate.backlog > 0 || channel->is_replicating());
  const auto lag = has_work ? channel->behind_source.value_or(probed) : probed;
  return lag > tolerated_wait ? lag : none;
}

}  // namespace

Rank Ranking::rank(const AssessedCandidate& candidate) const {
  const auto& own = attributes_of(candidate.contender->instance.get());
  const auto& masters = attributes_of(lost_.instance.get());
  const auto& state = candidate.contender->state;
  const auto lacking = count_missing(complete_, candidate.has);
  const auto* const channel = source_channel(state, lost_);
  const auto backlog = keeps_up(channel) ? 0 : candidate.backlog;
  const auto first = lacking + backlog;
  return {.standing = candidate.assessment.standing,
          .is_blocked = !candidate.contender->blocked_by.empty(),
          .lag = lag_of(candidate, channel),
          .is_slow = candidate.contender->is_slow,
          .far_behind = first > policy_.catch_up_limit ? first : 0,
          .rule = candidate.contender->rule,
          .lacks_semi_sync = lost_.instance != nullptr && lost_.instance->semi_sync.master_enabled &&
                             (!state.semi_sync.available || state.lacks_semi_sync_source),
          .lost_followers = candidate.lost_followers,
          .lacks_some = lacking != 0,
          .other_data_center = !masters.data_center.empty() && own.data_center != masters.data_center,
          .other_environment =
              !masters.physical_environment.empty() && own.physical_environment != masters.physical_environment,
          .has_new_logs = candidate.contender->has_new_logs,
          .backlog = backlog,
          .key = candidate.key()};
}

std::string Ranking::explain(const AssessedCandidate& worse, const AssessedCandidate& better) const {
  const auto low = rank(worse);
  const auto high = rank(better);
  const auto name = better.key().to_string();
  const auto& own = attributes_of(worse.contender->instance.get());
  const auto& others = attributes_of(better.contender->instance.get());
  if (low < high) {
    const auto cause = why_cannot_apply(*worse.contender, lost_);
    return "cannot get every transaction that " + name + " has" + (cause.empty() ? "" : ": " + cause);
  }
  if (low.is_blocked != high.is_blocked) {
    return worse.contender->blocked_by;
  }
  if (low.lag != high.lag) {
    return "lags by " + std::to_string(low.lag.count()) + " s, so " + name + " can take writes sooner";
  }
  if (low.is_slow != high.is_slow) {
    return "has not caught up within " + std::to_string(tolerated_wait.count()) + " s";
  }
  if (low.far_behind != high.far_behind) {
    return "has " + count_of(low.far_behind, "transaction") + " to receive or apply first, " + name + " has " +
           std::to_string(count_missing(complete_, better.has) + high.backlog);
  }
  if (low.rule != high.rule) {
    return "its promotion rule is " + std::string(to_string(low.rule)) + ", that of " + name + " is " +
           std::string(to_string(high.rule));
  }
  if (low.lacks_semi_sync != high.lacks_semi_sync) {
    return "has no semi-sync source plugin";
  }
  if (low.lost_followers != high.lost_followers) {
    return count_of(low.lost_followers, "replica") + " could not follow it, " + std::to_string(high.lost_followers) +
           " could not follow " + name;
  }
  if (low.lacks_some != high.lacks_some) {
    return "lacks " + describe_missing(complete_, worse.has) + " that " + name + " has";
  }
  if (low.other_data_center != high.other_data_center) {
    return compare_places("data center", own.data_center, others.data_center, better.key(), lost_.key);
  }
  if (low.other_environment != high.other_environment) {
    return compare_places("environment", own.physical_environment, others.physical_environment, better.key(),
                          lost_.key);
  }
  if (low.has_new_logs != high.has_new_logs) {
    return "was rebuilt, so " + name + " has older binary logs for readers";
  }
  if (low.backlog != high.backlog) {
    return "has " + count_of(low.backlog, "transaction") + " left to apply, " + name + " has " +
           std::to_string(high.backlog);
  }
  return "is as good as " + name + ", which comes first by name";
}

}  // namespace topology::recovery
