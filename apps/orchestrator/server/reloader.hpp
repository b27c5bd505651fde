// Reads the configuration of a running server again.
#pragma once

#include <filesystem>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "configuration/loader.hpp"
#include "systemd/service_notifier.hpp"

namespace orchestrator {

// Confined to the server's executor. The configuration, the overridden keys and the notifier outlive it. Each reload
// returns the errors, or "" when the configuration has been replaced and on_changed has been called.
class Reloader {
 public:
  Reloader(Configuration& configuration, ConfigurationFiles files, std::span<const std::string_view> overridden,
           ServiceNotifier& notifier, std::function<void()> on_changed)
      : configuration_(configuration),
        files_(std::move(files)),
        overridden_(overridden),
        notifier_(notifier),
        on_changed_(std::move(on_changed)) {}

  std::string reload(const std::filesystem::path& extra_file = {});
  // The file must be empty, one of the server's, or in one of ExtraConfigDirectories.
  [[nodiscard]] std::string reload_as_asked(const std::string& file);
  // Changed in the files, but read only at start.
  [[nodiscard]] const std::string& restart_keys() const { return restart_keys_; }

 private:
  std::string take_configuration(const ConfigurationFiles& files);

  Configuration& configuration_;
  ConfigurationFiles files_;
  std::span<const std::string_view> overridden_;
  ServiceNotifier& notifier_;
  std::function<void()> on_changed_;
  std::string restart_keys_;
};

}  // namespace orchestrator
