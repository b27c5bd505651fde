// Collects what the health verdicts are made from.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "api/health_verdict.hpp"
#include "api/services.hpp"

namespace orchestrator::api {

using ProtectionRecords = std::map<topology::ClusterId, Protection>;

// Stores a record in the state's key_value table; Protection::none deletes it.
[[nodiscard]] state::Command record_protection(const topology::ClusterId& cluster, Protection protection);
// An invalid key removes the record.
[[nodiscard]] state::Command record_master(const topology::ClusterId& cluster, const topology::InstanceKey& master);

struct HealthQuery {
  // Without it, all clusters except single servers that a failover left behind.
  std::optional<topology::ClusterId> cluster{};
  FailoverReadiness::Settings settings = FailoverReadiness::Settings::recent;
  bool is_protected_only = false;  // those that a recovery filter names, or that have lost their protection
};

struct FleetHealth {
  std::vector<HealthVerdict> verdicts{};
  ProtectionRecords records{};  // of all clusters, also forgotten ones
  // Their masters as last recorded, by which any leader finds the cluster that has absorbed one of them.
  std::map<topology::ClusterId, topology::InstanceKey> masters{};
};

// Takes as long, and fails, as FailoverReadiness::readiness() does.
[[nodiscard]] boost::asio::awaitable<topology::Result<FleetHealth>> read_health(const ApiServices& services,
                                                                                HealthQuery query);

// The verdict on one cluster as JSON; "null" if it cannot be had.
[[nodiscard]] boost::asio::awaitable<std::string> read_health_json(const ApiServices& services,
                                                                   topology::ClusterId cluster);

}  // namespace orchestrator::api
