// What a recovery must know of one server at one moment: read in one round trip, just before a decision.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "topology/instance_key.hpp"
#include "topology/replication_channel.hpp"
#include "topology/semi_sync.hpp"
#include "topology/server_version.hpp"
#include "topology/transaction_set.hpp"

namespace topology {

// A plain value. Less than an Instance, and never older than the question.
struct ServerState {
  InstanceKey key;
  ServerVersion version;
  std::string server_uuid;  // MySQL only
  std::uint32_t server_id = 0;
  std::chrono::seconds uptime{0};
  bool read_only = false;
  bool super_read_only = false;
  bool log_bin = false;
  bool log_replica_updates = false;
  std::vector<ReplicationChannel> channels;  // in the server's order; empty: not a replica
  // Applied here. MySQL: @@gtid_executed. MariaDB: @@gtid_slave_pos, to which @@gtid_binlog_pos adds the domains that
  // it lacks; without a source, or with Using_Gtid = Current_Pos, all that it wrote.
  TransactionSet executed;
  // Executed, and what was received and waits in relay logs; on MariaDB also when both threads are stopped, though
  // those relay logs are deleted when one of them starts.
  TransactionSet received;
  TransactionSet purged;  // MySQL: @@gtid_purged
  // MariaDB: @@gtid_binlog_state, which names the last transaction of each server in each domain.
  MariadbGtidPosition binlog_state;
  SemiSync semi_sync;
  // As a source it goes on waiting when it has fewer semi-sync replicas than it waits for (rpl_semi_sync_*_wait_no_*).
  // When off, it acknowledges at once what nobody has received.
  bool semi_sync_waits_without_replicas = false;
  // MySQL: the sessions that have begun a transaction with a GTID and not ended it (@@gtid_owned).
  std::vector<std::uint64_t> gtid_owners{};
  bool event_scheduler = false;
  // MySQL: its own transactions that are logged, and may have reached replicas, but are not in `executed` yet.
  TransactionSet committing{};
  // MySQL has a plugin for each semi-sync role, and SemiSync::available means either of them.
  bool lacks_semi_sync_source = false;
  bool lacks_semi_sync_replica = false;
  bool offline_mode = false;           // MySQL: only administrators can connect
  bool transaction_read_only = false;  // the default of new sessions, which then cannot write
  std::chrono::sys_seconds started{};  // see Instance::started
  // Selected by ConnectOptions::is_outside. They are not among `channels`, and their relay logs are not in `received`.
  std::vector<ReplicationChannel> outside_channels{};

  // Null when there is none of that name.
  [[nodiscard]] const ReplicationChannel* channel(std::string_view name) const noexcept {
    const auto found = std::ranges::find(channels, name, &ReplicationChannel::name);
    return found == channels.end() ? nullptr : &*found;
  }
  friend bool operator==(const ServerState&, const ServerState&) = default;
};

}  // namespace topology
