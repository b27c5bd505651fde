// What the longer lists of the state can be asked for.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>

#include "state/records.hpp"
#include "topology/supervisor/records.hpp"

namespace orchestrator::state {

using topology::supervisor::Page;
using topology::supervisor::RecoveryNotice;
using topology::supervisor::RecoveryQuery;
using topology::supervisor::RecoveryStage;

// Conditions that are not set do not restrict.
struct AuditQuery {
  std::optional<InstanceKey> instance{};
  Page page{};
  std::optional<Time> since{};
  std::optional<Time> until{};
  std::string text{};  // part of the type, host, cluster name, message or actor
  std::optional<std::string> actor{};
  std::optional<ClusterRecord> cluster{};  // lines with its name or its id; an empty one matches nothing
};

struct DetectionQuery {
  std::optional<std::uint64_t> id{};
  std::optional<std::string> cluster_alias{};
  Page page{};
};

}  // namespace orchestrator::state
