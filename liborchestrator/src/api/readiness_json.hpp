// Writes whether clusters could fail over as JSON.
#pragma once

#include <string>
#include <vector>

#include "api/readiness.hpp"
#include "health/verdict.hpp"
#include "topology/supervisor/order.hpp"

namespace orchestrator::api {

[[nodiscard]] std::string verdict_json(const HealthVerdict& verdict);
// A list, also of one cluster.
[[nodiscard]] std::string readiness_json(const std::vector<HealthVerdict>& verdicts);

}  // namespace orchestrator::api
