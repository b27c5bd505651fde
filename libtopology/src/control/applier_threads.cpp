// The thread states were seen on MariaDB 10.11 and MySQL 8.4.2. PROCESS is enough to read them.
#include "control/applier_threads.hpp"

#include "control/control_statements.hpp"
#include "core/message_text.hpp"
#include "mysql/dialect.hpp"
#include "net/try.hpp"

namespace topology::mysql {
namespace {

std::string applier_threads_query() {
  constexpr std::string_view begins_with = "INFO REGEXP '^[[:space:]]*(/[*][^*!]*[*]/)?[[:space:]]*";
  return format(
      "SELECT ID, INFO IS NOT NULL AS has_statement, {}(INSERT|UPDATE|DELETE|REPLACE|LOAD|COMMIT)' AS is_dml, "
      "{}ALTER[[:space:]]+TABLE' AS is_alter, TIME >= 1 AS is_long, COMMAND = 'Slave_worker' AS is_worker, "
      "STATE LIKE '%rows_log_event%' AS applies_rows, "
      "STATE LIKE 'Waiting for % lock' OR trx_state = 'LOCK WAIT' AS waits, trx_id IS NOT NULL AS has_transaction, "
      "trx_rows_locked + trx_rows_modified AS row_count FROM information_schema.processlist "
      "LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID "
      "WHERE USER = 'system user' HAVING has_statement OR has_transaction OR waits",
      begins_with, begins_with);
}

ApplierThread decode_applier_thread(const Row& row) {
  using enum ApplierThread::Statement;
  return {.id = row.number<std::uint64_t>("ID").value_or(0),
          .statement = row.flag("is_dml")          ? dml
                       : row.flag("is_alter")      ? alter_table
                       : row.flag("has_statement") ? other
                                                   : none,
          .is_long = row.flag("is_long"),
          .is_worker = row.flag("is_worker"),
          .applies_rows = row.flag("applies_rows"),
          .waits_for_lock = row.flag("waits"),
          .has_transaction = row.flag("has_transaction"),
          .rows = row.number<std::uint64_t>("row_count").value_or(0)};
}

}  // namespace

// A statement may change InnoDB and MyISAM tables together, but their row events are logged in separate groups. DDL
// that is running may take effect despite KILL.
bool can_roll_back(const ApplierThread& thread) {
  if (thread.is_worker && !thread.is_channel_transactional) {  // its end also aborts the other workers
    return false;
  }
  switch (thread.statement) {
    case ApplierThread::Statement::dml:
      if (thread.waits_for_lock && thread.is_channel_transactional) {
        return true;
      }
      [[fallthrough]];
    case ApplierThread::Statement::none:
      return thread.has_transaction && (thread.is_channel_transactional || thread.applies_rows);
    case ApplierThread::Statement::alter_table:
      return thread.waits_for_lock;
    case ApplierThread::Statement::other:
      break;
  }
  return false;
}

// MariaDB counts an event group when it begins to apply it (tried on 10.11), so the counter is read last.
boost::asio::awaitable<Result<std::vector<ApplierThread>>> read_applier_threads(ServerControl& server,
                                                                                Deadline deadline) {
  auto question = applier_threads_query();
  CO_TRY_ASSIGN(const auto rows, co_await server.select(question, "the applier's threads", deadline));
  bool is_transactional = false;
  if (server.version().is_mariadb() && !rows.empty()) {
    question = dialect_for(server.version()).channels;
    const auto channels = co_await server.select(question, question, deadline);
    is_transactional =
        channels && channels->size() == 1 && channels->row(0).text("Slave_Non_Transactional_Groups") == "0";
  }
  std::vector<ApplierThread> threads;
  for (std::size_t at = 0; at < rows.size(); ++at) {
    threads.emplace_back(decode_applier_thread(rows.row(at))).is_channel_transactional = is_transactional;
  }
  co_return threads;
}

boost::asio::awaitable<bool> is_stop_pending(ServerControl& server, Deadline deadline) {
  const std::string question =
      "SELECT ID FROM information_schema.processlist WHERE STATE = 'Killing slave' AND INFO LIKE 'STOP SLAVE%'";
  const auto rows = co_await server.select(question, question, deadline);
  co_return rows && !rows->empty();
}

// Seeing the lock would take SELECT on performance_schema. The server tests for it before it looks the channel up
// (tried on 8.4.2), so stopping a channel that does not exist tells the same and changes nothing.
boost::asio::awaitable<bool> is_locked_for_backup(ServerControl& server, Deadline deadline) {
  constexpr unsigned locked_for_backup = 3857;
  const auto& version = server.version();
  if (version.is_mariadb() || version.number.major < 8) {
    co_return false;
  }
  const auto probe = stop_statements(version, "orchestrator-backup-probe", ReplicationThreads::applier).front().text;
  const auto answer = co_await server.select(probe, probe, deadline);
  co_return !answer && answer.error().number == locked_for_backup;
}

}  // namespace topology::mysql
