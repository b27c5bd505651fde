// Applies the Go program's rows directly: the log of a server with a MySQL backend begins where its state is.
#include "node/go_import.hpp"

#include <fmt/format.h>

#include "net/try.hpp"
#include "node/go_tables.hpp"
#include "state/proposal.hpp"

namespace orchestrator {

state::Result<std::string> import_go_schema(state::State& empty, const Configuration& configuration) {
  if (configuration.raft.enabled) return std::string();
  TRY_ASSIGN(const auto found, read_go_backend(configuration));
  const auto& tables = found;
  if (!tables) return std::string();
  TRY_ASSIGN(const auto version, empty.version());
  std::vector<std::string> encoded;
  for (const auto& command : tables->commands) {
    TRY_ASSIGN(auto bytes, state::encode_commands({&command, 1}, version));
    encoded.push_back(std::move(bytes));
  }
  std::vector<state::Proposal> proposals;
  for (const auto& bytes : encoded) proposals.push_back({proposals.size() + 1, bytes});
  TRY(empty.apply(proposals, proposals.size()));
  return fmt::format(
      "imported {} from the Go program's tables, which are unchanged; the state is in the tables {}.state_*",
      tables->summary, configuration.backend.database);
}

}  // namespace orchestrator
