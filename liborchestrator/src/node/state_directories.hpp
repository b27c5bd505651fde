// Looks whether a server can keep its state where the configuration says.
#pragma once

#include <filesystem>
#include <string>

#include "configuration/configuration.hpp"
#include "orchestrator/diagnostic.hpp"

namespace orchestrator {

// A warning for each directory or file that is missing, or that the user of this process cannot write: with the key
// that names it and the command that mends it. Warnings, because a configuration may be checked on another machine than
// the server's. Changes nothing.
[[nodiscard]] Diagnostics examine_state_directories(const Configuration& configuration);

// The path itself, or the nearest one above it that is there.
[[nodiscard]] std::filesystem::path nearest_existing(std::filesystem::path path);

// What to do about a directory on a read-only mount, where chown cannot help; "" for any other directory.
[[nodiscard]] std::string read_only_remedy(const std::filesystem::path& directory);

}  // namespace orchestrator
