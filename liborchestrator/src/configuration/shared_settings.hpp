// The settings that must be the same on all nodes of a group, because any of them may lead.
#pragma once

#include <map>
#include <string>

#include "configuration/configuration.hpp"

namespace orchestrator {

// A digest of each such key's value, by name. Of secrets, paths and store addresses it covers only whether they are
// set. Of hooks, whose arguments may be secret, it covers only the programs.
using SettingDigests = std::map<std::string, std::string>;
[[nodiscard]] SettingDigests shared_settings(const Configuration& configuration);

}  // namespace orchestrator
