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

  friend bool operator==(const DataMark&, const DataMark&) = default;
};

// `last` is from the server's time as a master. Returns why it has other data now, or "". Pure.
[[nodiscard]] std::string describe_replaced_data(const ServerState& server, const DataMark& last, const DataMark& now);

}  // namespace topology::recovery
