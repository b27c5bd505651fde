// Connects the supervisor with the groups of the sites that its clusters are paired with.
#pragma once

#include "configuration/service_settings.hpp"
#include "topology/supervisor/ports.hpp"

namespace orchestrator {

// The port keeps one client for each link. It is confined to the supervisor's executor.
[[nodiscard]] topology::supervisor::SitePort other_groups(const ApiTlsSettings& own);

}  // namespace orchestrator
