// Reads the tables of the Go program's SQLite file or MySQL schema.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "state/command.hpp"
#include "state/error.hpp"

namespace orchestrator {
namespace state {
class MysqlConnection;
}

// False also for a file that is missing or cannot be read.
[[nodiscard]] bool is_go_database(const std::string& file);

struct GoTables {
  std::vector<state::Command> commands;  // each is valid, and harmless to repeat
  std::string summary;                   // "3 instances, 1 aliases, ..."
};

// Opens the file read-only. Tables that older releases lack count as empty. Expired rows are left out; invalid ones are
// left out and counted in the summary.
[[nodiscard]] state::Result<GoTables> read_go_tables(const std::string& file, std::chrono::minutes rule_lifetime);
// The same for the connection's current database, in one read-only transaction.
[[nodiscard]] state::Result<GoTables> read_go_tables(state::MysqlConnection& connection,
                                                     std::chrono::minutes rule_lifetime);

}  // namespace orchestrator
