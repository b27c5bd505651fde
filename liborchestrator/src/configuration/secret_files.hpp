// The secrets of a configuration, and their rotation.
#pragma once

#include <array>
#include <set>

#include "configuration/configuration.hpp"
#include "topology/error.hpp"

namespace orchestrator {

inline constexpr std::size_t largest_credentials_file = std::size_t{64} * 1024;

// The keys whose value may be "${NAME}" or "${file:/path}".
[[nodiscard]] std::array<std::pair<std::string_view, Secret*>, 10> expandable_secrets(Configuration& values);
// Without the line breaks at the end of a file.
[[nodiscard]] topology::Result<Secret> secret_in(std::string_view bytes, std::string path);

// Sets HookSettings::secrets.
void collect_secrets(Configuration& configuration);

struct SecretFiles {
  std::set<std::string> changed;
  std::set<std::string> lost;  // empty, missing or not regular; their secrets keep their values
};
// Reads the secret files again, and updates the keys that a reload may change. Blocks for the file system.
[[nodiscard]] SecretFiles read_secret_files(Configuration& configuration);

// Gives each topology account of `next` those that it replaces, by the entry's Match.
void keep_previous_accounts(const Configuration& current, Configuration& next);

}  // namespace orchestrator
