// Applies the Go program's rows directly: the log of a server with a MySQL backend begins where its state is.
#include "server/go_import.hpp"

#include <fmt/format.h>

#include "server/go_tables.hpp"
#include "state/mysql/mysql_schema.hpp"
#include "state/proposal.hpp"

namespace orchestrator {

state::Result<std::string> import_go_schema(state::State& empty, const Configuration& configuration,
                                            const state::MysqlOptions& options) try {
  state::MysqlConnection connection(options);
  state::use_mysql_database(connection, options.database);
  if (connection.table_prefix().empty()) return std::string();
  const auto place = fmt::format("the state is in the tables {}.{}*", options.database, connection.table_prefix());
  if (configuration.raft.enabled) {
    return "a node of a group does not import the Go program's tables (see migrate.md); " + place;
  }
  connection.set_table_prefix("");
  const auto tables = read_go_tables(connection, configuration.maintenance.candidate_instance_expiry);
  if (!tables) return tables.error();
  const auto version = empty.version();
  if (!version) return version.error();
  std::vector<std::string> encoded;
  for (const auto& command : tables->commands) {
    auto bytes = state::encode_commands({&command, 1}, *version);
    if (!bytes) return bytes.error();
    encoded.push_back(std::move(*bytes));
  }
  std::vector<state::Proposal> proposals;
  for (const auto& bytes : encoded) proposals.push_back({proposals.size() + 1, bytes});
  if (const auto applied = empty.apply(proposals, proposals.size()); !applied) return applied.error();
  return fmt::format("imported {} from the Go program's tables, which are unchanged; {}", tables->summary, place);
} catch (const state::DatabaseFailure& failure) {
  return failure.error;
}

}  // namespace orchestrator
