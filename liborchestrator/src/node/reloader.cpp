// A configuration with errors changes nothing.
#include "node/reloader.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <span>
#include <string_view>

#include "configuration/secret_files.hpp"
#include "logging/log.hpp"

namespace orchestrator {
namespace {

// The keys that Settings::with_private_socket() sets.
constexpr std::array<std::string_view, 3> private_socket_keys{"ListenSocket", "UseSSL", "UseMutualTLS"};

void log_diagnostics(const Diagnostics& diagnostics) {
  for (const auto& diagnostic : diagnostics) {
    log(level_of(diagnostic.severity), {}, diagnostic.to_log_message());
  }
}

}  // namespace

std::string Reloader::reload(const std::filesystem::path& extra_file) {
  auto files = settings_.files;
  if (!extra_file.empty()) {
    files.paths.push_back(extra_file);
  }
  on_state_(NodeState::reloading);
  auto errors = take_configuration(load_configuration(files, process_environment()));
  on_state_(NodeState::ready);
  return errors;
}

std::string Reloader::replace(const SettingsData& settings) {
  on_state_(NodeState::reloading);
  settings_.files = settings.files;
  auto errors = take_configuration({.configuration = settings.configuration, .diagnostics = settings.diagnostics});
  on_state_(NodeState::ready);
  return errors;
}

std::string Reloader::take_configuration(LoadOutcome loaded) {
  auto& current = settings_.configuration;
  const auto overridden = settings_.has_private_socket ? std::span<const std::string_view>(private_socket_keys)
                                                       : std::span<const std::string_view>();
  auto outcome = as_reload_of(current, std::move(loaded), overridden);
  log_diagnostics(outcome.diagnostics);
  if (!outcome.configuration) {
    log_error("the configuration cannot be used; orchestrator keeps its configuration");
    return SettingsError{outcome.diagnostics}.message();
  }
  outcome.configuration->kv.own_stores = current.kv.own_stores;
  outcome.configuration->ports = current.ports;
  keep_previous_accounts(current, *outcome.configuration);
  current = *outcome.configuration;
  restart_keys_ = outcome.restart_keys;
  on_changed_();
  log_info("the configuration was read again");
  return {};
}

std::string Reloader::check() const {
  const auto loaded = load_configuration(settings_.files, process_environment());
  return loaded.configuration ? "" : SettingsError{loaded.diagnostics}.message();
}

void Reloader::follow_secret_files() {
  auto next = settings_.configuration;
  const auto [changed, lost] = read_secret_files(next);
  for (const auto& path : lost) {
    if (!lost_files_.contains(path)) {
      log_warning(
          "the secret file {} is empty or cannot be read; its last value is used, but a reload or restart needs the "
          "file",
          path);
    }
  }
  lost_files_ = lost;
  if (!changed.empty()) {
    keep_previous_accounts(settings_.configuration, next);
    settings_.configuration = std::move(next);
    on_changed_();
    log_info("a new secret was read from {}", fmt::join(changed, ", "));
  }
}

// A caller of the API must not make the server read just any file: it would run the hooks in it.
std::string Reloader::reload_as_asked(const std::string& file) {
  const auto& paths = settings_.files.paths;
  const bool is_read = std::ranges::contains(paths, std::filesystem::path(file));
  if (file.empty() || is_read) {
    return reload();
  }
  std::error_code error;
  const auto path = std::filesystem::canonical(file, error);
  const auto has_it = [&](const std::string& directory) {
    const auto root = std::filesystem::canonical(directory, error);
    return !error && std::ranges::mismatch(root, path).in1 == root.end();
  };
  if (error || !std::filesystem::is_regular_file(path, error) ||
      std::ranges::none_of(settings_.configuration.general.extra_config_directories, has_it)) {
    return file + " is not among the files that this server was started with, nor a file in ExtraConfigDirectories";
  }
  return reload(path);
}

}  // namespace orchestrator
