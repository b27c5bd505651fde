// Source: MySQL Reference Manual, "Clone Plugin Limitations", "Cloning Remote Data" and "Cloning Encrypted Data". Which
// privileges show a table was tried on 8.4.2.
#include "control/copy_questions.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "control/privileges.hpp"
#include "core/message_text.hpp"

namespace topology::mysql {
namespace {

// As the clone plugin compares them (all_configs in its source). It does not compare the last two until the old data is
// gone.
constexpr auto equal_clone_settings = std::to_array<std::string_view>(
    {"version_compile_os", "version_compile_machine", "character_set_server", "character_set_filesystem",
     "collation_server", "innodb_page_size", "innodb_data_file_path", "lower_case_table_names"});

// Since 8.0.37, any two releases of one series; since 9.7, also the next LTS series (are_versions_clone_compatible in
// the server's source).
bool can_clone_between(VersionNumber server, VersionNumber donor) {
  const bool is_one_series = server.major == donor.major && server.minor == donor.minor;
  // From 28.4 on, the LTS series are those of April in even years.
  const bool is_lts =
      donor.major == 9 ? donor.minor == 7 : donor.major >= 28 && donor.major % 2 == 0 && donor.minor == 4;
  const bool is_next_lts = is_lts && server.major == (donor.major == 9 ? 28 : donor.major + 2) && server.minor == 4;
  return server == donor || (is_one_series && std::min(server, donor) >= VersionNumber{8, 0, 37}) || is_next_lts;
}

}  // namespace

std::string clone_settings_query() {
  std::string query =
      "SELECT @@version AS version, @@GLOBAL.max_allowed_packet < 2097152 AS has_small_packets, "
      "(SELECT MIN(PLUGIN_NAME) FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'KEYRING' AND PLUGIN_STATUS = "
      "'ACTIVE') AS keyring";
  for (const auto name : equal_clone_settings) {
    query += format(", @@GLOBAL.{} AS {}", name, name);
  }
  return query;
}

std::string describe_clone_mismatch(const Row& server, const Row& donor) {
  const auto version_of = [](const Row& row) { return parse_server_version(row.text("version"), "").number; };
  if (!can_clone_between(version_of(server), version_of(donor))) {
    return format("CLONE does not copy from MySQL {} to {}", donor.text("version"), server.text("version"));
  }
  for (const auto name : equal_clone_settings) {
    if (server.text(name) != donor.text(name)) {
      return format("CLONE needs the donor's {}, which is {} and not {}", name, donor.text(name), server.text(name));
    }
  }
  if (!donor.text("keyring").empty() && server.text("keyring").empty()) {
    return format("CLONE needs the donor's plugin {} on both servers", donor.text("keyring"));
  }
  return server.flag("has_small_packets") || donor.flag("has_small_packets")
             ? "CLONE needs a max_allowed_packet of at least 2 MB on both servers"
             : "";
}

std::string duplicate_undo_files_query() {
  return "SELECT SUBSTRING_INDEX(FILE_NAME, '/', -1) AS name FROM information_schema.FILES "
         "WHERE FILE_TYPE = 'UNDO LOG' GROUP BY name HAVING COUNT(*) > 1";
}

// The account may not see routines and events, so a schema counts even without tables. mariadb-install-db creates
// `test`, and MariaDB lists the directories of a mount point and of an interrupted copy as schemas.
std::string user_data_query() {
  return "SELECT COUNT(*) AS count, MIN(name) AS first_schema FROM (SELECT TABLE_SCHEMA AS name FROM "
         "information_schema.TABLES UNION ALL SELECT ROUTINE_SCHEMA FROM information_schema.ROUTINES "
         "UNION ALL SELECT EVENT_SCHEMA FROM information_schema.EVENTS "
         "UNION ALL SELECT SCHEMA_NAME FROM information_schema.SCHEMATA "
         "WHERE SCHEMA_NAME NOT IN ('test', '#mysql50#lost+found', '#mysql50#.rebuild')) AS objects "
         "WHERE CAST(name AS BINARY) NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')";
}

std::string copy_evidence_query() {
  return "SELECT GLOBAL_VALUE_ORIGIN = 'SQL' AS is_set, EXISTS (SELECT 1 FROM information_schema.TABLES "
         "WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')) AS has_tables "
         "FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = 'GTID_SLAVE_POS'";
}

// The other engines of the first list store no rows on the server, and the log tables are not replicated.
std::string unclonable_tables_query() {
  return "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE, ')') FROM information_schema.TABLES "
         "WHERE ENGINE NOT IN ('InnoDB', 'PERFORMANCE_SCHEMA', 'BLACKHOLE', 'FEDERATED', 'MEMORY') "
         "AND NOT (TABLE_SCHEMA = 'mysql' AND TABLE_NAME IN ('general_log', 'slow_log')) ORDER BY 1";
}

std::string waiting_commits_query() {
  return "SHOW GLOBAL STATUS WHERE Variable_name IN ('Rpl_semi_sync_master_wait_sessions', "
         "'Rpl_semi_sync_source_wait_sessions', 'Rpl_semi_sync_master_yes_tx', 'Rpl_semi_sync_source_yes_tx')";
}

std::string describe_unclonable(const ResultSet& tables) {
  constexpr std::size_t most_names = 10;
  if (tables.empty()) {
    return {};
  }
  std::vector<std::string_view> names;
  for (std::size_t i = 0; i < std::min(tables.size(), most_names); ++i) {
    names.push_back(tables.row(i).text(std::size_t{0}));
  }
  return format(
      "CLONE copies only InnoDB tables, and leaves out the rows of {}{}; convert each with ALTER TABLE ... "
      "ENGINE=InnoDB, or set RebuildProcesses",
      join(names, ", "), tables.size() > most_names ? format(" and {} more", tables.size() - most_names) : "");
}

bool sees_all_tables(const ResultSet& grants) {
  constexpr std::array<std::string_view, 4> sufficient{table_list_privilege, "SELECT", "REFERENCES", "ALL PRIVILEGES"};
  return std::ranges::any_of(sufficient,
                             [&](std::string_view each) { return has_unrestricted_privilege(grants, each); });
}

}  // namespace topology::mysql
