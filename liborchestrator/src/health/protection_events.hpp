// Turns changes of a cluster's protection into records and audit entries.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "health/records.hpp"

namespace orchestrator::api {

struct ProtectionEvent {
  topology::ClusterInfo cluster{};
  Protection protection = Protection::none;
  std::string type{};  // of the audit entry; "" when there is none, as for a first record
  std::string message{};
  topology::InstanceKey master{};  // invalid when the cluster has ended
};

// A change counts when two checks in a row have seen it, so that the steps of a takeover raise nothing. No I/O.
class ProtectionEvents {
 public:
  // Returns an event again until `health.records` has it.
  [[nodiscard]] std::vector<ProtectionEvent> check(const FleetHealth& health, const topology::Topology& topology);

 private:
  void add_vanished(const topology::ClusterId& id, const FleetHealth& health, const topology::Topology& topology,
                    std::vector<ProtectionEvent>& events) const;

  ProtectionRecords pending_;
  std::map<topology::ClusterId, topology::ClusterInfo> last_seen_;
};

[[nodiscard]] std::vector<state::Command> commands_for(const std::vector<ProtectionEvent>& events, state::Time now);

}  // namespace orchestrator::api
