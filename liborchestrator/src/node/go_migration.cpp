// Keeps the progress of the import in the state's key_value table.
#include "node/go_migration.hpp"

#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "group/node_ports.hpp"
#include "logging/log.hpp"
#include "net/try.hpp"
#include "node/go_state.hpp"
#include "orchestrator/detail/text.hpp"

namespace orchestrator {
namespace {

constexpr const char* go_import_key = "go-state-import";  // "begun" while an import may be incomplete
constexpr std::chrono::milliseconds import_poll{100};
constexpr auto polls_for_nodes = std::chrono::seconds(5) / import_poll;
constexpr auto polls_for_import = std::chrono::seconds(15) / import_poll;
// Nodes that were stopped, or are started, further apart than this do not belong to the same migration.
constexpr std::int64_t migration_seconds = 600;

std::string go_import_key_of(const std::string& node) {
  return std::string(go_import_key) + "/node/" + node;
}

boost::asio::awaitable<void> wait_one_import_poll() {
  const auto executor = co_await boost::asio::this_coro::executor;
  boost::asio::steady_timer timer(executor, import_poll);
  co_await timer.async_wait(boost::asio::use_awaitable);
}

}  // namespace

state::Result<void> GoMigration::read() {
  is_first_start_ = configuration_.raft.enabled && !group::has_log(configuration_.raft.data_dir);
  auto found = read_go_backend(configuration_);
  if (found) {
    tables_ = std::move(*found);
    return {};
  }
  // An operator discovers its servers again, so a damaged file must not keep its group from starting.
  const bool is_needed = is_first_start_ && configuration_.general.profile != Profile::kubernetes_operator;
  if (is_needed || found.error().code == state::Errc::invalid_argument) return found.error();
  log_warning("cannot read the Go program's data: {}; continuing without it", found.error().message());
  return {};
}

// "" if there is no such row, or it cannot be read.
boost::asio::awaitable<std::string> GoMigration::stored(std::string key) {
  const auto query = [key](state::State& state) { return state.value_of(key); };
  const auto value = co_await client_.ask(query);
  co_return value ? value->value_or("") : "";
}

boost::asio::awaitable<state::Result<void>> GoMigration::import_as_leader() {
  if (!tables_ || !configuration_.raft.enabled) co_return state::Result<void>();
  const auto query = [](state::State& state) -> state::Result<bool> {
    const auto progress = state.value_of(go_import_key);
    if (!progress) return progress.error();
    if (*progress) return **progress == "begun";
    TRY_ASSIGN(const auto instances, state.all<state::InstanceRecord>());
    return instances.empty();
  };
  CO_TRY_ASSIGN(const auto is_due, co_await client_.ask(query));
  if (!is_due) co_return state::Result<void>();
  auto commands = tables_->commands;
  commands.insert(commands.begin(), state::PutKeyValue{{go_import_key, "begun"}});
  commands.emplace_back(state::PutKeyValue{{go_import_key, "done"}});
  auto applied = co_await apply_in_batches(client_, commands, group::Proposer::leader);
  if (!applied) co_return applied;
  log_info("imported {} from the Go program's data on this node, which is unchanged", tables_->summary);
  co_await wait_for_other_nodes();
  co_return applied;
}

// Without their downtimes, a master that the Go program has replaced could be recovered again.
boost::asio::awaitable<void> GoMigration::wait_for_other_nodes() {
  auto missing = configuration_.raft.nodes;
  for (int polls = 0; !missing.empty() && polls < polls_for_nodes;) {
    auto key = go_import_key_of(missing.back());
    const auto done = co_await stored(std::move(key));
    if (done.empty()) {
      ++polls;
      co_await wait_one_import_poll();
    } else {
      missing.pop_back();
    }
  }
}

boost::asio::awaitable<void> GoMigration::add_lost_servers() {
  std::vector<state::Command> commands;
  for (const auto& command : tables_->commands) {
    const auto* begin = std::get_if<state::BeginDowntime>(&command);
    if (begin != nullptr && begin->downtime.reason == "lost-in-recovery") commands.push_back(command);
  }
  commands.emplace_back(state::PutKeyValue{{go_import_key_of(configuration_.raft.advertise), "done"}});
  const auto applied = co_await apply_in_batches(client_, commands, group::Proposer::anybody);
  if (!applied) {
    log_error("cannot import this node's lost-in-recovery downtimes: {}; set them with begin-downtime",
              applied.error().message());
  }
}

boost::asio::awaitable<void> GoMigration::reconcile() {
  if (!tables_) co_return;
  std::string time;
  for (int polls = 0; polls < polls_for_import; polls += group_.status().is_part_of_quorum ? 1 : 0) {
    time = co_await stored(go_import_time_key);
    if (!time.empty()) break;
    co_await wait_one_import_poll();
  }
  constexpr auto remedy = "repeat the missing changes, or see \"Importing again\" in migrate.md";
  const auto imported_at = parse_number<std::int64_t>(time);
  if (!imported_at) {
    if (is_first_start_) log_warning("the group has not imported the Go program's data that this node has; {}", remedy);
    co_return;
  }
  const auto heartbeat = co_await stored(go_import_heartbeat_key);
  auto own_key = go_import_key_of(configuration_.raft.advertise);
  const auto done = co_await stored(std::move(own_key));
  const auto newer_by = tables_->active_at - parse_number<std::int64_t>(heartbeat).value_or(0);
  const bool is_migrating =
      configuration_.raft.enabled && done.empty() && tables_->read_at - *imported_at < migration_seconds;
  if (is_migrating ? newer_by > migration_seconds : tables_->active_at > *imported_at) {
    log_warning(
        "the Go program's data is newer than what was imported, so downtimes, aliases, tags and the recovery switch "
        "may differ; {}",
        remedy);
  }
  if (is_migrating && newer_by > -migration_seconds) co_await add_lost_servers();
}

}  // namespace orchestrator
