// What the longer lists of the state can be asked for.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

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

struct OperationQuery {
  std::optional<std::string> id{};
  std::optional<std::string> cluster_id{};
  bool is_running = false;  // only those that have not ended
  Page page{};
};

struct EventPage {
  std::uint64_t latest = 0;     // the id of the newest event that there is
  std::vector<Event> events{};  // the oldest first, at most 1,000
};

}  // namespace orchestrator::state
