// Runs a benchmark under the durability that `orchestrator setup` declares by default.
#pragma once

#include <stdexcept>
#include <string>

#include "failover/installation.hpp"
#include "wait_until.hpp"

[[nodiscard]] inline e2e::Settings wait_durability() {
  return {{"Clusters", R"([{"Match": "*", "Durability": "wait"}])"}};
}

// The leader first raises the master's semi-sync timeout. A failover before that would wait for an operator.
inline void await_durability(e2e::RunningServer& leader, const std::string& alias) {
  std::string answer;
  const auto is_ready = [&] {
    answer = leader.get("v3/clusters/" + alias + "/readiness").body;
    return answer.find(R"("IsReady":true)") != std::string::npos;
  };
  if (!support::wait_until(is_ready, std::chrono::seconds(60))) throw std::runtime_error("not ready: " + answer);
}
