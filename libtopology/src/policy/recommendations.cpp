// Asks the rules of readiness, and the table of privileges.
#include "topology/detail/recommendations.hpp"

#include <algorithm>

#include "control/copy_questions.hpp"
#include "control/privileges.hpp"
#include "policy/readiness_rules.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {

std::vector<std::string> least_privileges(const ServerVersion& version) {
  auto names = mysql::missing_privileges(mysql::ResultSet(), version);
  if (const auto logs = mysql::privilege_for(mysql::Need::read_logs, version); std::ranges::count(names, logs) == 0) {
    names.push_back(logs);
  }
  return {names.begin(), names.end()};
}

std::vector<std::string> event_privileges(const ServerVersion& version) {
  const std::string both(mysql::privilege_for(mysql::Need::events, version));
  std::vector names{both.substr(0, both.find(", ")), both.substr(both.find(", ") + 2)};
  if (version.is_mariadb() &&
      version.number >= VersionNumber{10, 5, 0}) {  // an old master's events are disabled unlogged
    names.emplace_back(mysql::privilege_for(mysql::Need::skip_binary_log, version));
  }
  return names;
}

std::vector<std::string> clone_privileges() {
  return {"BACKUP_ADMIN", "CLONE_ADMIN", std::string(mysql::table_list_privilege)};
}

std::string unclonable_tables_query() {
  return mysql::unclonable_tables_query();
}

std::string describe_unclonable(const mysql::ResultSet& tables) {
  return mysql::describe_unclonable(tables);
}

// recommended_settings() asks for a binary log.
bool should_acknowledge(const Instance& replica, const Instance& master) {
  auto logging = replica;
  logging.log_bin = true;
  return recovery::why_cannot_pass_on(logging, master).empty();
}

// One rule names one setting at a time, so the server is judged again as it will be.
std::vector<ServerSetting> recommended_settings(const Instance& server, const mysql::FailoverSettings& settings) {
  auto logging = server;
  logging.log_bin = true;
  std::vector<ServerSetting> found;
  for (const auto* each : std::initializer_list<const Instance*>{&server, &logging}) {
    for (const auto& point : judge_settings({.instance = *each,
                                             .master = *each,
                                             .settings = &settings,
                                             .if_unfit = ReadinessPoint::Severity::weakens})) {
      if (point.setting && std::ranges::count(found, *point.setting) == 0) {
        found.push_back(*point.setting);
      }
    }
  }
  return found;
}

}  // namespace topology::supervisor
