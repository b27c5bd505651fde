// The configurations and certificates that setup writes.
#pragma once

#include "setup/installation.hpp"

namespace orchestrator::setup {

struct FilesPlan {
  std::string carried;            // what a group takes over from the single node, for people; "" without one
  Steps steps;                    // for the files that are missing
  std::string configuration;      // of the first node, without passwords
  std::vector<std::string> kept;  // configurations that exist and differ from the plan
};
[[nodiscard]] FilesPlan plan_files(const Cluster& cluster, const Options& options, const Accounts& accounts,
                                   const std::string& durability);
// The entry of Servers that makes the nodes protect a further cluster.
[[nodiscard]] FilesPlan plan_entry(const Cluster& cluster, const Options& options, const Installation& installation,
                                   const std::string& durability);

}  // namespace orchestrator::setup
