// The SQL of a rewind.
#pragma once

#include "binlog/rows.hpp"
#include "control/control_statements.hpp"
#include "topology/server_state.hpp"

namespace topology::mysql {

[[nodiscard]] ControlStatements replay_statements(const ServerVersion& version, const ReplayEvents& replay);
// An upper bound for what a BINLOG statement with so many bytes of events adds to a packet.
[[nodiscard]] constexpr std::size_t replay_size(std::size_t event_bytes) noexcept {
  return event_bytes / 3 * 4 + 32;
}
[[nodiscard]] ControlStatements reset_statements(const ServerVersion& version, const ResetGtids& reset);

[[nodiscard]] std::string grants_query();
// These take the rows of that query.
[[nodiscard]] bool may_stream_logs(const ResultSet& grants);
[[nodiscard]] std::vector<std::string> missing_rewind_privileges(const ResultSet& grants, const ServerState& server);
// For a ResetGtids that keeps these GTIDs; "" if none is missing.
[[nodiscard]] std::string missing_reset_privilege(const ResultSet& grants, const TransactionSet& executed);

// One row: account, has_full_images, is_durable, max_packet, and slave_position, which is "" on MySQL.
[[nodiscard]] std::string rewind_settings_query(const ServerVersion& version);
[[nodiscard]] std::string prepared_transactions_query();
// The ID of each session that sends a binary log.
[[nodiscard]] std::string dump_threads_query();

// One row: is_plain says that it is a visible InnoDB base table, and column_count how many columns it shows.
[[nodiscard]] std::string table_kind_query(const binlog::TableName& name);
// The `place`, from 0, of each virtual column that is in no index, with the table's column_count.
[[nodiscard]] std::string virtual_columns_query(const binlog::TableName& name);
// The foreign keys of all schemas that change child rows: name, parent_schema, parent_table, child_schema, child_table,
// acts_on_delete and acts_on_update.
[[nodiscard]] std::string foreign_key_actions_query();
// For a row of that query, the `place` of each referenced column in the parent, from 0; NULL if it is not found.
[[nodiscard]] std::string referenced_columns_query(const Row& foreign_key);

// What an operator must run for these statements to work on the server as it is, and to cause no errant transaction.
[[nodiscard]] std::string operators_statements(const ServerState& server, const std::string& statements);

}  // namespace topology::mysql
