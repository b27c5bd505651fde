// A configuration with errors changes nothing.
#include "server/reloader.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "server/logging.hpp"

namespace orchestrator {
namespace {

std::string errors_of(const Diagnostics& diagnostics) {
  std::string errors;
  for (const auto& one : diagnostics) {
    if (one.severity == Severity::error) errors += (errors.empty() ? "" : "; ") + one.to_string();
  }
  return errors;
}

}  // namespace

std::string Reloader::reload(const std::filesystem::path& extra_file) {
  auto files = files_;
  if (!extra_file.empty()) {
    files.paths.push_back(extra_file);
  }
  notifier_.on_reloading();
  const auto errors = take_configuration(files);
  notifier_.on_ready();
  return errors;
}

std::string Reloader::take_configuration(const ConfigurationFiles& files) {
  const auto outcome = reload_configuration(configuration_, files, process_environment(), overridden_);
  log(outcome.diagnostics);
  if (!outcome.configuration) {
    spdlog::error("the configuration cannot be used; orchestrator keeps its configuration");
    return errors_of(outcome.diagnostics);
  }
  configuration_ = *outcome.configuration;
  restart_keys_ = outcome.restart_keys;
  on_changed_();
  spdlog::info("the configuration was read again");
  return {};
}

// A caller of the API must not make the server read just any file: it would run the hooks in it.
std::string Reloader::reload_as_asked(const std::string& file) {
  const bool is_read = std::ranges::find(files_.paths, std::filesystem::path(file)) != files_.paths.end();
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
      std::ranges::none_of(configuration_.general.extra_config_directories, has_it)) {
    return file + " is not among the files that this server was started with, nor a file in ExtraConfigDirectories";
  }
  return reload(path);
}

}  // namespace orchestrator
