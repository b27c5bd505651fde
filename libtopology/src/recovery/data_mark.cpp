// One rule for each kind of backup: of the master itself, of a replica, and of the successor of an idle master.
#include "recovery/data_mark.hpp"

#include "core/format.hpp"
#include "core/server_start.hpp"

namespace topology::recovery {

std::string describe_replaced_data(const ServerState& server, const DataMark& last, const DataMark& now) {
  constexpr std::uint64_t most_idle_bytes = 65'536;  // of redo log, for purge, statistics and the restart
  // The number is 0 if the server has not shown it.
  if (last.flushed_lsn == 0 || now.flushed_lsn == 0 || is_same_start(last.process, now.process) ||
      server.binlog_state.empty() || !server.channels.empty()) {
    return "";
  }
  // An interrupted takeover or rejoin sets gtid_slave_pos to the end of the binary log.
  const bool is_at_log_end = now.slave_position.contains(TransactionSet(server.binlog_state));
  if (now.slave_position != last.slave_position) {
    return is_at_log_end ? "" : format("gtid_slave_pos is '{}' and was '{}'", now.slave_position, last.slave_position);
  }
  const bool has_other_lsn =
      now.flushed_lsn < last.flushed_lsn || (is_at_log_end && now.flushed_lsn > last.flushed_lsn + most_idle_bytes);
  return has_other_lsn ? format("the InnoDB log sequence number is {} and was {}", now.flushed_lsn, last.flushed_lsn)
                       : "";
}

}  // namespace topology::recovery
