// Finds a member that may have been the master since the recorded one, although no leader has seen that.
#pragma once

#include <span>
#include <string>

#include "cluster/readings.hpp"
#include "topology/durability.hpp"

namespace topology::cluster {

struct UnseenSuccessor {
  InstanceKey key;
  std::string problem;  // "db3 may have replaced db1, which lacks …"
};

// Pure. Transactions that the master lacks are errant, unless something else shows that the master has changed: their
// holder has no source, or is a listed replica below another server. `suspects` are
// further servers that may have been made writable.
[[nodiscard]] std::optional<UnseenSuccessor> find_unseen_successor(const Readings& readings,
                                                                   const CommitHolders& holders,
                                                                   std::span<const InstanceKey> suspects = {});

}  // namespace topology::cluster
