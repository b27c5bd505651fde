// What the state remembers of each cluster's protection, as rows of its key_value table.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "health/verdict.hpp"
#include "state/command.hpp"

namespace orchestrator::api {

inline constexpr std::string_view protection_prefix = "protection/";

using ProtectionRecords = std::map<topology::ClusterId, Protection>;

struct FleetHealth {
  std::vector<HealthVerdict> verdicts{};
  ProtectionRecords records{};  // of all clusters, also forgotten ones
  // Their masters as last recorded, by which any leader finds the cluster that has absorbed one of them.
  std::map<topology::ClusterId, topology::InstanceKey> masters{};
  bool may_be_outdated = false;  // an operator was changing a record meanwhile
};

// Protection::none removes the record.
[[nodiscard]] state::Command record_protection(const topology::ClusterId& cluster, Protection protection);
// An invalid key removes the record.
[[nodiscard]] state::Command record_master(const topology::ClusterId& cluster, const topology::InstanceKey& master);

// Of the rows below protection_prefix; without verdicts.
[[nodiscard]] FleetHealth recorded_health(const std::vector<state::KeyValue>& rows);

}  // namespace orchestrator::api
