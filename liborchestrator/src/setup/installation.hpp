// What earlier runs have left in the output directory, and the group that runs with it.
#pragma once

#include "setup/plan.hpp"

namespace orchestrator::setup {

inline constexpr std::string_view configuration_name = "orchestrator.conf.json";

struct Installation {
  Accounts accounts;                             // for this cluster
  std::optional<Configuration> configuration{};  // of one node; nothing at the first run
  bool is_further = false;                       // that configuration is of other clusters
  bool has_own_login = false;                    // whose accounts or TLS settings this one does not use
};

// Errors: the configuration cannot be used, or contradicts the options.
[[nodiscard]] Result<Installation> find_installation(const Cluster& cluster, const Options& options);

// Has the entry of Servers for a further cluster.
[[nodiscard]] std::filesystem::path entry_file(const Options& options);
[[nodiscard]] bool is_there(const std::filesystem::path& path);

// Has the running group discover, name and protect a further cluster. Returns "" or why the group cannot do so now.
// Errors: an alias conflicts.
[[nodiscard]] Result<std::string> add_to_group(Cluster& cluster, const Options& options,
                                               const Configuration& configuration, const std::string& durability);

}  // namespace orchestrator::setup
