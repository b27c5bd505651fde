// Taking servers out of service, and returning them.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "topology/instance_key.hpp"

namespace topology::supervisor {

struct DrainOptions {
  bool dry_run = false;
  // The overrides of the drain's own checks, and of the operations that it runs; see topology/refusal.hpp.
  bool force = false;
  bool accept_data_loss = false;
  std::vector<std::string> allow{};
  std::string owner{};                                     // of the downtime
  std::chrono::seconds duration = std::chrono::hours(24);  // of the downtime; the drain outlasts it
  std::chrono::seconds timeout = std::chrono::minutes(9);  // of an undrain, for the servers to start and catch up
  // As in operations::Request:
  std::string tag{};
  std::string id{};
  std::string expected_topology{};
};

struct DrainReport {
  std::vector<InstanceKey> servers{};  // sources before their replicas
  std::vector<std::string> steps{};    // that were begun or, in a dry run, would be
  std::vector<std::string> warnings{};
  std::string topology_version{};  // see operations::Report
};

}  // namespace topology::supervisor
