// Whether a cluster is whole, as its own servers say.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "failover/database_cluster.hpp"
#include "failover/recorded_recoveries.hpp"

namespace e2e {

struct ClusterState {
  // What keeps it from being whole, a sentence for each server. None: the published master is writable, no other one
  // is, and each of the others replicates all of it or is listed as lost.
  std::vector<std::string> defects{};
  std::size_t master = 0;               // the number of the published one
  std::vector<std::size_t> lost{};      // numbers of those that are listed
  std::vector<std::size_t> wrong{};     // of those that a defect is about
  std::vector<std::size_t> diverged{};  // of the lost ones that have transactions which the master lacks
};

enum class MasterSource { none, allowed };  // a co-master has a source

// Asks the master and every other server that runs and is not excused; one that does not answer within 2 s is a defect.
[[nodiscard]] ClusterState look_at(DatabaseCluster& cluster, const std::string& published,
                                   const std::vector<LostServer>& lost, const std::set<std::string>& excused = {},
                                   MasterSource source = MasterSource::none);

// The rows that clients have written to it.
[[nodiscard]] std::set<std::uint64_t> rows_of(const sandbox::Server& server);

[[nodiscard]] std::string joined(const std::vector<std::string>& sentences);

}  // namespace e2e
