// What a Settings holds.
#pragma once

#include <filesystem>

#include "configuration/loader.hpp"
#include "orchestrator/settings.hpp"

namespace orchestrator {

struct SettingsData {
  Configuration configuration;
  ConfigurationFiles files;  // a reload reads them again
  Diagnostics diagnostics{};
  bool has_private_socket = false;

  [[nodiscard]] static const SettingsData& of(const Settings& settings) { return *settings.data_; }
  [[nodiscard]] Settings to_settings() const { return Settings(std::make_shared<const SettingsData>(*this)); }
};

// An empty path stands for the default files.
[[nodiscard]] ConfigurationFiles configuration_files(const std::filesystem::path& file);

// See Settings::with_private_socket(). Empty when the node has no directory.
[[nodiscard]] std::filesystem::path private_socket(const Configuration& configuration);

}  // namespace orchestrator
