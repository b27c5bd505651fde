// One connection of a replica to a source, as the replica shows it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "topology/binlog_coordinates.hpp"
#include "topology/instance_key.hpp"

namespace topology {

// The numbers are the legacy values of ReplicationIOThreadState and ReplicationSQLThreadState.
enum class ThreadState { none = -1, stopped = 0, running = 1, other = 2 };

// Also while a receiver tries to connect.
[[nodiscard]] constexpr bool is_started(ThreadState thread) noexcept {
  return thread == ThreadState::running || thread == ThreadState::other;
}

// TLS settings of a replica's connection to its source; they must be repeated when the source is changed.
struct ReplicationTls {
  bool allowed = false;
  std::string ca_file;
  std::string ca_path;
  std::string certificate;
  std::string cipher;
  std::string crl_file;
  std::string crl_path;
  std::string key;
  std::optional<bool> verify_server_certificate;
  std::string tls_version;
  std::string ciphersuites;
  std::string source_public_key_path;
  std::optional<bool> get_source_public_key;

  friend bool operator==(const ReplicationTls&, const ReplicationTls&) = default;
};

// One replication connection: a row of SHOW REPLICA STATUS / SHOW ALL SLAVES STATUS. A multi-source replica has
// several.
struct ReplicationChannel {
  std::string name;  // MySQL channel or MariaDB connection name; "" is the default one
  InstanceKey source;
  std::string source_uuid;  // MySQL only
  std::uint32_t source_server_id = 0;
  std::string user;
  ThreadState io_thread = ThreadState::none;
  ThreadState sql_thread = ThreadState::none;
  BinlogCoordinates read_coordinates;   // in the source's binary log, received
  BinlogCoordinates exec_coordinates;   // in the source's binary log, applied
  BinlogCoordinates relay_coordinates;  // in the own relay log, applied
  std::uint32_t last_io_errno = 0;
  std::string last_io_error;
  std::uint32_t last_sql_errno = 0;
  std::string last_sql_error;
  std::optional<std::chrono::seconds> behind_source;  // Seconds_Behind_Source; nothing when unknown
  std::chrono::seconds sql_delay{0};
  bool auto_position = false;      // MySQL: SOURCE_AUTO_POSITION = 1
  std::string mariadb_using_gtid;  // "No", "Slave_Pos", "Current_Pos"; "" on MySQL
  std::string retrieved_gtid_set;  // MySQL: Retrieved_Gtid_Set; MariaDB: Gtid_IO_Pos
  bool has_filters = false;
  ReplicationTls tls;
  // "replicate_do_db=a,b; replicate_ignore_table=c.d", sorted, so that equal filters are equal texts; "" without any.
  std::string filters{};
  bool has_until_condition = false;                 // the applier runs, and was started with UNTIL
  std::vector<std::uint32_t> ignored_server_ids{};  // IGNORE_SERVER_IDS
  std::vector<std::uint32_t> do_domain_ids{};       // MariaDB: DO_DOMAIN_IDS
  std::vector<std::uint32_t> ignored_domain_ids{};  // MariaDB: IGNORE_DOMAIN_IDS
  bool has_stopped_at_until = false;                // the applier is stopped, and was last started with UNTIL

  [[nodiscard]] bool uses_mariadb_gtid() const noexcept {
    return !mariadb_using_gtid.empty() && mariadb_using_gtid != "No";
  }
  [[nodiscard]] bool uses_gtid() const noexcept { return auto_position || uses_mariadb_gtid(); }
  [[nodiscard]] bool is_replicating() const noexcept {
    return io_thread == ThreadState::running && sql_thread == ThreadState::running;
  }
  friend bool operator==(const ReplicationChannel&, const ReplicationChannel&) = default;
};

}  // namespace topology
