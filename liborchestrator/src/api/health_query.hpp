// Collects what the health verdicts are made from.
#pragma once

#include <optional>

#include "api/services.hpp"
#include "health/records.hpp"

namespace orchestrator::api {

struct HealthQuery {
  // Without it, all clusters except single servers that a failover left behind.
  std::optional<topology::ClusterId> cluster{};
  FailoverReadiness::Settings settings = FailoverReadiness::Settings::recent;
  bool is_protected_only = false;  // those that a recovery filter names, or that have lost their protection
};

// Takes as long, and fails, as FailoverReadiness::readiness() does.
[[nodiscard]] boost::asio::awaitable<topology::Result<FleetHealth>> read_health(const ApiServices& services,
                                                                                HealthQuery query);

// The verdict on one cluster as JSON; "null" if it cannot be had.
[[nodiscard]] boost::asio::awaitable<std::string> read_health_json(const ApiServices& services,
                                                                   topology::ClusterId cluster);

// Applies an operator's commands that may change a record of protection. The state has no conditional write, so this
// keeps the leader from overwriting the record with a conclusion from its earlier value.
[[nodiscard]] OperatorStore::Outcome<std::vector<state::Answer>> apply_protection_change(
    const ApiServices& services, std::vector<state::Command> commands);

}  // namespace orchestrator::api
