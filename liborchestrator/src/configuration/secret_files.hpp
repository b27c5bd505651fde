// The secrets of a configuration, and their rotation.
#pragma once

#include <array>
#include <set>

#include "configuration/configuration.hpp"

namespace orchestrator {

inline constexpr std::size_t largest_credentials_file = std::size_t{64} * 1024;

// The keys whose value may be "${NAME}" or "${file:/path}".
[[nodiscard]] std::array<std::pair<std::string_view, Secret*>, 10> expandable_secrets(Configuration& values);
// Without the line breaks at the end of a file.
[[nodiscard]] Secret secret_in(std::string text, std::string path);

// Reads the secret files of the keys that a reload may change, and returns the paths of those with a new value. A file
// that is empty, missing or not regular changes nothing. Blocks for the file system.
[[nodiscard]] std::set<std::string> read_secret_files(Configuration& configuration);

// Gives each topology account of `next` the one that it replaces, by the entry's Match.
void keep_previous_accounts(const Configuration& current, Configuration& next);

}  // namespace orchestrator
