// One function for each condition, in the order in which they are asked; then the ranking.
#include "topology/recovery/relocation.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "core/message_text.hpp"
#include "following.hpp"
#include "master_history.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

struct Move {
  const LostMaster& dead;
  const Contender& replica;
  InstanceKey master;  // of the dead server; not valid when unknown
  std::span<const Contender* const> readable;
  std::vector<Contender> above;  // the dead server, then its master if that is among the servers
  TransactionSet needed{};
  bool is_master_waiting = false;     // for a semi-sync replica
  bool master_needs_replica = false;  // and this one can acknowledge
};

using Condition = std::string (*)(const Contender&, const Move&);

bool replicates_from(const ServerState& state, const InstanceKey& source) {
  return std::any_of(state.channels.begin(), state.channels.end(),
                     [&source](const ReplicationChannel& channel) { return channel.source.reattached() == source; });
}

// A MariaDB master shows its own writes only in its binary log, and MySQL sends a transaction before it commits.
TransactionSet transactions_of(const ServerState& state, const Move& move) {
  return state.channels.empty() || state.key == move.master
             ? state.received.united(TransactionSet(state.binlog_state)).united(state.committing)
             : state.received;
}

// What the dead server wrote itself, or had from elsewhere, never reached its master. The replica keeps it.
TransactionSet without_local_transactions(const TransactionSet& set, const Move& move) {
  const auto& master = move.above.back();
  if (!master.trouble.empty()) {
    return set.subtracted(originating_on(move.above.front().state, set));
  }
  const auto beyond = set.subtracted(transactions_of(master.state, move));
  return set.subtracted(beyond.subtracted(originating_on(master.state, beyond)));
}

Move make_move(const LostMaster& dead, const Contender& replica, std::span<const Contender> servers,
               std::span<const Contender* const> readable) {
  Move move{.dead = dead, .replica = replica, .master = {}, .readable = readable, .above = std::vector<Contender>(1)};
  auto& last_seen = move.above.front();
  last_seen.instance = dead.instance;
  last_seen.trouble = "it is dead";
  last_seen.state.key = dead.key;
  last_seen.state.received = dead.last_seen;
  if (dead.instance != nullptr) {
    last_seen.state.server_uuid = dead.instance->server_uuid;
    last_seen.state.server_id = dead.instance->server_id;
    last_seen.state.channels = dead.instance->channels;
    const auto& group = dead.instance->group;
    move.master = group.name.empty() || group.member_state == "OFFLINE" ? dead.instance->master_key().reattached()
                                                                        : InstanceKey();
  }
  const auto acknowledges = [&](const Contender* each) {
    return each->state.semi_sync.replica_status && replicates_from(each->state, move.master);
  };
  for (const auto& server : servers) {
    if (server.state.key == move.master) {
      const auto ackers = static_cast<std::size_t>(std::ranges::count_if(readable, acknowledges));
      move.is_master_waiting = !safety::still_commits(server.state, ackers).empty();
      move.master_needs_replica = move.is_master_waiting && replica.state.semi_sync.replica_enabled;
      move.above.push_back(server);
    }
  }
  move.needed = without_local_transactions(
      MasterHistory::make(dead, readable)->held_part_of(replica.state.received, replica), move);
  return move;
}

safety::Objections objections_to(const Contender& server, const Move& move) {
  const std::span<const Contender> above(move.above);
  return safety::may_replicate(move.replica, server,
                               {.former_source = move.dead.instance.get(),
                                .position = move.replica.state.executed,
                                .above_replica = above,
                                .above_source = above.subspan(1),
                                .above_former_source = above.subspan(1)});
}

// When the dead server was never measured, nobody knows its master, and any server may be a sibling.
std::string is_no_relative(const Contender& server, const Move& move) {
  const auto& key = server.state.key;
  if (!server.trouble.empty()) {
    return "its state could not be read: " + server.trouble;
  }
  if (key == move.replica.state.key || descends_from(server.state, move.replica.state.key, move.readable)) {
    return key == move.replica.state.key ? "is the replica itself"
                                         : "replicates from " + move.replica.state.key.to_string() + " itself";
  }
  if (key == move.dead.key || descends_from(server.state, move.dead.key, move.readable)) {
    return key == move.dead.key ? "is the dead server" : "replicates from " + move.dead.key.to_string() + ", too";
  }
  const bool is_relative = !move.master.is_valid() || key == move.master || replicates_from(server.state, move.master);
  return is_relative ? "" : "is neither the master of " + move.dead.key.to_string() + " nor another replica of it";
}

