// What a recovery is of: hooks, records and what comes afterwards depend on it.
#pragma once

#include "topology/analysis.hpp"

namespace topology::supervisor {

enum class RecoveredKind {
  master,               // another server takes its place
  intermediate_master,  // or a member of a replication group: its replicas are moved
  read_only_master,     // it stays the master, and takes writes again
};

[[nodiscard]] inline RecoveredKind kind_of(const Finding& finding) noexcept {
  switch (finding.recovery) {
    case RecoveryKind::intermediate_master:
    case RecoveryKind::group_member:
      return RecoveredKind::intermediate_master;
    case RecoveryKind::non_writeable_master:
      return RecoveredKind::read_only_master;
    case RecoveryKind::none:
    case RecoveryKind::detection_only:
    case RecoveryKind::master:
    case RecoveryKind::co_master:
    case RecoveryKind::locked_semi_sync_master:
    case RecoveryKind::too_many_semi_sync_replicas:
      return RecoveredKind::master;
  }
  return RecoveredKind::master;
}

}  // namespace topology::supervisor
