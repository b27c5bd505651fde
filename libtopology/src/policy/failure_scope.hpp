// Finds in the picture what a recovery is about: the lost server, who may take its place, where its replicas may go.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>

#include "policy/cluster_record.hpp"
#include "policy/overdue_probe.hpp"
#include "safety/admission.hpp"
#include "topology/analysis.hpp"
#include "topology/failure_detector.hpp"
#include "topology/recovery/intermediate_master_recovery.hpp"
#include "topology/recovery/master_recovery.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

// The last change that this leader has made on a server. An operation's reading of a relay log counts as a change,
// because it also makes earlier probes outdated.
struct LastChange {
  SystemTime at{};                   // by this node's clock
  bool is_in_progress = false;       // an operation has an exclusive lock on the server
  bool is_promotion = false;         // until a later probe has succeeded
  std::set<ClusterId> awaited_by{};  // a recovery of these clusters first waits for a later probe
};
using LastChanges = std::map<InstanceKey, LastChange>;
// As last read. Those of a master outlast its failure.
using KnownLogins = std::map<InstanceKey, mysql::LoginRules>;

// One moment of the fleet. Topology and annotations are not null.
struct FleetView {
  std::shared_ptr<const Topology> topology;
  AnnotationsPtr annotations;
  SystemTime now{};
  std::shared_ptr<const ClusterRecords> records{};  // the present ones; may be null
  std::shared_ptr<const LastChanges> changes{};     // likewise
  std::shared_ptr<const MemberNotes> notes = std::make_shared<const MemberNotes>();
  bool are_recoveries_disabled = false;         // as the global switch was last read
  std::shared_ptr<const KnownLogins> logins{};  // may be null
  std::shared_ptr<const SiteAnswers> sites = std::make_shared<const SiteAnswers>();

  // Null for an unknown server.
  [[nodiscard]] const Node* find(const InstanceKey& server) const {
    const auto index = topology->find(server);
    return index ? &topology->node(*index) : nullptr;
  }

  [[nodiscard]] const MemberNote& note_on(const InstanceKey& server) const {
    return supervisor::note_on(*notes, server);
  }

  // The server has been probed.
  [[nodiscard]] safety::LoginFacts login_facts(const Instance& server) const {
    return {server, logins && logins->contains(server.key) ? &logins->at(server.key) : nullptr};
  }

  // The maximum while a change is in progress.
  [[nodiscard]] SystemTime changed_at(const InstanceKey& server) const {
    if (!changes || !changes->contains(server)) return SystemTime::min();
    return changes->at(server).is_in_progress ? SystemTime::max() : changes->at(server).at;
  }

  // Null until the server has answered a probe that began after its last change.
  [[nodiscard]] const Node* current_probe(const InstanceKey& server) const {
    return probe_since(*topology, server, changed_at(server));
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
