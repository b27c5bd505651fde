// Installs a server from the unpacked packages in the user's cache.
#include "database.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <format>
#include <fstream>
#include <ranges>
#include <regex>
#include <stdexcept>

#include "report.hpp"
#include "sandbox/data_template.hpp"
#include "sandbox/programs.hpp"

namespace deployments {

namespace fs = std::filesystem;

namespace {

constexpr auto option_file = "/etc/mysql/my.cnf";

sandbox::DatabasePrograms programs_of(std::string_view series) {
  return sandbox::found_or_skip(series == "mariadb-10.11"  ? sandbox::find_mariadb()
                                : series == "mariadb-11.8" ? sandbox::find_mariadb("11.8")
                                : series == "mysql-8.0"    ? sandbox::find_mysql("8.0.33")
                                : series == "mysql-8.4"    ? sandbox::find_mysql("8.4.2")
                                                           : sandbox::find_mysql("9"));
}

// The Debian package that has the option file and the plugins. The servers from conda-forge have no option file, and
// take that of Debian's MySQL.
fs::path package_of(std::string_view series) {
  const auto package = sandbox::cache_directory() / "servers" /
                       (series == "mariadb-10.11"  ? "mariadb-plugins"
                        : series == "mariadb-11.8" ? "mariadb-11.8-package"
                                                   : "mysql-package");
  if (!fs::exists(package))
    support::skip_test(std::format("MySQL's or MariaDB's package {} is missing; ./dev setup --all", package.string()));
  return package;
}

std::string words(const std::vector<std::string>& command) {
  return command | std::views::join_with(' ') | std::ranges::to<std::string>();
}

// An unpacked server's command is a loader and its arguments, followed by the program.
std::string beside_server(sandbox::DatabasePrograms programs, const fs::path& program) {
  programs.command.back() = program;
  return words(programs.command);
}

std::string administrators(const Choices& choices) {
  std::string statements = choices.is_mariadb() ? "FLUSH PRIVILEGES;\n" : "";
  for (const auto& [name, password] : {dba_account, judge_account}) {
    statements += std::format("CREATE USER {0} IDENTIFIED BY '{1}';\nGRANT ALL ON *.* TO {0} WITH GRANT OPTION;\n",
                              name, password);
  }
  return statements;
}

std::string chosen_options(const Host& host, const Choices& choices) {
  const bool is_mariadb = choices.is_mariadb();
  auto lines = std::format("bind-address=0.0.0.0\nserver_id={}\n", host.number());
  const auto add = [&](bool is_wanted, const std::string& line) { lines += is_wanted ? line + "\n" : ""; };
  add(is_mariadb, "log_bin=binlog");
  // Without it, the Go program could not promote a replica either.
  add(is_mariadb && !choices.has("setup"), "log_slave_updates");
  add(!is_mariadb, choices.has("gtids") ? "gtid_mode=ON\nenforce_gtid_consistency=ON" : "gtid_mode=OFF");
  add(choices.has("report-host"), "report_host=" + host.name());
  add(choices.has("skip-name-resolve"), "skip_name_resolve");
  add(choices.has("relaxed-flushing"), "sync_binlog=0\ninnodb_flush_log_at_trx_commit=2");
  add(choices.has("safe-flushing"), "sync_binlog=1\ninnodb_flush_log_at_trx_commit=1");
  add(choices.has("no-tls"), is_mariadb ? "skip_ssl" : "tls_version=");
  // The other series create their own certificates.
  add(choices.has("tls") && choices.has("mariadb-10.11"), "ssl_cert=/etc/mysql/cert.pem\nssl_key=/etc/mysql/key.pem");
  add(is_mariadb && choices.has("events"), "event_scheduler=ON");
  add(is_mariadb && choices.has("other-plugin"), "plugin_load_add=auth_ed25519");
  return lines;
}

}  // namespace

std::string mysql_program(const std::string& name) {
  return beside_server(programs_of("mysql-9.7"), sandbox::cache_directory() / "servers/mysql/usr/bin" / name);
}

Database::Database(const Host& host, const Choices& choices) : host_(host), choices_(choices) {
  const auto package_options = package_of(choices.series()) / "etc/mysql" /
                               (choices.is_mariadb() ? "mariadb.conf.d/50-server.cnf" : "mysql.conf.d/mysqld.cnf");
  host_.add_disk(data_folder, "mysql");
  fs::copy(sandbox::data_template(programs_of(choices.series()), administrators(choices)), host_.path(data_folder),
           fs::copy_options::recursive);
  fs::copy(SYNCED_SIZES_LIBRARY, host_.path("/usr/local/lib/synced_sizes.so"));
  host_.run(std::format(R"(chown -R mysql: {}
                           install -d -o mysql /run/mysqld /var/log/mysql /var/lib/mysql-files
                           mkdir -p /etc/mysql
                           mount -t tmpfs -o mode=755 none /etc/mysql
                           cp {} {}
                           openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN=$HOSTNAME \
                             -keyout /etc/mysql/key.pem -out /etc/mysql/cert.pem
                           chown mysql /etc/mysql/key.pem)",
                        data_folder, package_options.string(), option_file));
  add_options(chosen_options(host, choices));
  install_programs(choices.series());
}

