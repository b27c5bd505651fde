// Finds in the picture what a recovery is about: the lost server, who may take its place, where its replicas may go.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "policy/cluster_record.hpp"
#include "topology/analysis.hpp"
#include "topology/failure_detector.hpp"
#include "topology/recovery/intermediate_master_recovery.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// When a planned operation last had each server to itself, by this node's clock; the maximum while it still has.
// For a holder of acknowledged commits, also when an operation or a recovery last read it.
using OperationTimes = std::map<InstanceKey, SystemTime>;

// One moment of the fleet. Topology and annotations are not null.
struct FleetView {
  std::shared_ptr<const Topology> topology;
  AnnotationsPtr annotations;
  SystemTime now{};
  std::shared_ptr<const ClusterRecords> records{};      // the present ones; may be null
  std::shared_ptr<const OperationTimes> operated_at{};  // likewise
  std::shared_ptr<const MemberNotes> notes = std::make_shared<const MemberNotes>();
  bool are_recoveries_disabled = false;  // as the global switch was last read

  // Null for an unknown server.
  [[nodiscard]] const Node* find(const InstanceKey& server) const {
    const auto index = topology->find(server);
    return index ? &topology->node(*index) : nullptr;
  }

  [[nodiscard]] const MemberNote& note_on(const InstanceKey& server) const {
    return supervisor::note_on(*notes, server);
  }

  [[nodiscard]] bool was_operated_since(const InstanceKey& server, SystemTime time) const {
    return operated_at && operated_at->contains(server) && operated_at->at(server) >= time;
  }

  // An empty one if the cluster has none.
  [[nodiscard]] const ClusterRecord& record_of(const ClusterId& cluster) const {
    static const ClusterRecord none;
    return records && records->contains(cluster) ? records->at(cluster) : none;
  }
};

struct FailureDetails {
  const Finding& finding;
  const SupervisorPolicy& settings;
  // What the detector read last of the lost server; nothing when it never answered it.
  std::optional<MasterLastSeen> last_seen{};
  MasterPings pings{};  // of the same detector, for the certificate
  // A listed replica is known to have left the master by a probe since this time, or by ClusterRecord::departed.
  SystemTime probed_since{};
  bool refuses_connections = false;  // Judgement::is_refused
};

// Pure. Policy and uid are left to the caller, but for the co-master that must be promoted, if one must.
[[nodiscard]] recovery::MasterFailure master_failure(const FleetView& view, const FailureDetails& details);
[[nodiscard]] recovery::IntermediateMasterFailure intermediate_master_failure(const FleetView& view,
                                                                              const FailureDetails& details);

}  // namespace topology::supervisor
