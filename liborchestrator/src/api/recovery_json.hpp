// Writes recoveries and failure detections of the state in their legacy JSON form.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "state/records.hpp"
#include "topology/observation.hpp"

namespace orchestrator::api {

// What decides whether a recovery still keeps others of its cluster from starting (IsActive).
struct RecoveryView {
  topology::SystemTime now{};
  std::chrono::seconds block{3600};                      // RecoveryPeriodBlockSeconds
  enum class Times { sql, rfc3339 } times = Times::sql;  // the Go program writes the latter with SQLite
  std::set<std::string> with_hooks{};                    // the UIDs of ended recoveries whose hooks still run
};

// TopologyRecovery. The analysis is what was recorded with the recovery, when that is the JSON of a finding; else as
// much of it as the record's columns say, and the recorded text as its evidence. A master recovery's certificate, which
// is recorded as JSON, is the one key that the legacy form does not have.
[[nodiscard]] std::string recovery_json(const state::Recovery& recovery, const RecoveryView& view);

// Lists, in the order given; [] when there are none.
[[nodiscard]] std::string recoveries_json(const std::vector<state::Recovery>& recoveries, const RecoveryView& view);
// In the same form, as the legacy interface has it. Each names the latest of the recoveries that it has led to.
[[nodiscard]] std::string detections_json(const std::vector<state::Detection>& detections,
                                          const std::vector<state::Recovery>& recoveries = {});
// ReplicationAnalysisChangelog: the detections of each instance, oldest first.
[[nodiscard]] std::string analysis_changelog_json(std::vector<state::Detection> detections);
[[nodiscard]] std::string recovery_steps_json(const std::vector<state::RecoveryStep>& steps);
[[nodiscard]] std::string blocked_recoveries_json(const std::vector<state::BlockedRecovery>& blocked);

}  // namespace orchestrator::api
