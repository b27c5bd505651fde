// The questions that tell what a copy of a server contains.
#pragma once

#include <string>
#include <string_view>

#include "topology/mysql/result_set.hpp"

namespace topology::mysql {

// MariaDB: one row. `is_set` says that a statement has set gtid_slave_pos since the server started (tried on 10.5,
// 10.11 and 11.8). `has_tables` is about those that the account may see: check sees_all_tables().
[[nodiscard]] std::string copy_evidence_query();

// One row with the `count` of the users' schemas, tables and views, and their `first_schema`. Check sees_all_tables().
[[nodiscard]] std::string user_data_query();

// With semi-sync, the status variables that count the waiting and the acknowledged commits.
[[nodiscard]] std::string waiting_commits_query();

// MySQL: one row with the settings that CLONE depends on.
[[nodiscard]] std::string clone_settings_query();
// Why CLONE would fail between the servers that gave these rows; "" if it would not.
[[nodiscard]] std::string describe_clone_mismatch(const Row& server, const Row& donor);

// MySQL: the names that several undo files have. CLONE puts them all into one directory.
[[nodiscard]] std::string duplicate_undo_files_query();

// MySQL: the tables whose rows CLONE would leave out, as "schema.table (engine)".
[[nodiscard]] std::string unclonable_tables_query();
// For people, with the remedy; "" without rows.
[[nodiscard]] std::string describe_unclonable(const ResultSet& tables);

// The least privilege with which information_schema lists every table. It gives no access to rows.
inline constexpr std::string_view table_list_privilege = "SHOW VIEW";

// From the rows of SHOW GRANTS.
[[nodiscard]] bool sees_all_tables(const ResultSet& grants);

}  // namespace topology::mysql
