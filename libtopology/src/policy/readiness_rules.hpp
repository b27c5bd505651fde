// The settings of a server that prevent or spoil a failover of its cluster.
#pragma once

#include <chrono>
#include <optional>
#include <vector>

#include "topology/instance.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// One server and its part in the cluster.
struct JudgedServer {
  const Instance& instance;
  const Instance& master;                             // of the cluster; the instance itself when that is it
  const mysql::FailoverSettings* settings = nullptr;  // null when they are not known
  // What it means when this one cannot be promoted: `prevents` when nobody can; nothing when nobody wants it to be.
  std::optional<ReadinessPoint::Severity> if_unfit{};
  bool is_needed_for_proof = false;            // it acknowledges commits under `wait`
  std::chrono::milliseconds failover_time{0};  // until a master that is merely silent has been replaced
  bool follows_by_markers = false;             // it has no GTIDs, and a failover would use Pseudo-GTID
  const mysql::FailoverSettings* master_settings = nullptr;
  bool needs_proof = false;  // see DurabilityRules
  SystemTime now{};
  // What it means when it cannot be rewound; nothing unless its cluster allows automatic rebuilds.
  std::optional<ReadinessPoint::Severity> if_not_rewound{};
  std::optional<bool> starts_read_only{};  // as the server told before a statement hid that
  bool is_prepared = true;                 // its cluster has a durability, so setup has named the option lines

  [[nodiscard]] bool is_master() const noexcept { return &instance == &master; }
};

// It can find its place in another master's binary log.
[[nodiscard]] bool replicates_by_gtid(const Instance& replica);

// At most one for each rule. Pure.
[[nodiscard]] std::vector<ReadinessPoint> judge_settings(const JudgedServer& server);

}  // namespace topology::supervisor
