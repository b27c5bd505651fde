// Commits the Go program's rows through this server's own log, before the server starts.
#include "node/go_state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <filesystem>
#include <utility>

#include "group/node_ports.hpp"
#include "group/state_client.hpp"
#include "net/try.hpp"
#include "node/go_tables.hpp"
#include "settings/group_settings.hpp"
#include "shared/durable_file.hpp"
#include "state/replicated_state.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t import_batch_size = 100;

// Returns what went wrong, or "".
boost::asio::awaitable<std::string> commit_imported(group::Group& node, StateClient& client,
                                                    const std::vector<state::Command>& commands) {
  const auto started = co_await node.start();
  if (!started) co_return started.error().message();
  const auto applied = co_await apply_in_batches(client, commands, group::Proposer::anybody);
  co_return applied ? std::string() : applied.error().message();
}

state::Result<void> write_imported(const Configuration& configuration, const std::string& file,
                                   const std::vector<state::Command>& commands) {
  TRY_ASSIGN(auto database, state::open_sqlite({.file = file}));
  auto options = named_group_options(configuration, machine_name());
  if (!options) return state::make_error(state::Errc::io_error, options.error().message());
  boost::asio::io_context context{1};
  state::State imported(std::move(database));
  state::ReplicatedState machine(imported);
  state::StateService queries(imported);
  group::Group node(context.get_executor(), std::move(*options), machine, {});
  StateClient client(node, queries);
  std::string error;
  const auto on_stopped = [&context](const std::exception_ptr&) { context.stop(); };
  boost::asio::co_spawn(context, commit_imported(node, client, commands),
                        [&](const std::exception_ptr& thrown, const std::string& result) {
                          error = thrown ? "the import was aborted" : result;
                          machine.give_up();
                          boost::asio::co_spawn(context, node.stop(), on_stopped);
                        });
  context.run();
  if (!error.empty()) return state::make_error(state::Errc::io_error, error);
  return {};
}

}  // namespace

std::string sqlite_state_file(const Configuration& configuration) {
  const std::string& named = configuration.backend.sqlite_file;
  if (configuration.backend.kind != BackendKind::sqlite || named == ":memory:") return named;
  std::string beside = named + ".state";
  std::error_code ignored;
  // Once it exists, the Go program's file may be deleted.
  if (std::filesystem::exists(beside, ignored) && !std::filesystem::exists(named, ignored)) return beside;
  return is_go_database(named) ? beside : named;
}

state::Result<std::string> import_go_state(const Configuration& configuration) {
  const std::string& original = configuration.backend.sqlite_file;
  const std::string file = sqlite_state_file(configuration);
  if (file == original) return std::string();
  const std::filesystem::path marker = file + ".importing";
  const bool is_new = !configuration.raft.enabled && !std::filesystem::exists(file) &&
                      !group::has_log(group_options(configuration).folder);
  if (!is_new && !std::filesystem::exists(marker)) return fmt::format("the state is in {}", file);
  if (configuration.raft.enabled) {
    return state::make_error(state::Errc::invalid_argument,
                             "the import was interrupted; start once without RaftEnabled");
  }
  TRY_ASSIGN(const auto found, read_go_backend(configuration));
  const auto& tables = found;
  if (!tables) return state::make_error(state::Errc::io_error, original + " is missing or cannot be read");
  if (const auto code = group::write_durably(marker, "")) return state::Error{code, marker.string()};
  TRY(write_imported(configuration, file, tables->commands));
  std::filesystem::remove(marker);
  if (const auto code = group::sync_directory(std::filesystem::absolute(marker).parent_path())) {
    return state::Error{code, marker.string()};
  }
  return fmt::format("imported {} from the Go program's {}, which is unchanged; the state is in {}", tables->summary,
                     original, file);
}

boost::asio::awaitable<state::Result<void>> apply_in_batches(StateClient& client,
                                                             const std::vector<state::Command>& commands,
                                                             group::Proposer proposer) {
  for (std::size_t at = 0; at < commands.size(); at += import_batch_size) {
    const auto part = std::span(commands).subspan(at, std::min(import_batch_size, commands.size() - at));
    std::vector<state::Command> batch(part.begin(), part.end());
    CO_TRY(co_await client.apply(std::move(batch), group::Repetition::harmless, proposer));
  }
  co_return state::Result<void>();
}

}  // namespace orchestrator
