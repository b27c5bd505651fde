// A MariaDB or MySQL server as its package installs it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "choices.hpp"
#include "host.hpp"
#include "sandbox/sql.hpp"

namespace deployments {

// Every server starts with two administrators. Only the judge polls, so the other logins meet a cold cache.
inline const sandbox::Account dba_account{"dba", "Dba-password-1"};
inline const sandbox::Account judge_account{"judge", "Judge-password-1"};
inline const sandbox::Account replication_account{"repl", "Repl-password-1"};

inline constexpr auto data_folder = "/var/lib/mysql";

// The command that runs a program of the MySQL 9 package, which has its own dynamic loader.
[[nodiscard]] std::string mysql_program(const std::string& name);

// The option file is the package's, with what replication needs and what the choices add. The functions are
// thread-safe. A failed statement throws sandbox::SqlError.
class Database {
 public:
  // Installs an empty server, and does not start it.
  Database(const Host& host, const Choices& choices);

  [[nodiscard]] const Host& host() const { return host_; }
  [[nodiscard]] const std::string& name() const { return host_.name(); }
  [[nodiscard]] const char* service() const { return choices_.is_mariadb() ? "mariadb" : "mysql"; }

  // Replaces the programs with those of a series, and keeps the data and the option file.
  void install_programs(std::string_view series) const;
  void add_options(const std::string& lines) const;
  void systemctl(const std::string& verb, const std::string& signal = "") const;

  // Runs the statements in one new session of the judge, and returns the result of the last one.
  sandbox::ResultSet sql(const std::vector<std::string>& statements) const;
  sandbox::ResultSet sql(const char* statement) const { return sql(std::vector<std::string>{statement}); }
  // Lifts super_read_only for the statements, as an administrator must on a MySQL replica.
  void sql_anyway(std::vector<std::string> statements) const;
  // Like sql_anyway(), without the binary log.
  void sql_unlogged(std::vector<std::string> statements) const;

  // Starts replication by SQL. Without GTIDs, it begins with the source's first binary log.
  void replicate_from(const Database& source, const sandbox::Account& account, bool by_gtid) const;
  // Gives this stopped server a snapshot of another one's disk, and starts it.
  void restore_snapshot_of(const Database& original) const;
  // Cuts up to `most` bytes that were not synced from the newest binary and relay logs of a killed server.
  void lose_unsynced_data(std::size_t most) const;

  [[nodiscard]] bool is_read_only() const { return sql("SELECT @@read_only + 0").scalar() != "0"; }
  // Whether the server has a channel, and both threads of each channel run.
  [[nodiscard]] bool replicates() const;
  // The number and a checksum of the rows in each durable table. Rows of events count up to the given Unix time.
  [[nodiscard]] std::map<std::string, std::string> tables(std::int64_t until) const;

 private:
  const Host& host_;
  const Choices& choices_;
};

}  // namespace deployments
