// Turns the settings of failure detection and recovery into the policies of libtopology.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "configuration/configuration.hpp"
#include "topology/supervisor/policy.hpp"

namespace orchestrator {

// Whether the filters (RecoverMasterClusterFilters and the like) take a cluster in: "*", its name or alias,
// "alias=TEXT", "alias~=PATTERN", or a pattern found in its name.
using ClusterFilter = std::function<bool(const topology::Cluster&)>;
[[nodiscard]] ClusterFilter cluster_filter(const std::vector<std::string>& filters);
// The clusters whose entry has Protect. Unlike a filter, that ends with `unprotect`.
[[nodiscard]] ClusterFilter protected_by_entry(const Configuration& configuration);
// Those whose entry has a Durability.
[[nodiscard]] ClusterFilter has_durability(const Configuration& configuration);

[[nodiscard]] topology::supervisor::SupervisorPolicy supervisor_policy(const Configuration& configuration);

// One login for each of a cluster's ClientAddresses. Empty if no cluster has any.
using ClientLogins = std::function<std::vector<topology::mysql::ConnectOptions>(const topology::Cluster&)>;
[[nodiscard]] ClientLogins client_logins(const Configuration& configuration);

}  // namespace orchestrator
