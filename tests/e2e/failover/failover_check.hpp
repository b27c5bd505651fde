// Judges what happened to a cluster: whatever a failover may never do is a fault.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "failover/history.hpp"

namespace e2e {

struct FailoverLimits {
  // How long Consul may name a master that is down, while another server could take its place.
  std::chrono::milliseconds named_while_down{20'000};
  // How long after a master is well again a failover that had begun before may still show.
  std::chrono::milliseconds aftermath{5'000};
  // A shorter silence is no reason for a failover: MasterPingTimeoutMilliseconds.
  std::chrono::milliseconds shortest_silence{1'000};
  // How long a replaced master that can be reached may accept writes: the documented second, and one for a busy
  // machine.
  std::chrono::milliseconds fence_delay{2'000};
  // How long a group needs for a new leader, and a certificate to learn of what its old master has written.
  std::chrono::milliseconds reaction{5'000};
};

// One sentence for each fault; none is what a test wants. Pure. Rows may be missing after a recovery, unless its
// certificate says that none is.
[[nodiscard]] std::vector<std::string> faults_of(const ClusterHistory& history, Time now,
                                                 const FailoverLimits& limits = {});

// How many acknowledged rows are missing, by the verdict of the recovery that lost them ("no certificate": it had
// none).
[[nodiscard]] std::map<std::string, std::size_t> missing_rows(const ClusterHistory& history);

}  // namespace e2e
