// Conversion of the configuration's Raft settings.
#pragma once

#include <filesystem>
#include <string>

#include "configuration/configuration.hpp"
#include "group/group.hpp"

namespace orchestrator {

// Where a server without RaftEnabled has its log; empty when it keeps nothing, or has a database and cannot write
// there.
[[nodiscard]] std::filesystem::path lone_log_folder(const BackendSettings& settings);
// All but the name; a node without RaftEnabled is a group of its own.
[[nodiscard]] group::GroupOptions group_options(const Configuration& configuration);
// With the name, which is kept at the first start. Errors: those of group::kept_node_name().
[[nodiscard]] group::Result<group::GroupOptions> named_group_options(const Configuration& configuration,
                                                                     const std::string& hostname);
// This machine's name.
[[nodiscard]] std::string machine_name();

// Whether this node's state is only a copy: it belongs, or will, to a group that has other nodes.
[[nodiscard]] bool has_others(const Configuration& configuration);

// Puts a log that cannot be used away, and says so. From then on the node only joins, and never founds a group: what it
// had may be with the others alone. False when the files cannot be moved.
[[nodiscard]] bool prepare_to_join_anew(const Configuration& configuration);

// HTTPAdvertise, else http or https, the host of RaftAdvertise (of this machine without RaftEnabled) and the port.
[[nodiscard]] std::string own_uri(const Configuration& configuration, const std::string& hostname, std::uint16_t port);

}  // namespace orchestrator
