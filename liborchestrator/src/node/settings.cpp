// Loads the configuration for a node on this machine.
#include "orchestrator/settings.hpp"

#include "configuration/key.hpp"
#include "node/go_state.hpp"
#include "node/local_access.hpp"
#include "node/settings_data.hpp"
#include "node/state_directories.hpp"
#include "settings/raft_addresses.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator {
namespace {

LoadOutcome load_for_this_host(const ConfigurationFiles& files) {
  auto outcome = load_configuration(files, process_environment());
  settle_raft_addresses(outcome, system_network());
  return outcome;
}

// What keeps a node from starting although its configuration can be used.
Diagnostics examine_state(const Configuration& configuration) {
  auto diagnostics = examine_state_directories(configuration);
  if (configuration.backend.kind != BackendKind::sqlite) return diagnostics;
  if (const auto examined = state::examine_sqlite(sqlite_state_file(configuration)); !examined) {
    diagnostics.push_back({Severity::error, {}, "SQLite3DataFile", 0, 0, examined.error().message()});
  }
  return diagnostics;
}

SettingsResult load_settings(const ConfigurationFiles& files) {
  auto outcome = load_for_this_host(files);
  if (!outcome.configuration) return SettingsError{std::move(outcome.diagnostics), outcome.log_format};
  return SettingsData{std::move(*outcome.configuration), files, std::move(outcome.diagnostics)}.to_settings();
}

}  // namespace

std::string SettingsError::message() const {
  std::string errors;
  for (const auto& one : diagnostics) {
    if (one.severity == Severity::error) errors += (errors.empty() ? "" : "; ") + one.to_string();
  }
  return errors;
}

SettingsResult Settings::load(const std::filesystem::path& file) {
  return load_settings(only_configuration_file(file));
}

SettingsResult Settings::load_default_files() {
  return load_settings(default_configuration_files());
}

SettingsResult Settings::parse(std::string_view json) {
  return load_settings({.paths = {}, .text = std::string(json)});
}

std::filesystem::path private_socket(const Configuration& configuration) {
  const auto local = local_socket(configuration);
  return local.empty() ? local : local.parent_path() / "api.socket";
}

SettingsResult Settings::with_private_socket() const {
  const auto refusal = [this](const char* message) {
    return SettingsError{{{Severity::error, {}, {}, 0, 0, message}}, log_format()};
  };
  auto data = *data_;
  auto& configuration = data.configuration;
  if (configuration.raft.enabled) {
    return refusal("the nodes of a group need HTTP; start this one with: orchestrator http");
  }
  configuration.http.listen_socket = private_socket(configuration).string();
  if (configuration.http.listen_socket.empty()) {
    return refusal("continuous needs a directory for its socket: name a writable one in SQLite3DataFile");
  }
  configuration.api_tls.use_ssl = configuration.api_tls.use_mutual_tls = false;
  data.has_private_socket = true;
  return data.to_settings();
}

const Diagnostics& Settings::diagnostics() const noexcept {
  return data_->diagnostics;
}

LogFormat Settings::log_format() const noexcept {
  return data_->configuration.general.log_format;
}

bool Settings::logs_debug() const noexcept {
  return data_->configuration.general.debug;
}

bool Settings::logs_to_syslog() const noexcept {
  return data_->configuration.general.enable_syslog;
}

std::string Settings::dump() const {
  return dump_configuration(data_->configuration);
}

ConfigurationFiles configuration_files(const std::filesystem::path& file) {
  return file.empty() ? default_configuration_files() : only_configuration_file(file);
}

std::filesystem::path default_configuration_file() {
  return default_configuration_files().paths.front();
}

ConfigurationCheck check_configuration(const std::filesystem::path& file) {
  auto outcome = load_for_this_host(configuration_files(file));
  if (outcome.configuration) {
    std::ranges::move(examine_state(*outcome.configuration), std::back_inserter(outcome.diagnostics));
  }
  return {outcome.diagnostics, report_of(outcome)};
}

std::vector<KeyDescription> describe_configuration() {
  const Configuration defaults;
  std::vector<KeyDescription> keys;
  for (const auto& section : configuration_sections()) {
    for (const auto& key : section.keys) {
      keys.push_back({section.title, key.name, key.meaning, key.field.type, "", key.effect == Effect::honoured,
                      key.reload == Reload::restart});
      key.field.print(defaults, keys.back().default_value);
    }
  }
  return keys;
}

}  // namespace orchestrator
