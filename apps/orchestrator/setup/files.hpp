// The configurations and certificates that setup writes.
#pragma once

#include "setup/plan.hpp"

namespace orchestrator::setup {

// Those of an earlier run in the output directory, or else new ones. Errors: that configuration cannot be used.
[[nodiscard]] Result<Accounts> find_accounts(const Options& options);

struct FilesPlan {
  Steps steps;                    // for the files that are missing
  std::string configuration;      // of the first node, without passwords
  std::vector<std::string> kept;  // configurations that exist and differ from the plan
};
[[nodiscard]] FilesPlan plan_files(const Cluster& cluster, const Options& options, const Accounts& accounts,
                                   const std::string& durability);

}  // namespace orchestrator::setup
