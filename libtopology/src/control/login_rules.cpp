// Sources: MySQL Reference Manual, "Access Control, Stage 1: Connection Verification"; MariaDB Knowledge Base,
// "mysql.user Table".
#include "control/login_rules.hpp"

#include <algorithm>

#include "core/message_text.hpp"

namespace topology::mysql {
namespace {

constexpr auto variables_query =
    "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('skip_name_resolve', 'have_ssl', 'ssl_cert', 'tls_version', "
    "'proxy_protocol_networks', 'init_connect', 'max_user_connections', 'default_password_lifetime')";

// A session over a socket has a host without a port.
constexpr auto names_query =
    "SELECT 'plugin' AS kind, PLUGIN_NAME AS name FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'AUTHENTICATION' "
    "AND PLUGIN_STATUS = 'ACTIVE' AND PLUGIN_NAME NOT LIKE '%socket' UNION SELECT IF(COMMAND LIKE 'Binlog Dump%' OR "
    "USER = SUBSTRING_INDEX(CURRENT_USER(), '@', 1), 'service', 'client'), USER FROM information_schema.PROCESSLIST "
    "WHERE HOST LIKE '%:%' AND COMMAND <> 'Connect'";

std::string accounts_query(const ServerVersion& version, std::string_view password) {
  return format(
      "SELECT User, Host, plugin, ssl_type, {} AS is_locked, {} AS password FROM mysql.user WHERE Host NOT IN "
      "('localhost', '127.0.0.1', '::1', '') LIMIT 10000",
      version.is_mariadb() ? "0" : "account_locked = 'Y'", password);
}

}  // namespace

boost::asio::awaitable<Result<LoginRules>> read_login_rules(ServerControl& server, Deadline deadline) {
  const auto variables = co_await server.select(variables_query, "", deadline);
  const auto names = co_await server.select(names_query, "", deadline);
  if (!variables || !names) {
    co_return variables ? names.error() : variables.error();
  }
  LoginRules rules;
  for (std::size_t at = 0; at < variables->size(); ++at) {
    rules.variables.emplace(variables->row(at).text("Variable_name"), variables->row(at).text("Value"));
  }
  for (std::size_t at = 0; at < names->size(); ++at) {
    const auto kind = names->row(at).text("kind");
    (kind == "plugin"   ? rules.plugins
     : kind == "client" ? rules.clients
                        : rules.services)
        .emplace(names->row(at).text("name"));
  }
  auto rows = co_await server.select(
      accounts_query(server.version(), "IF(plugin = 'mysql_native_password', CRC32(authentication_string), NULL)"), "",
      deadline);
  if (!rows && server.is_alive()) {  // setup grants only the other columns
    rows = co_await server.select(accounts_query(server.version(), "NULL"), "", deadline);
  }
  for (std::size_t at = 0; rows && at < rows->size(); ++at) {
    const auto row = rows->row(at);
    rules.accounts.push_back({std::string(row.text("User")), std::string(row.text("Host")),
                              std::string(row.text("plugin")), std::string(row.text("ssl_type")), row.flag("is_locked"),
                              row.number<std::uint32_t>("password")});
  }
  std::ranges::sort(rules.accounts, {}, [](const auto& each) { return std::tie(each.user, each.host); });
  co_return rules;
}

}  // namespace topology::mysql
