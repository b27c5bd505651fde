// The warnings of check-config about settings that are valid but prevent failovers or leave the server open.
#pragma once

#include "configuration/configuration.hpp"
#include "orchestrator/diagnostic.hpp"

namespace orchestrator {

// Blocks for the file system, where it looks for the programs of hooks.
[[nodiscard]] Diagnostics advice_on(const Configuration& configuration);

}  // namespace orchestrator