std::string is_unfit_sibling(const Contender& server, const Move& move) {
  if (server.state.key == move.master) {
    return "";
  }
  if (!server.veto.empty()) {
    return server.veto;
  }
  if (server.rule == PromotionRule::must_not) {
    return "its promotion rule is must_not";
  }
  for (const auto& channel : server.state.channels) {
    if (!channel.is_replicating()) {
      return channel.io_thread == ThreadState::running ? "its SQL thread does not run" : "its IO thread does not run";
    }
  }
  return "";
}

std::string cannot_be_followed(const Contender& server, const Move& move) {
  const auto veto = first_veto(objections_to(server, move));
  return veto.empty() ? "" : format("{}: {}", move.replica.state.key, veto);
}

std::string lacks_transactions(const Contender& server, const Move& move) {
  const auto present = transactions_of(server.state, move);
  return present.contains(move.needed)
             ? ""
             : format("lacks {} that {} has", describe_missing(move.needed, present), move.replica.state.key);
}

// The dead server is known only by its last probe, and may have replaced its master since. That master can complete no
// commit until it gets a replica, and would then continue without the transactions of its successor.
std::string may_have_been_replaced(const Contender& server, const Move& move) {
  if (server.state.key != move.master || !move.is_master_waiting ||
      server.state.semi_sync.master_timeout < endless_semi_sync_timeout) {
    return "";
  }
  const auto unknown = originating_on(move.above.front().state,
                                      move.replica.state.received.subtracted(transactions_of(server.state, move)));
  return unknown.empty() ? ""
                         : format("its commits wait for a replica, and {} may have replaced it: it lacks {}",
                                  move.dead.key, brief(unknown));
}

// An applier that runs without a delay empties the relay log before the move. MySQL keeps that of a delayed one.
std::string would_lose_relay_log(const Contender& server, const Move& move) {
  const auto* channel = source_channel(move.replica.state, move.dead);
  if (channel == nullptr || (channel->sql_thread == ThreadState::running &&
                             (channel->auto_position || why_cannot_apply(move.replica, move.dead).empty()))) {
    return "";
  }
  const std::array holders{safety::LogHolder{server.state, transactions_of(server.state, move)}};
  return first_veto(safety::may_delete_relay_log(move.replica.state, *channel, holders));
}

// "" when the server can be the replica's source.
std::string find_obstacle(const Contender& server, const Move& move) {
  for (const Condition condition : {is_no_relative, is_unfit_sibling, lacks_transactions, cannot_be_followed,
                                    may_have_been_replaced, would_lose_relay_log}) {
    if (auto reason = condition(server, move); !reason.empty()) {
      return reason;
    }
  }
  return "";
}

struct Rank {
  std::string risk{};
  bool leaves_master_waiting = false;
  bool is_master = false;
  bool other_data_center = false;
  PromotionRule rule = PromotionRule::neutral;
  bool other_environment = false;
  std::ptrdiff_t fewer_replicas = 0;  // the negative number of its replicas
  InstanceKey key;

  friend auto operator<=>(const Rank&, const Rank&) = default;
};

Rank rank(const Contender& server, const Move& move) {
  Rank rank{.is_master = server.state.key == move.master, .rule = server.rule, .key = server.state.key};
  const auto risks = objections_to(server, move);
  rank.risk = risks.empty() ? "" : risks.front().reason;
  rank.leaves_master_waiting = move.master_needs_replica && !rank.is_master;
  if (server.instance != nullptr) {
    rank.fewer_replicas = -std::ssize(server.instance->replicas);
  }
  if (server.instance != nullptr && move.dead.instance != nullptr) {
    const auto& own = server.instance->attributes;
    const auto& wanted = move.dead.instance->attributes;
    rank.other_data_center = own.data_center != wanted.data_center;
    rank.other_environment = own.physical_environment != wanted.physical_environment;
  }
  return rank;
}

std::string explain(const Rank& worse, const Rank& better, const InstanceKey& dead) {
  const auto name = better.key.to_string();
  if (worse.risk != better.risk) {
    return worse.risk;
  }
  if (worse.leaves_master_waiting != better.leaves_master_waiting) {
    return name + " needs a semi-sync replica";
  }
  if (worse.is_master != better.is_master) {
    return "is the master of " + dead.to_string() + "; " + name + " spares it the load";
  }
  if (worse.other_data_center != better.other_data_center) {
    return "is in another data center than " + dead.to_string() + " was; " + name + " is in the same";
  }
  if (worse.rule != better.rule) {
    return "its promotion rule is " + std::string(to_string(worse.rule)) + ", that of " + name + " is " +
           std::string(to_string(better.rule));
  }
  if (worse.other_environment != better.other_environment) {
    return "is in another environment than " + dead.to_string() + " was; " + name + " is in the same";
  }
  if (worse.fewer_replicas != better.fewer_replicas) {
    return "has fewer replicas than " + name;
  }
  return "is as good as " + name + ", which comes first by name";
}

