// Commits the Go program's rows through this server's own log, before the server starts.
#include "server/go_state.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <exception>
#include <filesystem>
#include <utility>

#include "group/node_ports.hpp"
#include "group/state_client.hpp"
#include "server/go_tables.hpp"
#include "settings/group_settings.hpp"
#include "shared/durable_file.hpp"
#include "state/replicated_state.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator {
namespace {

constexpr std::size_t import_batch_size = 100;

bool imports_as_leader(const Configuration& configuration) {
  return configuration.raft.enabled && configuration.backend.kind == BackendKind::sqlite &&
         configuration.general.profile == Profile::kubernetes_operator;
}

boost::asio::awaitable<state::Result<void>> apply_in_batches(StateClient& client,
                                                             const std::vector<state::Command>& commands,
                                                             group::Proposer proposer) {
  for (std::size_t at = 0; at < commands.size(); at += import_batch_size) {
    const auto part = std::span(commands).subspan(at, std::min(import_batch_size, commands.size() - at));
    std::vector<state::Command> batch(part.begin(), part.end());
    const auto applied = co_await client.apply(std::move(batch), group::Repetition::harmless, proposer);
    if (!applied) co_return applied.error();
  }
  co_return state::Result<void>();
}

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
  auto database = state::open_sqlite({.file = file});
  if (!database) return database.error();
  auto options = named_group_options(configuration, machine_name());
  if (!options) return state::make_error(state::Errc::io_error, options.error().message());
  boost::asio::io_context context{1};
  state::State imported(std::move(*database));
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
  const bool may_use_it =
      !configuration.raft.enabled || imports_as_leader(configuration) || std::filesystem::exists(beside, ignored);
  return may_use_it && is_go_database(named) ? beside : named;
}

state::Result<std::string> import_go_state(const Configuration& configuration) {
  const std::string& original = configuration.backend.sqlite_file;
  const std::string file = sqlite_state_file(configuration);
  if (file == original) return std::string();
  if (imports_as_leader(configuration)) return fmt::format("the state is in {}", file);
  const std::filesystem::path marker = file + ".importing";
  const bool is_new = !std::filesystem::exists(file) && !group::has_log(group_options(configuration).folder);
  if (!is_new && !std::filesystem::exists(marker)) return fmt::format("the state is in {}", file);
  if (configuration.raft.enabled) {
    return state::make_error(state::Errc::invalid_argument,
                             "the import was interrupted; start once without RaftEnabled");
  }
  const auto tables = read_go_tables(original, configuration.maintenance.candidate_instance_expiry);
  if (!tables) return tables.error();
  if (const auto code = group::write_durably(marker, "")) return state::Error{code, marker.string()};
  if (const auto written = write_imported(configuration, file, tables->commands); !written) return written.error();
  std::filesystem::remove(marker);
  if (const auto code = group::sync_directory(std::filesystem::absolute(marker).parent_path())) {
    return state::Error{code, marker.string()};
  }
  return fmt::format("imported {} from the Go program's {}, which is unchanged; the state is in {}", tables->summary,
                     original, file);
}

// The marker's value is "begun" while an import may be incomplete.
boost::asio::awaitable<state::Result<void>> import_go_state_as_leader(const Configuration& configuration,
                                                                      StateClient& client) {
  const std::string file = configuration.backend.sqlite_file;
  if (!imports_as_leader(configuration) || !is_go_database(file)) co_return state::Result<void>();
  const std::string marker = "go-state-import";
  const auto read_marker = [marker](state::State& state) { return state.value_of(marker); };
  const auto read_instances = [](state::State& state) { return state.all<state::InstanceRecord>(); };
  const auto progress = co_await client.ask(read_marker);
  const auto instances = co_await client.ask(read_instances);
  if (!progress || !instances) co_return progress ? instances.error() : progress.error();
  if (*progress ? **progress != "begun" : !instances->empty()) co_return state::Result<void>();
  auto tables = read_go_tables(file, configuration.maintenance.candidate_instance_expiry);
  if (!tables) {
    // The operator discovers its servers again, so a damaged file must not keep the group without a leader.
    spdlog::error("cannot import the Go program's state: {}; continuing without it", tables.error().message());
    co_return state::Result<void>();
  }
  auto& commands = tables->commands;
  commands.insert(commands.begin(), state::PutKeyValue{{marker, "begun"}});
  commands.emplace_back(state::PutKeyValue{{marker, "done"}});
  auto applied = co_await apply_in_batches(client, commands, group::Proposer::leader);
  if (applied) spdlog::info("imported {} from the Go program's {}, which is unchanged", tables->summary, file);
  co_return applied;
}

}  // namespace orchestrator
