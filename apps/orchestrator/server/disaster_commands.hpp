// The commands restore and refound, which prepare the data of a stopped node.
#pragma once

#include <filesystem>
#include <string>

#include "configuration/configuration.hpp"
#include "group/group.hpp"

namespace orchestrator {

// Both block, and return a report for the operator. The context of an error names the cause and the remedy.

// Makes a node without a log the only voter of a new group that has the backup's state.
[[nodiscard]] group::Result<std::string> restore_backup(const Configuration& configuration,
                                                        const std::filesystem::path& file);

// Makes a node whose group has lost its majority the only voter of a new group that has the node's state.
[[nodiscard]] group::Result<std::string> refound_group(const Configuration& configuration);

}  // namespace orchestrator
