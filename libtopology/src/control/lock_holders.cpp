// PROCESS shows transactions, and on MariaDB their row locks. Other locks need SELECT on performance_schema (tried on
// MariaDB 10.11 and MySQL 8.4).
#include "control/lock_holders.hpp"

#include "core/message_text.hpp"

namespace topology::mysql {
namespace {

struct SemiSyncReplicaQuery {
  std::string text;
  bool is_certain = false;
};

// A session that waits itself is only a link in the chain.
std::string unblocked_sessions(std::string_view condition, std::string_view order) {
  return format(
      "SELECT ID, USER, HOST, COMMAND, TIME FROM information_schema.processlist "
      "LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID "
      "WHERE IFNULL(STATE, '') NOT LIKE 'Waiting for %lock' AND IFNULL(trx_state, '') <> 'LOCK WAIT' "
      "AND ID <> CONNECTION_ID() AND {} ORDER BY {} LIMIT 3",
      condition, order);
}

// The most reliable one first.
std::vector<SemiSyncReplicaQuery> semi_sync_replica_queries(const ServerVersion& version, WaitingWriters::Lock lock) {
  if (lock == WaitingWriters::Lock::row) {
    const auto* const blocks =
        version.is_mariadb() || version.number.major < 8
            ? "trx_id IN (SELECT blocking_trx_id FROM information_schema.INNODB_LOCK_WAITS)"
            : "trx_id IN (SELECT BLOCKING_ENGINE_TRANSACTION_ID FROM performance_schema.data_lock_waits)";
    return {{unblocked_sessions(blocks, "trx_started"), true},
            {unblocked_sessions("trx_rows_locked > 0", "trx_started")}};
  }
  constexpr std::string_view holds_awaited_object =
      "ID IN (SELECT PROCESSLIST_ID FROM performance_schema.metadata_locks AS held "
      "JOIN performance_schema.metadata_locks AS wanted ON held.OBJECT_TYPE = wanted.OBJECT_TYPE "
      "AND held.OBJECT_SCHEMA <=> wanted.OBJECT_SCHEMA AND held.OBJECT_NAME <=> wanted.OBJECT_NAME "
      "JOIN performance_schema.threads ON THREAD_ID = held.OWNER_THREAD_ID "
      "WHERE held.LOCK_STATUS = 'GRANTED' AND wanted.LOCK_STATUS = 'PENDING' AND held.OBJECT_TYPE <> 'USER LEVEL "
      "LOCK')";
  // A holder's transaction, or else its last statement, began before the wait.
  constexpr std::string_view precedes_wait =
      "COMMAND IN ('Sleep', 'Query', 'Execute') AND USER <> 'system user' "
      "AND IFNULL(TIMESTAMPDIFF(SECOND, trx_started, CONVERT_TZ(NOW(), @@time_zone, 'SYSTEM')), TIME) + 1 >= "
      "(SELECT MAX(TIME) FROM information_schema.processlist WHERE STATE LIKE 'Waiting for %lock')";
  std::vector<SemiSyncReplicaQuery> queries{{unblocked_sessions(holds_awaited_object, "TIME DESC"), true}};
  if (lock == WaitingWriters::Lock::table) {
    queries.push_back({unblocked_sessions(format("trx_id IS NOT NULL AND {}", precedes_wait), "trx_started")});
  }
  queries.push_back({unblocked_sessions(precedes_wait, "TIME")});
  return queries;
}

}  // namespace

std::string describe_session(const Row& row) {
  return format("session {} of {}@{} ({}, {} s)", row.text("ID"), row.text("USER"), row.text("HOST"),
                row.text("COMMAND"), row.text("TIME"));
}

boost::asio::awaitable<LockHolders> read_lock_holders(ServerControl& server, WaitingWriters::Lock lock,
                                                      Deadline deadline) {
  const auto queries = semi_sync_replica_queries(server.version(), lock);
  LockHolders holders;
  for (const auto& query : queries) {
    const auto rows = co_await server.select(query.text, "the holders of locks", deadline);
    for (std::size_t i = 0; rows && i < rows->size(); ++i) {
      holders.sessions.push_back(describe_session(rows->row(i)));
    }
    if (!holders.sessions.empty()) {
      holders.are_certain = query.is_certain;
      break;
    }
  }
  co_return holders;
}

}  // namespace topology::mysql
