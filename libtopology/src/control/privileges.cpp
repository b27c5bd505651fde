// Privileges by vendor and version, and the reading of SHOW GRANTS. Sources: MySQL Reference Manual, "Privileges
// Provided by MySQL"; MariaDB Knowledge Base, "GRANT"; each tried with an account that has exactly these.
#include "control/privileges.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace topology::mysql {
namespace {

// What SHOW GRANTS calls all of them.
constexpr std::string_view all_privileges = "ALL PRIVILEGES";
constexpr std::string_view super = "SUPER";

constexpr std::array needs{Need::replication_status, Need::replication_threads, Need::replication_reset,
                           Need::read_only,          Need::semi_sync_source,    Need::semi_sync_replica,
                           Need::see_sessions,       Need::end_sessions};

struct Privileges {
  std::string_view mariadb;
  std::string_view mysql;
  std::string_view coarse;  // MySQL 5.7 and MariaDB 10.4
};

Privileges privileges_of(Need need, const ServerVersion& version) noexcept {
  switch (need) {
    case Need::nothing:
      break;
    case Need::replication_status:
      return {"SLAVE MONITOR", "REPLICATION CLIENT", "REPLICATION CLIENT"};
    case Need::replication_threads:
      return {"REPLICATION SLAVE ADMIN", "REPLICATION_SLAVE_ADMIN", super};
    case Need::replication_reset:
      return {"RELOAD", "RELOAD", "RELOAD"};
    case Need::read_only:
      return {"READ_ONLY ADMIN", "SYSTEM_VARIABLES_ADMIN", super};
    case Need::clone:
      return {"", "CLONE_ADMIN, BACKUP_ADMIN", ""};
    case Need::semi_sync_source:
      return {"REPLICATION MASTER ADMIN", "SYSTEM_VARIABLES_ADMIN", super};
    case Need::semi_sync_replica:
      return {"REPLICATION SLAVE ADMIN", "SYSTEM_VARIABLES_ADMIN", super};
    case Need::see_sessions:
      return {"PROCESS", "PROCESS", "PROCESS"};
    case Need::end_sessions:
      return {"CONNECTION ADMIN", "CONNECTION_ADMIN", super};
    case Need::variables:
      return {super, "SYSTEM_VARIABLES_ADMIN", super};
    case Need::purge_logs:
      return {"BINLOG ADMIN", "BINLOG_ADMIN", super};
    case Need::skip_binary_log:
      return {"BINLOG ADMIN", "SYSTEM_VARIABLES_ADMIN", super};
    case Need::read_logs:
      return {"BINLOG MONITOR", "REPLICATION SLAVE", "REPLICATION SLAVE"};
    case Need::events:
      return {"EVENT, SET USER",
              version.number < VersionNumber{8, 2, 0} ? "EVENT, SET_USER_ID" : "EVENT, SET_ANY_DEFINER",
              "EVENT, SUPER"};
  }
  return {};
}

// The old privilege stands for most of the newer ones; on MariaDB for fewer and fewer.
bool super_includes(Need need, const ServerVersion& version) noexcept {
  constexpr VersionNumber read_only_left{10, 11, 0};
  constexpr VersionNumber all_left{11, 0, 0};
  if (need == Need::replication_reset || need == Need::see_sessions) {
    return false;
  }
  return !version.is_mariadb() || version.number < (need == Need::read_only ? read_only_left : all_left);
}

// Whether the name is between GRANT and ON *.* in one row of SHOW GRANTS. Grants on other objects and of roles have
// none.
bool grants_globally(std::string_view grant, std::string_view privilege) {
  constexpr std::string_view start = "GRANT ";
  const auto end = grant.find(" ON *.* TO ");
  if (!grant.starts_with(start) || end == std::string_view::npos) {
    return false;
  }
  return std::ranges::any_of(grant.substr(start.size(), end - start.size()) | std::views::split(','), [&](auto part) {
    const std::string_view name(part);
    return name.substr(std::min(name.find_first_not_of(' '), name.size())) == privilege;
  });
}

}  // namespace

std::string_view privilege_for(Need need, const ServerVersion& version) noexcept {
  if (version.is_mariadb()) {
    const bool has_monitor = version.number >= VersionNumber{10, 5, 9};
    const auto since_10_5 = need == Need::replication_status && !has_monitor ? Need::replication_threads : need;
    return version.number < VersionNumber{10, 5, 0} ? privileges_of(need, version).coarse
                                                    : privileges_of(since_10_5, version).mariadb;
  }
  return version.number < VersionNumber{8, 0, 0} ? privileges_of(need, version).coarse
                                                 : privileges_of(need, version).mysql;
}

std::string grant_text(std::string_view privilege, std::string_view account, std::string_view object) {
  const auto at = account.rfind('@');
  const auto host = at == std::string_view::npos ? std::string_view("%") : account.substr(at + 1);
  return "GRANT " + std::string(privilege) + " ON " + std::string(object) + " TO '" +
         std::string(account.substr(0, at)) + "'@'" + std::string(host) + "'";
}

bool has_privilege(const ResultSet& grants, std::string_view privilege) {
  for (std::size_t i = 0; i < grants.size(); ++i) {
    if (grants_globally(grants.row(i).text(std::size_t{0}), privilege)) {
      return true;
    }
  }
  return false;
}

bool has_unrestricted_privilege(const ResultSet& grants, std::string_view privilege) {
  for (std::size_t i = 0; i < grants.size(); ++i) {
    const auto row = grants.row(i).text(std::size_t{0});
    if (row.starts_with("REVOKE ") && row.substr(0, row.find(" ON ")).find(privilege) != std::string_view::npos) {
      return false;
    }
  }
  return has_privilege(grants, privilege);
}

bool lacks_privilege(const ResultSet& grants, Need need, const ServerVersion& version) {
  const bool is_certain = need == Need::purge_logs || std::ranges::count(needs, need) > 0;
  return is_certain && !has_privilege(grants, all_privileges) && !has_privilege(grants, privilege_for(need, version)) &&
         !(has_privilege(grants, super) && super_includes(need, version));
}

std::vector<std::string_view> missing_privileges(const ResultSet& grants, const ServerVersion& version) {
  std::vector<std::string_view> missing;
  for (const Need need : needs) {
    const auto privilege = privilege_for(need, version);
    if (lacks_privilege(grants, need, version) && std::ranges::count(missing, privilege) == 0) {
      missing.push_back(privilege);
    }
  }
  return missing;
}

std::size_t hash_of_grants(const ResultSet& grants) {
  std::string text;
  for (std::size_t at = 0; at < grants.size(); ++at) {
    text += grants.row(at).text(std::size_t{0});
  }
  return std::hash<std::string>()(text);
}

}  // namespace topology::mysql
