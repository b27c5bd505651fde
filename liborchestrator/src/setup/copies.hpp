// What a copy of a server needs, and the commands that provide it.
#pragma once

#include "setup/installation.hpp"

namespace orchestrator::setup {

// Why a copy of the master to this server would fail; "" if nothing is known against it. The running node, if there is
// one, checks its own access to both hosts. `donor` is the master by the node's name for it.
[[nodiscard]] std::string find_copy_obstacle(Cluster& cluster, const Options& options, const Installation& installation,
                                             const InstanceKey& donor, const InstanceKey& server);

// The shell commands that let orchestrator-rebuild-mariadb reach the hosts of these servers, for people.
[[nodiscard]] std::string describe_ssh_preparation(const std::vector<InstanceKey>& servers);

}  // namespace orchestrator::setup
