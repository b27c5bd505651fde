// Source: MySQL Reference Manual, "Clone Plugin Limitations". Which privileges show a table was tried on 8.4.2.
#include "control/copy_questions.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "control/privileges.hpp"
#include "core/format.hpp"

namespace topology::mysql {

std::string copy_evidence_query() {
  return "SELECT GLOBAL_VALUE_ORIGIN = 'SQL' AS is_set, EXISTS (SELECT 1 FROM information_schema.TABLES "
         "WHERE TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')) AS has_tables "
         "FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = 'GTID_SLAVE_POS'";
}

// The other engines of the first list store no rows on the server, and the log tables are not replicated.
std::string unclonable_tables_query() {
  return "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME, ' (', ENGINE, ')') FROM information_schema.TABLES "
         "WHERE ENGINE NOT IN ('InnoDB', 'PERFORMANCE_SCHEMA', 'BLACKHOLE', 'FEDERATED') "
         "AND NOT (TABLE_SCHEMA = 'mysql' AND TABLE_NAME IN ('general_log', 'slow_log')) ORDER BY 1";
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
  // With partial_revokes, a global privilege may be withheld for some schemas.
  const auto is_global = [&](std::string_view privilege) {
    for (std::size_t i = 0; i < grants.size(); ++i) {
      const auto row = grants.row(i).text(std::size_t{0});
      if (row.starts_with("REVOKE ") && row.substr(0, row.find(" ON ")).find(privilege) != std::string_view::npos) {
        return false;
      }
    }
    return has_privilege(grants, privilege);
  };
  constexpr std::array<std::string_view, 4> sufficient{table_list_privilege, "SELECT", "REFERENCES", "ALL PRIVILEGES"};
  return std::ranges::any_of(sufficient, is_global);
}

}  // namespace topology::mysql
