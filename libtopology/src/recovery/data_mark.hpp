// Tells whether a restarted MariaDB master still has its own data files.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "topology/server_state.hpp"

namespace topology::recovery {

// A backup that is restored beside the server's binary logs shows the GTIDs of these logs. The values here are stored
// with the tables instead (seen with mariadb-backup 10.11).
struct DataMark {
  std::chrono::sys_seconds process{};  // the start of the one that was read
  std::uint64_t flushed_lsn = 0;       // Innodb_lsn_flushed, which no crash lowers
  TransactionSet slave_position{};     // gtid_slave_pos, which stands still on a master without a source
  bool has_source = false;
  // Unix times of mysql.help_category, which nothing writes to; 0 without a privilege on it. The first is stored in the
  // table, and mariadb-upgrade renews it. The second is the mtime of its data file, which mariadb-backup renews, and a
  // crash or chown does not. (The CREATE_TIME of an InnoDB table changes with chown.) Tried on 10.11.
  std::int64_t table_created = 0;
  std::int64_t file_written = 0;

  friend bool operator==(const DataMark&, const DataMark&) = default;
};

// `last` is from the server's time as a master. Returns why it has other data now, or "". Pure.
[[nodiscard]] std::string describe_replaced_data(const ServerState& server, const DataMark& last, const DataMark& now);

// Whether the stored mark, although older, still fits the server that `now` was read from. Pure.
[[nodiscard]] bool is_still_valid(const DataMark& stored, const DataMark& now);

}  // namespace topology::recovery
