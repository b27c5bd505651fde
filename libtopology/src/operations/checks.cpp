// The rules of versions, formats and filters are those of a failover.
#include "operations/checks.hpp"

#include <algorithm>
#include <tuple>

#include "recovery/following.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {

Result<ReplicationChannel> channel_of(const Operation& operation, const Server& replica) {
  const auto& channels = replica.state.channels;
  const auto& wanted = operation.request.channel;
  const auto* channel =
      !wanted && channels.size() == 1 ? &channels.front() : replica.state.channel(wanted.value_or(""));
  if (channel != nullptr) {
    return *channel;
  }
  if (channels.empty()) {
    return refusal("{} is not a replica", replica.key());
  }
  std::vector<std::string> names;
  std::ranges::transform(channels, std::back_inserter(names), &ReplicationChannel::name);
  return refusal("{} has the replication channels {}; name one with --channel", replica.key(), join(names, ", "));
}

const ReplicationChannel* channel_from(Operation& operation, const Server& replica, const Server& source) {
  const auto& channels = replica.state.channels;
  const auto found = std::ranges::find_if(channels, [&](const ReplicationChannel& channel) {
    // Until a receiver has connected, the id that it shows may be that of its former source.
    return operation.options.resolve(channel.source) == source.key() ||
           (channel.io_thread == ThreadState::running && source.is_read() &&
            channel.source_server_id == source.state.server_id &&
            !operation.topology->find(operation.options.resolve(channel.source)));
  });
  return found == channels.end() ? nullptr : &*found;
}

bool can_use_gtid(const Server& server) {
  return server.state.version.is_mariadb() || server.instance == nullptr || server.instance->supports_mysql_gtid();
}

boost::asio::awaitable<void> read_purged(Server& server) {
  if (server.state.version.is_mariadb()) {
    const auto purged = co_await server.ask(&mysql::ServerControl::read_purged);
    server.state.purged = purged ? *purged : TransactionSet();
  }
}

recovery::Contender described(const Operation& operation, const Server& server) {
  recovery::Contender contender;
  contender.state = server.state;
  contender.instance = server.instance;
  if (server.instance != nullptr) {
    operation.options.describe(contender);
  }
  return contender;
}

std::string why_cannot_replicate(const Operation& operation, const Server& replica, const Server& source,
                                 SourceRole role) {
  const auto& own = replica.state;
  const auto& other = source.state;
  const bool is_replica = role == SourceRole::as_it_is && !other.channels.empty();
  if (&replica == &source) {
    return "a server cannot replicate from itself";
  }
  if (own.server_id == other.server_id || (!own.server_uuid.empty() && own.server_uuid == other.server_uuid)) {
    return "both have the same server_id or server_uuid";
  }
  if (!other.log_bin || (is_replica && !other.log_replica_updates)) {
    return format("{} is off on {}", other.log_bin ? recovery::name_of_log_updates(other.version) : "log_bin",
                  source.key());
  }
  if (replica.instance != nullptr && replica.instance->group.member_role == "SECONDARY") {
    return "it is a secondary of a replication group";
  }
  if (operation.request.force) {
    return {};
  }
  const auto filters = [](const ServerState& state) {
    return state.channels.empty() ? "" : state.channels.front().filters;
  };
  const auto delay = [](const ServerState& state) {
    return state.channels.empty() ? std::chrono::seconds(0) : state.channels.front().sql_delay;
  };
  const auto log_filters = [](const Server& server) {
    return server.instance == nullptr ? "" : server.instance->binlog_filters;
  };
  std::string risk;
  if (operation.options.older_replicas == recovery::OlderReplicas::refused &&
      !recovery::can_read_version(own.version, other.version)) {
    risk = format("it is {}, and {} is {} (see LowerReplicaVersionAllowed)", recovery::name_of(own.version),
                  source.key(), recovery::name_of(other.version));
  } else if (!recovery::can_log_format(described(operation, replica), described(operation, source))) {
    risk = format("its binlog_format is {}, and that of {} is {}", replica.instance->binlog_format, source.key(),
                  source.instance->binlog_format);
  } else if (is_replica && !filters(other).empty() && filters(other) != filters(own)) {
    risk = format("it would miss writes, because {} has {}", source.key(), filters(other));
  } else if (is_replica && !log_filters(source).empty() && log_filters(source) != log_filters(replica)) {
    risk = format("it would miss writes, because {} has {}", source.key(), log_filters(source));
  } else if (is_replica &&
             delay(other) > std::max<std::chrono::milliseconds>(delay(own), operation.options.catch_up_timeout)) {
    risk = format("{} is delayed by {} s", source.key(), delay(other).count());
  }
  return risk.empty() ? risk : risk + "; --force overrides this";
}