bool shares_data_center(const Contender& server, const LostMaster& dead) {
  return dead.instance == nullptr || server.instance == nullptr ||
         server.instance->attributes.data_center == dead.instance->attributes.data_center;
}

// The replica as a sibling of the dead server; nothing if it would not relay by GTID after its move.
std::optional<Contender> in_place_of(const LostMaster& dead, Contender replica) {
  auto& channels = replica.state.channels;
  if (channels.size() != 1 || lacks_gtids(replica) ||
      !(is_started(channels.front().io_thread) || channels.front().last_io_errno != 0)) {
    return std::nullopt;
  }
  channels.front().source = dead.instance->master_key().reattached();
  channels.front().io_thread = ThreadState::running;
  replica.state.semi_sync.replica_status = replica.state.semi_sync.replica_enabled;
  return replica;
}

}  // namespace

NewSource choose_new_source(const LostMaster& dead, const Contender& replica, std::span<const Contender> servers) {
  NewSource result{.replica = replica.state.key, .source = {}, .verdicts = {}, .refusal = {}};
  std::vector<const Contender*> readable{&replica};
  for (const auto& server : servers) {
    if (server.trouble.empty() && server.state.key != replica.state.key) {
      readable.push_back(&server);
    }
  }
  const auto move = make_move(dead, replica, servers, readable);
  std::optional<Rank> best;
  std::vector<std::pair<InstanceKey, Rank>> possible;
  for (const auto& server : servers) {
    auto reason = replica.trouble.empty() ? find_obstacle(server, move)
                                          : "the state of " + replica.state.key.to_string() + " could not be read";
    if (reason.empty()) {
      const auto own = rank(server, move);
      best = !best || own < *best ? own : *best;
      possible.emplace_back(server.state.key, own);
    } else {
      result.verdicts.push_back({server.state.key, Verdict::excluded, std::move(reason)});
    }
  }
  for (const auto& [key, own] : possible) {
    const bool is_best = own == *best;
    result.verdicts.push_back(
        {key, is_best ? Verdict::successor : Verdict::eligible,
         is_best ? "has what " + replica.state.key.to_string() + " needs" : explain(own, *best, dead.key)});
  }
  std::sort(result.verdicts.begin(), result.verdicts.end(),
            [](const InstanceVerdict& left, const InstanceVerdict& right) { return left.key < right.key; });
  if (best) {
    result.needed = best->is_master ? TransactionSet() : move.needed;
    result.source = best->key;
  } else {
    result.refusal = "no server can take over " + replica.state.key.to_string() + " from " + dead.key.to_string();
    for (const auto& verdict : result.verdicts) {
      result.refusal += verdict.key == replica.state.key ? "" : format("; not {} ({})", verdict.key, verdict.reason);
    }
  }
  return result;
}

std::vector<NewSource> choose_new_sources(const LostMaster& dead, std::span<const Contender> replicas,
                                          std::span<const Contender> servers) {
  std::vector<NewSource> direct;
  std::vector<std::size_t> leaving;
  for (const auto& replica : replicas) {
    const auto& choice = direct.emplace_back(choose_new_source(dead, replica, servers));
    const auto is_remote_source = [&](const Contender& each) {
      return each.state.key == choice.source && !shares_data_center(each, dead);
    };
    if (shares_data_center(replica, dead) && std::ranges::any_of(servers, is_remote_source)) {
      leaving.push_back(direct.size() - 1);
    }
  }
  std::ranges::sort(leaving, {}, [&](std::size_t at) { return std::pair(replicas[at].rule, replicas[at].state.key); });
  auto best = direct;
  std::size_t most = 0;
  for (const auto first : leaving) {
    const auto relay = most + 1 < leaving.size() ? in_place_of(dead, replicas[first]) : std::nullopt;
    if (!relay) {
      continue;
    }
    std::vector<Contender> with_relay(servers.begin(), servers.end());
    with_relay.push_back(*relay);
    auto regrouped = direct;
    for (const auto other : leaving) {
      regrouped[other] = choose_new_source(dead, replicas[other], with_relay);
    }
    regrouped[first] = direct[first];
    const auto followers =
        static_cast<std::size_t>(std::ranges::count(regrouped, std::optional(relay->state.key), &NewSource::source));
    if (followers > most) {
      most = followers;
      best = std::move(regrouped);
    }
  }
  return best;
}

}  // namespace topology::recovery
