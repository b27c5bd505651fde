// The definitions that need no comparison of histories; see lost_history.cpp and master_history.hpp for those.
#include "recovery/assessment.hpp"

#include <algorithm>

#include "recovery/following.hpp"
#include "recovery/master_history.hpp"

namespace topology::recovery {

ServerState observed_state(const Instance& instance) {
  ServerState state;
  state.key = instance.key;
  state.version = instance.version;
  state.server_uuid = instance.server_uuid;
  state.server_id = instance.server_id;
  state.started = instance.started;
  state.read_only = instance.read_only;
  state.log_bin = instance.log_bin;
  state.log_replica_updates = instance.log_replica_updates;
  state.channels = instance.channels;
  state.outside_channels = instance.outside_channels;
  state.semi_sync = instance.semi_sync;
  state.lacks_semi_sync_source = instance.lacks_semi_sync_source;
  state.offline_mode = instance.offline_mode;
  state.transaction_read_only = instance.transaction_read_only;
  const auto parse = [&](const std::string& text) {
    auto set = TransactionSet::parse(instance.version.flavour, text);
    return set ? std::move(*set) : TransactionSet();
  };
  state.executed = parse(instance.executed_gtid_set);
  state.purged = parse(instance.purged_gtid_set);
  state.received = state.executed;
  for (const auto& channel : instance.channels) {
    state.received = state.received.united(parse(channel.retrieved_gtid_set));
  }
  auto binlog_state = MariadbGtidPosition::parse(instance.gtid_binlog_state);
  if (binlog_state) {
    state.binlog_state = std::move(*binlog_state);
  }
  return state;
}

TransactionSet logged_by(const ServerState& master) {
  return master.binlog_state.empty() ? master.executed : TransactionSet(master.binlog_state);
}

bool acts_as_master(const ServerState& server) {
  return !server.read_only && std::ranges::none_of(server.channels, is_started, &ReplicationChannel::io_thread);
}

std::vector<InstanceKey> promoted_elsewhere(const Topology& topology, const InstanceKey& master) {
  std::vector<InstanceKey> found;
  const auto index = topology.find(master);
  for (const auto& cluster : index ? topology.clusters() : std::span<const Cluster>()) {
    const auto& root = topology.node(cluster.root);
    const auto& left = root.observation->left_master;
    if (left.is_valid() && root.cluster != topology.node(*index).cluster && topology.find(left) == index &&
        root.instance() != nullptr && !root.instance()->read_only) {
      found.push_back(root.key());
    }
  }
  return found;
}

std::vector<InstanceKey> namesakes_of(const Topology& topology, const ServerState& master) {
  const auto index = topology.find(master.key);
  if (!index) {
    return {};
  }
  const auto& own = topology.cluster_of(topology.node(*index));
  const auto& uuid = master.server_uuid;
  std::vector<InstanceKey> found;
  if (own.claimed_alias.empty() && uuid.empty()) {
    return found;
  }
  for (const auto& cluster : topology.clusters()) {
    const auto writer = topology.writable_master(cluster);
    if (!writer || &cluster == &own) {
      continue;
    }
    const auto& node = topology.node(*writer);
    if ((!own.claimed_alias.empty() && own.claimed_alias == cluster.alias) ||
        (!uuid.empty() && node.instance()->executed_gtid_set.contains(uuid))) {
      found.push_back(node.key());
    }
  }
  return found;
}

TransactionSet errant_in(const Contender& replica, const LostMaster& master, std::span<const Contender> replicas) {
  const auto readable = readable_among(replicas);
  return MasterHistory::make(master, readable)->errant(replica).transactions;
}

std::string why_cannot_pass_on(const Instance& replica, const Instance& master) {
  const auto* const channel = replica.primary_channel();
  if (channel == nullptr) {
    return "";
  }
  if (channel->sql_delay.count() > 0) {
    return "is delayed";
  }
  if (!replica.log_bin) {
    return "has no binary log";
  }
  const bool is_shared = channel->filters == master.replication_filters ||
                         (master.is_replica() && channel->filters == master.primary_channel()->filters);
  return channel->has_filters && !is_shared ? "has replication filters" : "";
}

bool is_acknowledging(const Node& replica) {
  const auto* const channel = replica.instance() == nullptr ? nullptr : replica.instance()->primary_channel();
  return replica.observation->check.last_check_valid && channel != nullptr &&
         channel->io_thread == ThreadState::running && replica.instance()->semi_sync.replica_status;
}

// A receiver that has just been moved may still show its former source's id, but has no coordinates yet.
bool receives_from(const ServerState& replica, const ServerState& source) {
  return std::ranges::any_of(replica.channels, [&](const ReplicationChannel& channel) {
    return channel.io_thread == ThreadState::running && channel.source_server_id == source.server_id &&
           !channel.read_coordinates.file.empty();
  });
}

bool may_have_acknowledged(const Contender& replica) {
  return (replica.instance != nullptr && replica.instance->semi_sync.replica_status) ||
         (replica.trouble.empty() && replica.state.semi_sync.replica_status);
}

}  // namespace topology::recovery
