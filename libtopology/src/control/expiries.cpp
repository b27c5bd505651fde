// Every account can read the lifetime of its password, but the date of the last change needs a grant (tried on
// MariaDB 10.11 and MySQL 8.4).
#include "control/expiries.hpp"

#include <cstdlib>
#include <ctime>
#include <iomanip>
#include <sstream>

#include "core/message_text.hpp"

namespace topology::mysql {
namespace {

// "Dec 29 21:54:57 2036 GMT"; empty without TLS.
std::optional<std::chrono::sys_seconds> certificate_time(const ResultSet& status, std::string_view name) {
  for (std::size_t i = 0; i < status.size(); ++i) {
    std::istringstream text{std::string(status.row(i).text("Value"))};
    text.imbue(std::locale::classic());
    std::tm parts{};
    if (status.row(i).text("Variable_name") == name &&
        text >> std::get_time(&parts, "%b") >> parts.tm_mday >> std::get_time(&parts, "%H:%M:%S %Y")) {
      return std::chrono::sys_seconds(std::chrono::seconds(::timegm(&parts)));
    }
  }
  return std::nullopt;
}

boost::asio::awaitable<std::chrono::days> read_password_lifetime(ServerControl& server, Deadline deadline) {
  constexpr std::string_view interval = " PASSWORD EXPIRE INTERVAL ";
  const std::string question = "SHOW CREATE USER CURRENT_USER()";
  const auto rows = co_await server.select(question, question, deadline);
  const std::string account(rows && !rows->empty() ? rows->row(0).text(std::size_t{0}) : "");
  std::string days;
  if (const auto at = account.rfind(interval); at != std::string::npos) {
    days = account.substr(at + interval.size());
  } else if (!account.empty() && !account.contains(" PASSWORD EXPIRE NEVER")) {
    const auto value = co_await server.read_variable("default_password_lifetime", deadline);
    days = value ? *value : "";
  }
  co_return std::chrono::days(std::strtol(days.c_str(), nullptr, 10));
}

std::string password_date_query(const ServerVersion& version) {
  return format("SELECT {} WHERE CONCAT(User, '@', Host) = CURRENT_USER()",
                version.is_mariadb()
                    ? "JSON_VALUE(Priv, '$.password_last_changed') AS changed_at FROM mysql.global_priv"
                    : "UNIX_TIMESTAMP(password_last_changed) AS changed_at FROM mysql.user");
}

}  // namespace

boost::asio::awaitable<Expiries> read_expiries(ServerControl& server, Deadline deadline) {
  Expiries expiries;
  std::string question = "SHOW GLOBAL STATUS LIKE 'Ssl_server_not_%'";
  const auto status = co_await server.select(question, question, deadline);
  const auto from = status ? certificate_time(*status, "Ssl_server_not_before") : std::nullopt;
  const auto until = status ? certificate_time(*status, "Ssl_server_not_after") : std::nullopt;
  if (from && until) {
    expiries.certificate = Validity{*from, *until};
  }
  if (has_password_expiry(server.version())) {
    expiries.password_lifetime = co_await read_password_lifetime(server, deadline);
  }
  if (expiries.password_lifetime.count() == 0) {
    co_return expiries;
  }
  question = password_date_query(server.version());
  const auto rows = co_await server.select(question, question, deadline);
  if (const auto seconds = rows && !rows->empty() ? rows->row(0).number<std::int64_t>("changed_at") : std::nullopt) {
    const std::chrono::sys_seconds changed{std::chrono::seconds(*seconds)};
    expiries.password = Validity{changed, changed + expiries.password_lifetime};
  }
  co_return expiries;
}

}  // namespace topology::mysql
