// Writes what a recovery did or would do, and the explanation of a cluster, as JSON.
#pragma once

#include <string>
#include <vector>

#include "api/recoveries.hpp"
#include "topology/supervisor/order.hpp"
#include "views/analysis_json.hpp"

namespace orchestrator::api {

[[nodiscard]] std::string outcome_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome);
// Of a planned operation; `source` is the instance's afterwards, or default-made.
[[nodiscard]] std::string report_json(const topology::operations::Request& request, const topology::InstanceKey& source,
                                      topology::operations::Report report);
[[nodiscard]] std::string running_json(const std::vector<topology::supervisor::RunningOperation>& operations);
// `former_masters` and `health` are JSON.
[[nodiscard]] std::string explanation_json(const Explanation& explanation, std::string_view former_masters,
                                           std::string_view health, const AnalysisView& view);
// The "report" of a recovery in /api/v3/.
[[nodiscard]] std::string recovery_report_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome);

}  // namespace orchestrator::api
