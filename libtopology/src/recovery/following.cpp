// See the header.
#include "following.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "core/other_names.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"
#include "transactions.hpp"

namespace topology::recovery {
namespace {

// Percona Server is a MySQL to its replicas.
Flavour vendor(const ServerVersion& version) {
  return version.flavour == Flavour::percona ? Flavour::mysql : version.flavour;
}

std::string_view format_of(const Contender& server) {
  return server.instance == nullptr ? "" : std::string_view(server.instance->binlog_format);
}

// A MariaDB source accepts a replica's position in a domain if its binary log has that server's transaction, if it
// stands at the very same one, or if it never logged anything there.
bool can_continue(const ServerState& source, const MariadbGtid& position) {
  const auto& received = mariadb_position(source.received);
  const auto own = received.domain(position.domain);
  if (own == position || !source.binlog_state.domain(position.domain)) {
    // A domain that is only in gtid_slave_pos, of a server that has logged others, is left from long ago.
    const bool is_stale = source.log_replica_updates && !source.binlog_state.empty();
    return !own || is_stale || own->sequence <= position.sequence;
  }
  auto logged = gtids_of(source.binlog_state);
  logged.push_back(own.value_or(MariadbGtid()));
  return std::any_of(logged.begin(), logged.end(), [&position](const MariadbGtid& gtid) {
    return gtid.domain == position.domain && gtid.server_id == position.server_id && gtid.sequence >= position.sequence;
  });
}

// Where the replica asks a new source to continue. One that applies without a delay does so before it is moved, and
// MySQL keeps the relay log of a running applier.
const TransactionSet& position_at_move(const Contender& replica, const LostMaster& lost) {
  const auto& state = replica.state;
  const auto* channel = source_channel(state, lost);
  const bool applies = channel != nullptr && channel->sql_thread == ThreadState::running;
  return applies && (channel->auto_position || why_cannot_apply(replica, lost).empty()) ? state.received
                                                                                        : state.executed;
}

}  // namespace

bool lacks_gtids(const Contender& server) {
  const auto* instance = server.instance.get();
  return instance != nullptr && !instance->gtid_mode.empty() && !instance->supports_mysql_gtid();
}

bool can_read_version(const ServerVersion& replica, const ServerVersion& source) {
  return vendor(replica) == vendor(source) &&
         std::tie(source.number.major, source.number.minor) <= std::tie(replica.number.major, replica.number.minor);
}

// With MIXED, a replica logs each event as it came. With STATEMENT, MySQL stops at a row event with error 1666 (MySQL
// Reference Manual, "Setting The Binary Log Format").
bool can_log_format(const Contender& replica, const Contender& source) {
  const bool logs = replica.state.log_bin && replica.state.log_replica_updates;
  return !logs || format_of(replica) != "STATEMENT" || (format_of(source) != "MIXED" && format_of(source) != "ROW");
}

std::string find_gap_in_log(const ServerState& source, const TransactionSet& position) {
  if (!position.contains(source.purged)) {
    return "has purged " + describe_missing(source.purged, position) + " that would be needed";
  }
  if (source.version.is_mariadb() && !source.channels.empty() && !source.log_replica_updates &&
      !position.contains(source.received)) {
    return "has not logged " + describe_missing(source.received, position) + " because log_slave_updates is off";
  }
  for (const auto& gtid : gtids_of(mariadb_position(position))) {
    if (!can_continue(source, gtid)) {
      return "has not logged " + gtid.to_string() + ", after which it would have to continue";
    }
  }
  return "";
}

Contender caught_up(Contender server, const TransactionSet& transactions) {
  server.state.received = server.state.received.united(transactions);
  return server;
}

std::string why_cannot_follow(const Contender& replica, const Contender& source, const LostMaster& lost) {
  const bool by_gtid = !lacks_gtids(replica) && !lacks_gtids(source);
  auto veto = first_veto(
      safety::may_replicate(replica, source,
                            {.role = safety::SourceRole::future_master,
                             .former_source = lost.instance.get(),
                             .position = by_gtid ? std::optional(position_at_move(replica, lost)) : std::nullopt}));
  if (veto.empty() && !by_gtid) {
    return "cannot find its position in the binary log of " + source.state.key.to_string() +
           " without gtid_mode=ON, unless it is at exactly the same position or there are Pseudo-GTID markers";
  }
  return veto;
}

// Only what the source has applied is fetched, so its delay does not matter. Filters are compared for one channel.
bool can_fetch_from(const Contender& replica, const Contender& source, const LostMaster& lost) {
  const bool can_apply = why_cannot_apply(replica, lost).empty();
  const auto objections = safety::may_replicate(
      replica, source,
      {.former_source = lost.instance.get(), .position = can_apply ? replica.state.received : replica.state.executed});
  const auto matters = [](const safety::Objection& each) {
    return each.refusal != Refusal::delay && each.refusal != Refusal::replication_filters;
  };
  const auto filters = filters_of(source.state, lost);
  return std::ranges::none_of(objections, matters) && (filters.empty() || filters == filters_of(replica.state, lost)) &&
         own_binlog_filters(source, lost).empty() && (can_apply || may_be_started(replica, lost));
}

std::string name_of(const ServerVersion& version) {
  return std::string(to_string(version.flavour)) + " " + version.major_version();
}

std::string name_of_log_updates(const ServerVersion& version) {
  return version.has_replica_words() ? "log_replica_updates" : "log_slave_updates";
}

bool has_filters(const ServerState& state) {
  return std::any_of(state.channels.begin(), state.channels.end(),
                     [](const ReplicationChannel& channel) { return channel.has_filters; });
}

bool is_from(const ReplicationChannel& channel, const LostMaster& lost) {
  if (channel.source.reattached() == lost.key) {
    return true;
  }
  const auto* master = lost.instance.get();
  if (master == nullptr) {
    return false;
  }
  if (std::ranges::count(other_names_of(*master), channel.source.reattached()) > 0) {
    return true;
  }
  return channel.source_uuid.empty() ? channel.source_server_id != 0 && channel.source_server_id == master->server_id
                                     : channel.source_uuid == master->server_uuid;
}

const ReplicationChannel* source_channel(const ServerState& state, const LostMaster& lost) {
  // By name first: the masters of two clusters may have the same server id.
  auto found = std::ranges::find(state.channels, lost.key, &ReplicationChannel::source);
  if (found == state.channels.end()) {
    found = std::ranges::find_if(state.channels, [&lost](const auto& channel) { return is_from(channel, lost); });
  }
  if (found == state.channels.end()) {
    found = state.channels.begin();
  }
  return found == state.channels.end() ? nullptr : &*found;
}

std::string filters_of(const ServerState& state, const LostMaster& lost) {
  const auto* channel = source_channel(state, lost);
  if (channel == nullptr || !channel->has_filters) {
    return "";
  }
  // An observation that an earlier version stored does not say which they are, so they equal no others.
  return channel->filters.empty() ? "those of " + state.key.to_string() : channel->filters;
}

std::string own_binlog_filters(const Contender& server, const LostMaster& lost) {
  const auto* own = server.instance.get();
  const bool is_shared =
      own == nullptr || (lost.instance != nullptr && lost.instance->binlog_filters == own->binlog_filters);
  return is_shared ? "" : own->binlog_filters;
}

std::string why_cannot_apply(const Contender& replica, const LostMaster& lost) {
  const auto* channel = source_channel(replica.state, lost);
  if (!replica.failure.empty() || channel == nullptr) {
    return replica.failure;
  }
  const bool applies = channel->sql_thread == ThreadState::running;
  if (!applies && channel->last_sql_errno != 0) {
    return "its SQL thread stopped with error " + std::to_string(channel->last_sql_errno);
  }
  if (channel->sql_delay.count() > 0) {
    return "it is delayed by " + std::to_string(channel->sql_delay.count()) + " s on purpose";
  }
  if (channel->has_until_condition) {
    return "its SQL thread has an UNTIL condition";
  }
  if (channel->uses_mariadb_gtid() && !applies && !is_started(channel->io_thread)) {
    return "both replication threads are stopped, and starting one would delete its relay log";
  }
  return "";
}

bool may_be_started(const Contender& replica, const LostMaster& lost) {
  const auto* channel = source_channel(replica.state, lost);
  return replica.rule == PromotionRule::prefer && replica.failure.empty() && replica.second_choice.empty() &&
         channel != nullptr && channel->uses_gtid() && !is_started(channel->io_thread) &&
         !is_started(channel->sql_thread) && channel->last_io_errno == 0 && channel->last_sql_errno == 0 &&
         channel->sql_delay.count() == 0 && !channel->has_stopped_at_until;
}

bool has_uncounted_relay_log(const ServerState& state, const LostMaster& lost) {
  const auto* channel = source_channel(state, lost);
  return channel != nullptr && channel->mariadb_using_gtid == "No" &&
         channel->read_coordinates != channel->exec_coordinates;
}

std::vector<const Contender*> direct_replicas(std::span<const Contender* const> servers) {
  std::set<InstanceKey> keys;
  for (const auto* server : servers) {
    keys.insert(server->state.key);
  }
  std::vector<const Contender*> result;
  std::copy_if(servers.begin(), servers.end(), std::back_inserter(result), [&keys](const Contender* server) {
    const auto& channels = server->state.channels;
    return std::none_of(channels.begin(), channels.end(),
                        [&keys](const ReplicationChannel& channel) { return keys.contains(channel.source); });
  });
  return result;
}

bool has_other_source(const ServerState& server, const LostMaster& lost, std::span<const Contender* const> servers) {
  return std::ranges::any_of(server.channels, [&](const ReplicationChannel& channel) {
    const auto source = channel.source.reattached();
    return source.is_valid() && source != lost.key &&
           std::ranges::none_of(servers, [&source](const Contender* each) { return each->state.key == source; });
  });
}

bool descends_from(const ServerState& server, const InstanceKey& ancestor, std::span<const Contender* const> servers) {
  std::vector<const ServerState*> open{&server};
  std::set<InstanceKey> visited;
  while (!open.empty()) {
    const auto* state = open.back();
    open.pop_back();
    for (const auto& channel : state->channels) {
      if (channel.source == ancestor) {
        return true;
      }
      const auto found = std::find_if(servers.begin(), servers.end(),
                                      [&channel](const Contender* each) { return each->state.key == channel.source; });
      if (found != servers.end() && visited.insert(channel.source).second) {
        open.push_back(&(*found)->state);
      }
    }
  }
  return false;
}

std::vector<const Contender*> readable_among(std::span<const Contender> servers) {
  std::vector<const Contender*> readable;
  for (const auto& each : servers) {
    if (each.trouble.empty()) {
      readable.push_back(&each);
    }
  }
  return readable;
}

bool are_filters_of_master(const std::string& filters, const LostMaster& lost,
                           std::span<const Contender* const> replicas) {
  const auto* master = lost.instance.get();
  if (master != nullptr && master->is_replica() && master->primary_channel()->filters == filters) {
    return true;
  }
  if (master != nullptr && master->replication_filters) {
    return filters == *master->replication_filters;
  }
  const bool is_shared =
      std::ranges::all_of(replicas, [&](const Contender* other) { return filters_of(other->state, lost) == filters; });
  const bool only_ignores = filters.contains("ignore_") && !filters.contains("do_") && !filters.contains("rewrite_");
  return is_shared && replicas.size() > (only_ignores ? 0U : 1U);
}

std::string doubt_about_filters(const Contender& server, const LostMaster& lost) {
  const bool was_reset = server.state.channels.empty() && server.instance != nullptr;
  const auto filters = was_reset ? server.instance->replication_filters.value_or("") : filters_of(server.state, lost);
  return filters.empty() || are_filters_of_master(filters, lost, {})
             ? ""
             : "has replication filters (" + filters + ") that " + lost.key.to_string() + " is not known to have";
}

}  // namespace topology::recovery
