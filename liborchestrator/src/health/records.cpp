// The keys and values are part of the stored format.
#include "health/records.hpp"

namespace orchestrator::api {
namespace {

constexpr std::string_view master_prefix = "protection/master/";

}  // namespace

state::Command record_protection(const topology::ClusterId& cluster, Protection protection) {
  const auto key = std::string(protection_prefix) + cluster;
  if (protection == Protection::none) {
    return state::DeleteKeyValue{key};
  }
  return state::PutKeyValue{{key, std::string(name_of(protection))}};
}

state::Command record_master(const topology::ClusterId& cluster, const topology::InstanceKey& master) {
  const auto key = std::string(master_prefix) + cluster;
  if (!master.is_valid()) {
    return state::DeleteKeyValue{key};
  }
  return state::PutKeyValue{{key, master.to_string()}};
}

FleetHealth recorded_health(const std::vector<state::KeyValue>& rows) {
  FleetHealth health;
  for (const auto& row : rows) {
    if (row.key.starts_with(master_prefix)) {
      if (const auto master = topology::parse_instance_key(row.value)) {
        health.masters.emplace(row.key.substr(master_prefix.size()), *master);
      }
    }
    for (const auto each : {Protection::active, Protection::suspended, Protection::lost, Protection::acknowledged}) {
      if (row.value == name_of(each)) {
        health.records.emplace(row.key.substr(protection_prefix.size()), each);
      }
    }
  }
  return health;
}

}  // namespace orchestrator::api
