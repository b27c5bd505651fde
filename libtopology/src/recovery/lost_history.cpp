// The part of the assessment that finds the commits that a server lacks before it takes writes.
#include <algorithm>

#include "core/message_text.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {
namespace {

// What the master wrote and no longer has, as after a power failure without sync_binlog.
TransactionSet lost_commits(const ServerState& master, const TransactionSet& elsewhere) {
  return originating_on(master, elsewhere.subtracted(logged_by(master)));
}

// Without the MariaDB domains that are left in gtid_slave_pos and are in the binary log of neither server.
TransactionSet without_stale_domains(const ServerState& replica, const ServerState& master) {
  MariadbGtidPosition stale;
  for (const auto& gtid : gtids_of(mariadb_position(replica.received))) {
    if (!replica.binlog_state.empty() && !master.binlog_state.domain(gtid.domain) &&
        has_only_position_in(replica, gtid.domain)) {
      stale.add(gtid);
    }
  }
  return replica.received.subtracted(TransactionSet(std::move(stale)));
}

using States = std::span<const ServerState* const>;

bool leads_to(const ReplicationChannel& channel, const ServerState& master, const ServerState& replica) {
  return replica.channels.size() == 1 || channel.source == master.key || channel.source_server_id == master.server_id;
}

bool has_uuid(const TransactionSet& set, const std::string& uuid) {
  return mysql_set(set).without_uuids(std::span(&uuid, 1)) != mysql_set(set);
}

// Retrieved_Gtid_Set is empty after a restart with relay_log_recovery and after a change of the source. Then the UUIDs
// tell: what no replica wrote is history if the master has or had something of that server. If it is not known what
// the master had, the same holds for what every replica has.
TransactionSet lost_mysql_history(const ServerState& master, const ServerState& replica, const States& replicas,
                                  const SeenHistory& seen) {
  const bool is_known = seen.was_seen_writable && replica.executed.subtracted(seen.last_seen) != replica.executed;
  MysqlGtidSet history;
  if (replica.channels.size() == 1) {
    std::vector<std::string> errant;
    for (const auto& source : mysql_set(replica.executed).sources()) {
      const auto& uuid = source.first.uuid;
      const auto has_some = [&](const ServerState* server) { return has_uuid(server->executed, uuid); };
      if (std::ranges::count(replicas, uuid, &ServerState::server_uuid) > 0 ||
          !(has_some(&master) || has_uuid(seen.last_seen, uuid) ||
            (!is_known && std::ranges::all_of(replicas, has_some)))) {
        errant.push_back(uuid);
      }
    }
    history = mysql_set(replica.executed).without_uuids(errant);
  }
  for (const auto& channel : replica.channels) {
    if (const auto retrieved = MysqlGtidSet::parse(channel.retrieved_gtid_set);
        retrieved && leads_to(channel, master, replica)) {
      history = history.united(*retrieved);
    }
  }
  return TransactionSet(history.subtracted(mysql_set(master.executed)));
}

TransactionSet lost_mariadb_history(const ServerState& master, const ServerState& replica) {
  const auto has = logged_by(master);
  const auto logged = gtids_of(mariadb_position(has));
  const auto missing = replica.received.subtracted(has);
  MariadbGtidPosition lost;
  for (const auto& gtid : gtids_of(mariadb_position(missing))) {
    const auto is_other_source = [&](const ReplicationChannel& channel) {
      return channel.source_server_id == gtid.server_id && !leads_to(channel, master, replica);
    };
    if (gtid.server_id != replica.server_id && std::ranges::none_of(replica.channels, is_other_source) &&
        (logged.empty() || std::ranges::count(logged, gtid.domain, &MariadbGtid::domain) > 0)) {
      lost.add(gtid);
    }
  }
  return TransactionSet(std::move(lost));
}

// What a replica has received from the master's address and the master lacks, as when it was restored from a backup or
// provisioned again. What the replica wrote itself, or has from another source, does not count.
TransactionSet lost_history(const ServerState& master, const ServerState& replica, const States& replicas,
                            const SeenHistory& seen) {
  return master.version.is_mariadb() ? lost_mariadb_history(master, replica)
                                     : lost_mysql_history(master, replica, replicas, seen);
}

}  // namespace

std::string describe_lost_history(const ServerState& master, States replicas, const SeenHistory& seen) {
  const auto reused = [](const std::string& holder, const TransactionSet& lost) {
    return format("has lost transactions that {} ({}) and would use their GTIDs again", holder, brief(lost));
  };
  if (const auto lost = lost_commits(master, seen.last_seen); !lost.empty()) {
    return reused("it had before", lost);
  }
  for (const auto* replica : replicas) {
    if (const auto lost = lost_commits(master, without_stale_domains(*replica, master)); !lost.empty()) {
      return reused(replica->key.to_string() + " has", lost);
    }
  }
  std::vector<const ServerState*> attached;
  std::ranges::copy_if(replicas, std::back_inserter(attached),
                       [](const auto* each) { return !each->channels.empty(); });
  for (const auto* replica : attached) {
    if (const auto lost = lost_history(master, *replica, attached, seen); !lost.empty()) {
      return format(
          "lacks transactions that {} has received from its address ({}), as if it had been restored or provisioned "
          "again",
          replica->key, brief(lost));
    }
  }
  return "";
}

std::string describe_abandoned_commits(const ServerState& server, const Successor& successor,
                                       const Topology& topology) {
  const auto compare = [&](const ServerState& holder) {
    const auto extra = find_extra_transactions(holder, server);
    return extra.empty() ? ""
                         : format("{} lacks transactions of the newer master {} ({}); {}", server.key, successor.key,
                                  join(extra.ranges, ", "),
                                  successor.state != nullptr ? "make that server writable instead"
                                                             : "start or recover that server instead");
  };
  if (successor.state != nullptr) {
    return successor.state->read_only ? compare(*successor.state) : "";
  }
  const auto index = topology.find(successor.key);
  auto holders = index ? topology.children(*index) : std::vector<NodeIndex>();
  if (index) {
    holders.insert(holders.begin(), *index);
  }
  for (const auto holder : holders) {
    const auto* const seen = topology.node(holder).instance();
    if (auto text = seen == nullptr ? "" : compare(observed_state(*seen)); !text.empty()) {
      return text;
    }
  }
  return format("{} cannot be compared with the newer master {}; start or recover that server instead", server.key,
                successor.key);
}

}  // namespace topology::recovery
