// File times show a copy. A snapshot keeps them, so the contents are compared too.
#include "recovery/data_mark.hpp"

#include "core/message_text.hpp"
#include "core/outside_channels.hpp"
#include "core/server_start.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {
namespace {

bool has_copied_files(const DataMark& last, const DataMark& now) {
  const bool is_upgraded =
      now.table_created > last.table_created && now.table_created >= last.process.time_since_epoch().count();
  return last.file_written != 0 && now.file_written != 0 && now.file_written != last.file_written && !is_upgraded;
}

// One rule for each kind of backup: of a replica, of the master itself, and of the successor of an idle master.
std::string compare_contents(const ServerState& server, const DataMark& last, const DataMark& now) {
  constexpr std::uint64_t most_idle_bytes = 65'536;     // of redo log, for purge, statistics and the restart
  if (last.flushed_lsn == 0 || now.flushed_lsn == 0) {  // the server has not shown it
    return "";
  }
  // An interrupted takeover or rejoin sets gtid_slave_pos to the end of the binary log.
  const bool is_at_log_end = now.slave_position.contains(TransactionSet(server.binlog_state));
  if (!last.has_source && now.slave_position != last.slave_position) {
    return is_at_log_end ? "" : format("gtid_slave_pos is '{}' and was '{}'", now.slave_position, last.slave_position);
  }
  const bool was_idle = is_at_log_end && !last.has_source;
  const bool has_other_lsn =
      now.flushed_lsn < last.flushed_lsn || (was_idle && now.flushed_lsn > last.flushed_lsn + most_idle_bytes);
  return has_other_lsn ? format("the InnoDB log sequence number is {} and was {}", now.flushed_lsn, last.flushed_lsn)
                       : "";
}

}  // namespace

std::string describe_replaced_data(const ServerState& server, const DataMark& last, const DataMark& now) {
  const bool was_attached = has_channels(server) && !last.has_source;
  // Once it replicates, only its own transactions show that the binary logs are the old ones.
  if (is_same_start(last.process, now.process) || server.binlog_state.empty() ||
      (was_attached && originating_on(server, TransactionSet(server.binlog_state)).empty())) {
    return "";
  }
  return has_copied_files(last, now) ? "its data files have been replaced by copies"
         : was_attached              ? ""
                                     : compare_contents(server, last, now);
}

bool is_still_valid(const DataMark& stored, const DataMark& now) {
  return is_same_start(stored.process, now.process) && stored.has_source == now.has_source &&
         (now.has_source || stored.slave_position == now.slave_position) && stored.table_created == now.table_created &&
         stored.file_written == now.file_written;
}

}  // namespace topology::recovery
