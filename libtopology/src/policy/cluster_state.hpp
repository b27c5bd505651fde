// All that the rules of plan() know of one cluster at one moment.
#pragma once

#include "policy/holds.hpp"

namespace topology::supervisor {

// What the fence has found out about an old master.
struct OldMasterReading {
  enum class Need { nothing, fence, detachment, end_of_source_role, rejoin };
  Need need = Need::nothing;   // also while it does not answer
  std::string reason{};        // for a detachment or the end of its role
  bool is_connecting = false;  // to its successor, which it does not reach
};

// Of an old master with its successor.
struct Divergence {
  bool has_extra_transactions = false;
  std::optional<TransactionSet> unacknowledged{};  // by a final LOSSLESS verdict
};

struct OldMaster {
  DeposedMaster deposed;
  OldMasterReading reading{};
  std::optional<Divergence> divergence{};  // read only for an automatic rebuild
};

// The members that should replicate from a cluster, and that the topology may show elsewhere.
struct AbsentMembers {
  std::vector<OldMaster> old_masters{};
  std::vector<InstanceKey> stranded_replicas{};  // see is_stranded()
  std::vector<InstanceKey> diverged_replicas{};  // lost ones with extra transactions, or an unfinished rebuild
};

// The next attempt to get an acknowledgement for a master that waits.
struct Release {
  InstanceKey replica;
  std::size_t earlier_attempts = 0;
};

// What the probes do not show.
struct Readings {
  std::optional<MasterLastSeen> ping{};  // of the master
  bool are_events_read = false;
  bool may_be_replaced = false;  // the server at the top
  bool is_in_flux = false;       // a recovery or an operation is running
  AbsentMembers absent{};
  std::optional<Release> release{};
  std::vector<InstanceKey> silent_replicas{};  // whose probes are overdue; under a write term, or while commits wait
};

// Refers to the arguments of assess(), so it must not be kept across a suspension.
struct ClusterState {
  const Cluster& cluster;
  const FleetView& view;
  const SupervisorPolicy& policy;
  const ClusterRecord& record;
  Intent intent;
  Readings readings;
  const Node* master;  // null unless it answers, takes writes, and is the one on record

  // The server has answered its last probe, has its place in the cluster, and no filter hides it.
  [[nodiscard]] bool is_in_service(const Node& server) const {
    return server.instance() != nullptr && server.observation->check.last_check_valid &&
           !server.matches(policy.analysis.ignore) && (&server == master || !view.note_on(server.key()).lost);
  }
  [[nodiscard]] bool is_silent(const Node& replica) const {
    return std::ranges::count(readings.silent_replicas, replica.key()) > 0;
  }
  // An operator is working on it or on its master, so another server is preferred.
  [[nodiscard]] bool is_reserved(const Node& server) const {
    return is_on_server(hold_on(Activity::repair, server.key(), intent));
  }
};

// Pure.
[[nodiscard]] inline ClusterState assess(const Cluster& cluster, const FleetView& view, const SupervisorPolicy& policy,
                                         Readings readings) {
  const auto& record = view.record_of(cluster.id);
  const auto* const master = serving_master(*view.topology, cluster);
  const bool is_recorded =
      master != nullptr && record.master == master->key() && !readings.may_be_replaced && !record.is_standby();
  return {cluster,
          view,
          policy,
          record,
          intent_of(cluster, view, policy),
          std::move(readings),
          is_recorded ? master : nullptr};
}

}  // namespace topology::supervisor