void Database::install_programs(std::string_view series) const {
  const auto programs = programs_of(series);
  auto command = programs.command;
  command.insert(command.end(),
                 {std::string("--defaults-file=") + option_file, std::string("--datadir=") + data_folder});
  for (const auto& setting : programs.settings) {
    if (setting.contains("dir=")) command.push_back("--" + setting);
  }
  if (choices_.is_mariadb())
    command.push_back("--plugin-dir=" + (package_of(series) / "usr/lib/mysql/plugin").string());
  host_.add_service(service(), "3306",
                    "exec setpriv --reuid mysql --regid mysql --clear-groups env MYSQLD_PARENT_PID=$$ "
                    "LD_PRELOAD=/usr/local/lib/synced_sizes.so " +
                        words(command));
  if (series != "mariadb-11.8") return;
  for (const std::string name : {"mariadb-backup", "mbstream"}) {
    host_.write("/usr/local/bin/" + name, std::format("#!/bin/sh\nexec {} \"$@\"\n",
                                                      beside_server(programs, package_of(series) / "usr/bin" / name)));
    host_.run("chmod +x /usr/local/bin/" + name);
  }
}

void Database::add_options(const std::string& lines) const {
  host_.append(option_file, "\n[mysqld]\n" + lines + "\n");
}

void Database::systemctl(const std::string& verb, const std::string& signal) const {
  say(std::format("{}# systemctl {} {} {}", name(), verb, service(), signal));
  host_.run(std::format("systemctl {} {} {}", verb, service(), signal));
  if (verb.ends_with("start") && !within(std::chrono::seconds(90), [this] { return !sql("SELECT 1").empty(); }))
    throw std::runtime_error(name() + " does not answer after its start");
}

sandbox::ResultSet Database::sql(const std::vector<std::string>& statements) const {
  sandbox::SqlConnection connection({host_.address(), 3306, judge_account, std::chrono::seconds(15)});
  sandbox::ResultSet result;
  for (const auto& statement : statements) result = connection.query(statement);
  return result;
}

void Database::sql_unlogged(std::vector<std::string> statements) const {
  statements.insert(statements.begin(), "SET sql_log_bin = 0");
  sql_anyway(std::move(statements));
}

void Database::sql_anyway(std::vector<std::string> statements) const {
  if (!choices_.is_mariadb() && sql("SELECT @@super_read_only").scalar() == "1") {
    statements.insert(statements.begin(), "SET GLOBAL super_read_only = OFF");
    statements.emplace_back("SET GLOBAL super_read_only = ON");
  }
  sql(statements);
}

