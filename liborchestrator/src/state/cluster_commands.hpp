// The rows of key_value that store `protect` and `pause`. Earlier releases keep them, and do not act on them.
#pragma once

#include <optional>

#include "state/annotations.hpp"
#include "state/command.hpp"

namespace orchestrator::state {

inline constexpr std::string_view cluster_command_prefix = "cluster-command/";

[[nodiscard]] std::string protection_key(const std::string& cluster);
// Nothing deletes the row.
[[nodiscard]] Command protection_command(const std::string& cluster,
                                         const std::optional<Annotations::Protection>& protection);
// Overrides the configuration until the next protection_command(), whose row it shares.
[[nodiscard]] Command unprotection_command(const std::string& cluster, const std::string& owner);
[[nodiscard]] Command pause_command(const std::string& cluster, const std::optional<Annotations::Pause>& pause);
// A row that this release does not understand is left out.
void add_cluster_command(Annotations& annotations, const KeyValue& row);

}  // namespace orchestrator::state
