// The part of the assessment that compares a replica with its cluster before it takes writes without a failover.
#include <algorithm>

#include "core/message_text.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {
namespace {

const ReplicationChannel* direct_channel(const Contender& replica, const LostMaster& master) {
  const auto* const channel = source_channel(replica.state, master);
  return channel != nullptr && is_from(*channel, master) ? channel : nullptr;
}

// Its own relay log counts only if it is being applied, and not at all where a proof is needed.
std::string compare_with_replicas(const Contender& server, const LostMaster& last, const Survivors& survivors) {
  const auto readable = readable_among(survivors.replicas);
  const auto history = MasterHistory::make(last, readable);
  const auto* const applied = source_channel(server.state, last);
  const bool applies = !last.rules.needs_proof && applied != nullptr && is_started(applied->sql_thread);
  const auto has = history->part_of(applies ? server.state.received : server.state.executed, server);
  const auto* const own = direct_channel(server, last);
  for (const auto* holder : readable) {
    const auto received = history->part_of(holder->state.received, *holder);
    auto missed = has.contains(received) ? "" : brief(received.subtracted(has));
    const auto* const other = direct_channel(*holder, last);
    if (missed.empty() && own != nullptr && other != nullptr) {
      // A replica that has not connected yet has empty coordinates, which are unordered.
      const auto order = (applies ? own->read_coordinates : own->exec_coordinates) <=> other->read_coordinates;
      const bool lacks =
          has_uncounted_relay_log(holder->state, last) ? !std::is_gteq(order) : received.empty() && std::is_lt(order);
      missed = lacks ? "up to " + other->read_coordinates.to_string() : "";
    }
    if (!missed.empty()) {
      return holder->state.key == server.state.key
                 ? format("{} has not applied transactions of the master {} ({})", server.state.key, last.key, missed)
                 : format("{} lacks transactions that {} has received from the master {} ({})", server.state.key,
                          holder->state.key, last.key, missed);
    }
  }
  return "";
}

// A failover stops these receivers first.
std::string doubt_about_receivers(const LostMaster& last, const Survivors& survivors) {
  for (const auto* replica : readable_among(survivors.replicas)) {
    if (replica->state.semi_sync.replica_enabled && may_reach(replica->state, last)) {
      return format("{} may be running, and {} could acknowledge its commits", last.key, replica->state.key);
    }
  }
  return "";
}

}  // namespace

std::string describe_missed_commits(const Contender& server, const LostMaster& last, const Survivors& survivors) {
  const auto* const master = survivors.master;
  const auto extra = master == nullptr ? ExtraTransactions() : find_extra_transactions(*master, server.state);
  if (!extra.empty()) {
    return format("{} lacks transactions of the read-only master {} ({}); make that server writable instead",
                  server.state.key, last.key, join(extra.ranges, ", "));
  }
  const auto missed = compare_with_replicas(server, last, survivors);
  if (!missed.empty()) {
    return format("{}; use {}", missed, master == nullptr ? "recover" : "force-master-failover");
  }
  if (!last.rules.needs_proof) {
    return "";
  }
  if (const auto filters = doubt_about_filters(server, last); !filters.empty()) {
    return format("{} {}", server.state.key, filters);
  }
  if (master != nullptr && survivors.is_master_whole && !logged_by(*master).empty()) {
    return "";
  }
  if (const auto doubt = doubt_about_durability(last, survivors.replicas, server, {}); !doubt.empty()) {
    return format("{} may lack acknowledged commits (Durability is \"wait\"): {}; start the servers that are down",
                  server.state.key, doubt);
  }
  const auto doubt = master == nullptr ? doubt_about_receivers(last, survivors) : "";
  return doubt.empty() ? "" : format("Durability is \"wait\", but {}; use recover", doubt);
}

}  // namespace topology::recovery
