// Writes what a recovery did or would do, and the explanation of a cluster, as JSON.
#pragma once

#include <string>
#include <vector>

#include "api/analysis_json.hpp"
#include "api/recoveries.hpp"

namespace orchestrator::api {

[[nodiscard]] std::string verdicts_json(const std::vector<topology::recovery::InstanceVerdict>& verdicts);
[[nodiscard]] std::string outcome_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome);
[[nodiscard]] std::string explanation_json(const Explanation& explanation, const AnalysisView& view);

}  // namespace orchestrator::api