void Database::replicate_from(const Database& source, const sandbox::Account& account, bool by_gtid) const {
  auto options = std::format("SOURCE_HOST = '{}', SOURCE_USER = '{}', SOURCE_PASSWORD = '{}', SOURCE_SSL = {:d}",
                             source.name(), account.name, account.password, choices_.has("tls"));
  if (!by_gtid)
    options += std::format(", SOURCE_LOG_FILE = '{}', SOURCE_LOG_POS = 4", source.sql("SHOW BINARY LOGS").scalar());
  if (choices_.is_mariadb()) {
    sql({std::format("CHANGE MASTER TO {}, MASTER_SSL_VERIFY_SERVER_CERT = 0, MASTER_USE_GTID = {}",
                     std::regex_replace(options, std::regex("SOURCE_"), "MASTER_"), by_gtid ? "slave_pos" : "no")});
  } else {
    sql({std::format("CHANGE REPLICATION SOURCE TO {}, GET_SOURCE_PUBLIC_KEY = 1, SOURCE_AUTO_POSITION = {:d}", options,
                     by_gtid)});
  }
  sql("START REPLICA");
}

void Database::restore_snapshot_of(const Database& original) const {
  host_.add_disk(data_folder, "mysql");
  original.systemctl("kill", "STOP");
  fs::copy(original.host().path(data_folder), host_.path(data_folder), fs::copy_options::recursive);
  original.systemctl("kill", "CONT");
  fs::remove(host_.path(data_folder) / "auto.cnf");  // with the server's UUID
  host_.run(std::string("chown -R mysql: ") + data_folder);
  systemctl("start");
  if (choices_.is_mariadb()) sql("SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos");
}

void Database::lose_unsynced_data(std::size_t most) const {
  constexpr std::int64_t page = 4096;
  std::map<std::string, fs::path> newest;
  for (const auto& file : fs::directory_iterator(host_.path(data_folder))) {
    if (!std::regex_match(file.path().extension().string(), std::regex(R"(\.\d{6})"))) continue;
    auto& known = newest[file.path().stem()];
    known = std::max(known, file.path());
  }
  for (const auto& file : newest | std::views::values) {
    struct stat attributes{};
    ::stat(file.c_str(), &attributes);
    std::int64_t synced = 0;
    std::ifstream(host_.path("/run/mysqld/synced-sizes"))
        .seekg(static_cast<std::streamoff>(attributes.st_ino * sizeof synced))
        .read(reinterpret_cast<char*>(&synced), sizeof synced);
    // The kernel writes whole pages back, and the first one long ago.
    const auto kept = std::max({synced, page, (attributes.st_size - static_cast<std::int64_t>(most)) / page * page});
    if (kept >= attributes.st_size) continue;
    say(std::format("{} loses {} bytes of {}", name(), attributes.st_size - kept, file.filename().string()));
    fs::resize_file(file, static_cast<std::uintmax_t>(kept));
  }
}

bool Database::replicates() const {
  const auto channels = sql(choices_.is_mariadb() ? "SHOW ALL SLAVES STATUS" : "SHOW REPLICA STATUS");
  const std::string prefix = choices_.is_mariadb() ? "Slave_" : "Replica_";
  return !channels.empty() && std::ranges::all_of(std::views::iota(0UZ, channels.rows.size()), [&](std::size_t row) {
    return channels.text(prefix + "IO_Running", row) == "Yes" && channels.text(prefix + "SQL_Running", row) == "Yes";
  });
}

std::map<std::string, std::string> Database::tables(std::int64_t until) const {
  sandbox::SqlConnection connection({host_.address(), 3306, judge_account, std::chrono::seconds(5)});
  const auto names = connection.query(
      "SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_NAME <> 'sessions' AND "
      "TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')");
  std::map<std::string, std::string> contents;
  for (const auto& row : names.rows) {
    const auto& table = row.front().value();
    contents[table] =
        connection
            .query(std::format("SELECT CONCAT(COUNT(*), ' rows, sum ', IFNULL(SUM(CRC32(id)), 0)) FROM {} {}", table,
                               table == "shop.ticks" ? std::format("WHERE id < {}", until) : ""))
            .scalar();
  }
  return contents;
}

}  // namespace deployments
