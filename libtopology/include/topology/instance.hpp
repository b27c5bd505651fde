// What one probe measures of one server.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "topology/binlog_coordinates.hpp"
#include "topology/instance_key.hpp"
#include "topology/promotion_rule.hpp"
#include "topology/replication_channel.hpp"
#include "topology/semi_sync.hpp"
#include "topology/server_version.hpp"

namespace topology {

// MySQL Group Replication in single-primary mode, as this member sees it.
struct GroupReplication {
  std::string name;
  bool single_primary = false;
  std::string member_state;  // ONLINE, RECOVERING …
  std::string member_role;   // PRIMARY, SECONDARY
  std::vector<InstanceKey> members;
  InstanceKey primary;

  friend bool operator==(const GroupReplication&, const GroupReplication&) = default;
};

// What operators' queries and patterns say of an instance (legacy Detect*Query, *Pattern).
struct InstanceAttributes {
  std::string instance_alias;
  std::string cluster_alias;   // DetectClusterAliasQuery; counts on a cluster's master
  std::string cluster_domain;  // DetectClusterDomainQuery; counts on a cluster's master
  std::string data_center;
  std::string region;
  std::string physical_environment;
  std::optional<PromotionRule> promotion_rule;
  bool has_pseudo_gtid = false;

  friend bool operator==(const InstanceAttributes&, const InstanceAttributes&) = default;
};

// An immutable measurement of one server, complete or with the fields of failed optional queries left at their
// defaults. A plain value; shared between snapshots through std::shared_ptr<const Instance>.
struct Instance {
  InstanceKey key;

  // Identity
  ServerVersion version;
  std::string server_uuid;  // @@server_uuid; on MariaDB a stand-in that is unique to the server (see the probe)
  std::uint32_t server_id = 0;
  std::string hostname;     // @@hostname
  std::string report_host;  // @@report_host
  std::uint16_t report_port = 0;
  std::chrono::seconds uptime{0};

  // Role and binary log
  bool read_only = false;
  bool super_read_only = false;
  bool log_bin = false;
  bool log_replica_updates = false;
  std::string binlog_format;     // STATEMENT, MIXED, ROW
  std::string binlog_row_image;  // FULL, MINIMAL, NOBLOB
  BinlogCoordinates self_coordinates;

  // GTID
  std::string gtid_mode;          // MySQL: OFF, OFF_PERMISSIVE, ON_PERMISSIVE, ON; "" elsewhere
  std::string executed_gtid_set;  // MySQL: @@gtid_executed; MariaDB: @@gtid_current_pos
  std::string purged_gtid_set;    // MySQL: @@gtid_purged
  std::string gtid_binlog_state;  // MariaDB: @@gtid_binlog_state

  // Replication
  std::vector<ReplicationChannel> channels;  // in the server's order; empty: not a replica
  std::vector<InstanceKey> replicas;         // sorted, without duplicates: who receives from this server
  std::optional<std::chrono::seconds> lag;   // ReplicationLagQuery, else the primary channel's behind_source
  bool replication_credentials_available = false;
  bool has_replication_credentials = false;

  SemiSync semi_sync;
  GroupReplication group;
  InstanceAttributes attributes;

  std::string data_directory{};  // @@datadir
  // The replicate_* filters, in the form of ReplicationChannel::filters, even without a channel. Nothing when
  // they cannot be read: MySQL needs 8.0 and SELECT on performance_schema.replication_applier_global_filters.
  std::optional<std::string> replication_filters{};
  std::string binlog_filters{};  // "binlog_do_db=a,b; binlog_ignore_db=c"; "" without any
  bool is_galera_node = false;
  // The key may have a short name that resolves only on this host. Discovery then fills in these two; else they are "".
  std::string full_hostname{};         // with its domain; for key-value stores and patterns
  std::string source_hostname{};       // for its replicas: the full name or, where they use addresses, its address
  bool offline_mode = false;           // MySQL: only administrators can connect
  bool transaction_read_only = false;  // the default of new sessions, which then cannot write
  std::uint32_t gtid_domain_id = 0;    // MariaDB: the domain of its clients' writes, unless a session sets another
  // When its process started, by the server's own clock and to within a second. Zero when unknown.
  std::chrono::sys_seconds started{};
  std::uint64_t bytes_received = 0;  // Bytes_received, from clients and sources
  // From outside its cluster; see Discovery::set_boundary(). They are not among `channels`.
  std::vector<ReplicationChannel> outside_channels{};
  // The host of each session that reads its binary log, sorted; see log_readers_of().
  std::vector<std::string> dump_hosts{};
  // What a crash may do to its data
  bool flushes_data = true;        // innodb_flush_log_at_trx_commit is 1, or 3 on MariaDB
  bool syncs_binlog = true;        // sync_binlog is 1
  bool has_recovery_role = false;  // MariaDB, init-rpl-role=SLAVE: a crash recovery rolls the last commits back
  // Which clients it admits
  std::uint32_t connections = 0;  // Threads_connected
  std::uint32_t max_connections = 0;
  bool requires_tls = false;            // require_secure_transport
  bool lacks_semi_sync_source = false;  // MySQL: it has only the replica plugin
  std::string gtid_slave_pos;           // MariaDB
  std::string skipped_errors{};         // replica_skip_errors; "" if it is OFF

  // The channel that decides the instance's place in the tree: the default one, else the first that has a valid or
  // detached source. Null when the instance replicates from nowhere.
  [[nodiscard]] const ReplicationChannel* primary_channel() const noexcept;
  // The primary channel's source; an empty key when there is none.
  [[nodiscard]] InstanceKey master_key() const;
  [[nodiscard]] bool is_replica() const noexcept { return primary_channel() != nullptr; }
  // MariaDB 12.3, binlog_storage_engine=innodb: such a log has no semi-sync and no offsets, and is not supported.
  [[nodiscard]] bool has_binlog_in_innodb() const noexcept { return self_coordinates.file.ends_with(".ibb"); }
  // MySQL GTIDs are switched on (@@gtid_mode = ON).
  [[nodiscard]] bool supports_mysql_gtid() const noexcept { return gtid_mode == "ON"; }

  friend bool operator==(const Instance&, const Instance&) = default;
};

}  // namespace topology