std::string why_cannot_continue(const Server& replica, const Server& source) {
  const auto& purged = source.state.purged;
  const auto& has = replica.state.received;
  return has.contains(purged)
             ? ""
             : format("{} has purged {} that it needs", source.key(), recovery::describe_missing(purged, has));
}

std::string why_not_candidate(Operation& operation, const Server& replica, const Server& master, SourceRole role) {
  if (!replica.is_read()) {
    return "it does not answer";
  }
  const auto* channel = channel_from(operation, replica, master);
  if (channel == nullptr) {
    return "it is not a direct replica of " + master.key().to_string();
  }
  if (!is_started(channel->sql_thread) || (master.is_read() && channel->io_thread != ThreadState::running)) {
    const auto& error = channel->last_sql_errno != 0 ? channel->last_sql_error : channel->last_io_error;
    return "its replication is not running" + (error.empty() ? "" : ": " + error);
  }
  if (channel->sql_delay.count() > 0) {
    return format("it is delayed by {} s", channel->sql_delay.count());
  }
  const auto contender = described(operation, replica);
  const bool must_log = role == SourceRole::as_it_is || !operation.replicas_of(replica.key()).empty();
  const auto* above = master.state.channel(channel->name);
  const bool shares_filters = (above != nullptr && above->filters == channel->filters) ||
                              (master.instance != nullptr && master.instance->replication_filters == channel->filters);
  std::string veto = contender.veto;
  if (!replica.state.log_bin || (must_log && !replica.state.log_replica_updates)) {
    return (replica.state.log_bin ? recovery::name_of_log_updates(replica.state.version) : "log_bin") + " is off";
  }
  if (contender.rule == PromotionRule::must_not) {
    veto = "its promotion rule is must_not";
  } else if (channel->has_filters && !shares_filters) {
    veto = "it lacks writes because of " + channel->filters;
  }
  return veto.empty() || operation.request.force ? "" : veto + "; --force overrides this";
}

Result<Server*> choose_candidate(Operation& operation, const std::vector<Server*>& replicas, const Server& master,
                                 SourceRole role) {
  std::vector<Server*> eligible;
  std::vector<std::string> reasons;
  for (auto* replica : replicas) {
    if (const auto reason = why_not_candidate(operation, *replica, master, role); reason.empty()) {
      eligible.push_back(replica);
    } else {
      reasons.push_back(format("{}: {}", replica->key(), reason));
    }
  }
  if (eligible.empty()) {
    return refusal("no replica of {} can take its place: {}", master.key(),
                   replicas.empty() ? "it has none" : join(reasons, "; "));
  }
  const auto rank = [&](const Server* server) {
    const auto contender = described(operation, *server);
    const auto& received = channel_from(operation, *server, master)->read_coordinates;
    const auto ahead = std::ranges::count_if(eligible, [&](const Server* other) {
      return !master.is_read() && channel_from(operation, *other, master)->read_coordinates > received;
    });
    const auto lost = std::ranges::count_if(replicas, [&](const Server* other) {
      return other != server && other->is_read() && !why_cannot_replicate(operation, *other, *server, role).empty();
    });
    const bool is_elsewhere = server->instance != nullptr && master.instance != nullptr &&
                              server->instance->attributes.data_center != master.instance->attributes.data_center;
    const bool is_preferred = contender.rule == PromotionRule::must || contender.rule == PromotionRule::prefer;
    return std::tuple(ahead, !contender.second_choice.empty(), lost, !is_preferred,
                      contender.rule == PromotionRule::prefer_not, !server->state.log_replica_updates, is_elsewhere,
                      contender.lag.value_or(std::chrono::seconds(0)), server->key());
  };
  return *std::ranges::min_element(eligible, std::less(), rank);
}

}  // namespace topology::operations
