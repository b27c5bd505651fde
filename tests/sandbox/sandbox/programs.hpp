// Finds the real server programs on this machine.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "skip.hpp"

namespace sandbox {

enum class Flavour { mariadb, mysql };

// A database server that can be started here. `command` is the program with the arguments that make it runnable at all
// (a server that is unpacked, not installed, runs through its own dynamic loader); options follow it.
struct DatabasePrograms {
  Flavour flavour = Flavour::mariadb;
  std::string version;                               // "10.11.14" or "9.7.1", as the program says it
  std::vector<std::string> command;                  // how to start the server
  std::vector<std::string> install_command;          // how to make a data directory; empty: by the server itself
  std::vector<std::filesystem::path> system_tables;  // SQL files for a server that makes a data directory from them
  std::vector<std::string> settings;                 // lines for the configuration file: where its own files are
};

struct ConsulProgram {
  std::filesystem::path path;
};

struct EtcdProgram {
  std::filesystem::path path;
};

struct ZooKeeperProgram {
  std::filesystem::path java;
  std::filesystem::path jar;  // names the others it needs
};

struct NameServerProgram {
  std::filesystem::path path;
};

// Either what was looked for, or the sentence that says what is missing and which command gets it.
template <class Program>
struct Found {
  std::optional<Program> program;
  std::string reason;  // empty when found

  explicit operator bool() const { return program.has_value(); }
};

// The series that the environment variable ORCHESTRATOR_SANDBOX_MARIADB names ("10.5"), so that every test can be run
// with it; where that is unset, the installed one: looks in PATH and /usr/sbin.
[[nodiscard]] Found<DatabasePrograms> find_mariadb();
// Looks in the user's cache, where `./dev setup --mariadb` unpacks MariaDB 10.5 and 11.8.
[[nodiscard]] Found<DatabasePrograms> find_mariadb(const std::string& series);
// The directory where MariaDB's authentication plugins for the installed server are; "auth_ed25519" is one.
// Looks where the package mariadb-server installs them, then in the user's cache.
[[nodiscard]] Found<std::filesystem::path> find_mariadb_plugins();
// The version that the environment variable ORCHESTRATOR_SANDBOX_MYSQL names ("8.4.2"); where that is unset, MySQL 9.
[[nodiscard]] Found<DatabasePrograms> find_mysql();
// "5.7.20", "8.0.33", "8.4.2", or "9" for Debian's. Looks in the user's cache, where `./dev setup --mysql VERSION`
// puts it.
[[nodiscard]] Found<DatabasePrograms> find_mysql(const std::string& version);
[[nodiscard]] Found<DatabasePrograms> find_database(Flavour flavour);
// Looks in PATH, then in the user's cache, where `./dev setup --consul` unpacks it.
[[nodiscard]] Found<ConsulProgram> find_consul();
// Looks in PATH (Debian package etcd-server), then in the user's cache, where `./dev setup --etcd` unpacks it.
[[nodiscard]] Found<EtcdProgram> find_etcd();
// java in PATH and the jar of Debian's package zookeeper.
[[nodiscard]] Found<ZooKeeperProgram> find_zookeeper();
// dnsmasq, in PATH and /usr/sbin.
[[nodiscard]] Found<NameServerProgram> find_name_server();

// `${XDG_CACHE_HOME:-~/.cache}/orchestrator`
[[nodiscard]] std::filesystem::path cache_directory();

[[nodiscard]] std::string to_string(Flavour flavour);

// False for every MariaDB.
[[nodiscard]] bool is_mysql_before(const DatabasePrograms& programs, int major, int minor);

// The program; if it is missing, the test case is skipped (see support::skip_test).
template <class Program>
[[nodiscard]] Program found_or_skip(Found<Program> found) {
  if (!found) support::skip_test(found.reason);
  return *std::move(found.program);
}

}  // namespace sandbox
