// Opens SQLite files and MySQL databases for the state.
#include "node/backend.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <system_error>
#include <utility>

#include "configuration/address.hpp"
#include "group/damaged_log.hpp"
#include "group/node_ports.hpp"
#include "logging/log.hpp"
#include "net/try.hpp"
#include "node/go_import.hpp"
#include "node/go_state.hpp"
#include "node/state_access.hpp"
#include "settings/group_settings.hpp"
#include "state/mysql/mysql_settings.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator {
namespace {

using group::has_log;

state::Result<std::unique_ptr<state::Database>> open_database(const Configuration& configuration,
                                                              const StateOwner& owner) {
  if (configuration.backend.kind == BackendKind::sqlite) {
    return state::open_sqlite({.file = sqlite_state_file(configuration)});
  }
  return state::open_mysql(database_options(configuration, owner));
}

std::string mark_of_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return fmt::format("without-log-{}", std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

// Puts the files of a state away under another name, and says which.
state::Result<std::string> set_file_aside(const std::filesystem::path& file) {
  const std::filesystem::path aside = fmt::format("{}.{}", file.string(), mark_of_now());
  for (const char* part : {"-wal", "-shm", ""}) {
    std::error_code code;
    if (std::filesystem::exists(file.string() + part, code)) {
      std::filesystem::rename(file.string() + part, aside.string() + part, code);
    }
    if (code) {
      return state::Error{code, file.string() + part};
    }
  }
  return aside.string();
}

// The same with tables.
state::Result<std::string> set_tables_aside(const Configuration& configuration, const state::MysqlOptions& options) {
  auto prefix = mark_of_now() + "-";
  std::replace(prefix.begin(), prefix.end(), '-', '_');
  TRY(state::set_mysql_state_aside(options, prefix));
  return fmt::format("tables {}... of {}", prefix, backend_name(configuration));
}

state::Result<std::string> set_aside(const Configuration& configuration, const StateOwner& owner) {
  switch (configuration.backend.kind) {
    case BackendKind::sqlite:
      return set_file_aside(sqlite_state_file(configuration));
    case BackendKind::mysql:
      return set_tables_aside(configuration, database_options(configuration, owner));
  }
  return state::make_error(state::Errc::invalid_argument, backend_name(configuration));
}

state::Result<std::unique_ptr<state::State>> state_in(state::Result<std::unique_ptr<state::Database>> database) {
  if (!database) {
    return database.error();
  }
  return std::make_unique<state::State>(std::move(*database));
}

// Puts what there is of a state away and begins without one.
state::Result<std::unique_ptr<state::State>> begin_anew(const Configuration& configuration,
                                                        const std::filesystem::path& log_folder,
                                                        const StateOwner& owner, const std::string& reason) {
  const bool log_is_lost = !has_log(log_folder);
  if (log_is_lost) {
    const auto noted = group::note_lost_log(log_folder);
    if (!noted) {
      return state::make_error(state::Errc::io_error, noted.error().message());
    }
  }
  TRY_ASSIGN(const auto aside, set_aside(configuration, owner));
  log_warning("{}, so this node {}; the state it had is kept in {}", reason,
              log_is_lost ? "rejoins its group" : "rebuilds its state from log and snapshots", aside);
  return state_in(open_database(configuration, owner));
}

// The log of this server from when it was a group of its own, if it is not what RaftDataDir says: whether the group
// shall begin with what it knew, or this node take what a group knows, only the operator can tell.
state::Result<void> check_earlier_log(const Configuration& configuration, const std::filesystem::path& log_folder) {
  const std::filesystem::path earlier = lone_log_folder(configuration.backend);
  if (!configuration.raft.enabled || has_log(log_folder) || earlier.empty() || !has_log(earlier)) {
    return {};
  }
  return state::make_error(
      state::Errc::invalid_argument,
      fmt::format(
          "RaftDataDir: {0} has no log, but {1} has that of this server from before RaftEnabled. If the group "
          "shall begin with what this server knows, move {1} to {0} (mv -T); if this server shall join a group and "
          "take what that knows, remove {1}",
          log_folder.string(), earlier.string()));
}

}  // namespace

state::MysqlOptions database_options(const Configuration& configuration, const StateOwner& owner) {
  auto options = state::mysql_options(configuration.backend);
  const auto listened = parse_listen_address(configuration.http.listen_address);
  options.node = owner.hostname;
  options.uri = own_uri(configuration, owner.hostname, listened ? listened->port : 0);
  options.lease_status = owner.lease;
  options.on_warning = log_from_any_thread(LogLevel::warning);
  return options;
}

std::string backend_name(const Configuration& configuration) {
  const auto& settings = configuration.backend;
  if (settings.kind == BackendKind::sqlite) {
    return sqlite_state_file(configuration);
  }
  return fmt::format("mysql://{}@{}/{}", settings.user, to_text({settings.host, settings.port}), settings.database);
}

state::Result<std::string> set_state_aside(const Configuration& configuration, const std::string& hostname) {
  const StateOwner owner{hostname, std::make_shared<state::LeaseStatus>([] {})};
  auto opened = state_in(open_database(configuration, owner));
  if (opened) {
    const auto applied = (*opened)->applied();
    if (applied && *applied == 0) {
      return std::string();
    }
    opened->reset();
  } else if (opened.error().code != state::Errc::incomplete && opened.error().code != state::Errc::corrupt) {
    return opened.error();
  }
  return set_aside(configuration, owner);
}

state::Result<std::unique_ptr<state::State>> open_empty_state(const Configuration& configuration,
                                                              const std::string& hostname) {
  return state_in(open_database(configuration, {hostname, std::make_shared<state::LeaseStatus>([] {})}));
}

state::Result<std::unique_ptr<state::State>> open_state(const Configuration& configuration,
                                                        const std::filesystem::path& log_folder,
                                                        const StateOwner& owner) {
  TRY(check_earlier_log(configuration, log_folder));
  const bool can_be_made_anew = has_log(log_folder) || has_others(configuration);
  auto opened = state_in(open_database(configuration, owner));
  if (!opened) {
    const bool is_incomplete = opened.error().code == state::make_error_code(state::Errc::incomplete);
    const std::string reason = opened.error().message();
    return is_incomplete && can_be_made_anew ? begin_anew(configuration, log_folder, owner, reason) : std::move(opened);
  }
  TRY_ASSIGN(const auto applied, (*opened)->applied());
  if (applied == 0 && !has_log(log_folder) && configuration.backend.kind == BackendKind::mysql) {
    const auto imported = import_go_schema(**opened, configuration);
    if (!imported) {
      return state::Error{imported.error().code, "cannot import the Go program's state: " + imported.error().context};
    }
    if (!imported->empty()) {
      log_warning("{}", *imported);
    }
  }
  if (applied == 0 || has_log(log_folder) || takes_turns(configuration)) {
    return opened;
  }
  if (!can_be_made_anew) {
    return state::make_error(state::Errc::invalid_argument,
                             fmt::format("{} has a state, but {} has no log of it; put that directory back, or remove "
                                         "the state to begin without it",
                                         backend_name(configuration), log_folder.string()));
  }
  opened->reset();
  return begin_anew(configuration, log_folder, owner, log_folder.string() + " has no log");
}

}  // namespace orchestrator
