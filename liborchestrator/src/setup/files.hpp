// The configurations and certificates that setup writes.
#pragma once

#include "setup/enrollment.hpp"

namespace orchestrator::setup {

struct FilesPlan {
  std::string carried;            // what a group takes over from the single node, for people; "" without one
  Steps steps;                    // for the files that are missing
  std::string configuration;      // of the first node, without passwords
  std::string keys_to_set;        // what the operator must add to the files of further nodes, for people
  std::vector<std::string> kept;  // configurations that exist and differ from the plan
};
[[nodiscard]] FilesPlan plan_files(const Cluster& cluster, const Options& options, const Enrollment& enrollment,
                                   const std::string& durability);
// The entry of Servers that makes the nodes protect the cluster.
[[nodiscard]] FilesPlan plan_entry(const Cluster& cluster, const Options& options, const Enrollment& enrollment,
                                   const std::string& durability);
// The keys for rebuilds that the configuration lacks, for people; "" if it has them.
[[nodiscard]] std::string describe_missing_keys(const Cluster& cluster, const Options& options,
                                                const Configuration& configuration);

}  // namespace orchestrator::setup
