// A disconnected replica has acknowledged at most what it has received, and at most what its master has later.
#include "policy/holder_relay_logs.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/server_start.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {
namespace {

const Node* measured_node(const Topology& topology, const InstanceKey& key) {
  const auto index = topology.find(key);
  return index && topology.node(*index).instance() != nullptr ? &topology.node(*index) : nullptr;
}

std::set<InstanceKey> servers_to_check(const CommitHolders& holders, const Topology& topology, const Node& master) {
  std::set<InstanceKey> keys(holders.in_baseline.begin(), holders.in_baseline.end());
  for (const auto& holder : holders.replicas) {
    keys.insert(holder.key);
  }
  for (const auto index : replicas_on_any_channel(master)) {
    keys.insert(topology.node(index).key());
  }
  return keys;
}

}  // namespace

void note_refetching(ClusterRecord& record, const Topology& topology, const Topology& earlier,
                     const std::optional<MasterLastSeen>& ping) {
  const auto* const master = measured_node(topology, record.last_writer());
  const auto holders = record.holders;
  for (const auto& holder : holders.replicas) {
    const auto* const before = measured_node(earlier, holder.key);
    const auto* const now = measured_node(topology, holder.key);
    if (master == nullptr || before == nullptr || now == nullptr || before->instance() == now->instance() ||
        !is_same_start(holder.started, now->instance()->started)) {
      continue;
    }
    const auto had = recovery::received_from(*master->instance(), observed_state(*before->instance()));
    if (!observed_state(*now->instance()).received.contains(had)) {
      // A recovery may have marked it after the deletion, so the earlier probe counts in any case.
      const bool needs_ping = ping && !holders.is_in_baseline(holder.key);
      record.observe(recovery::term::RaiseBaseline{needs_ping ? had.united(recovery::pinged_set(*ping)) : had});
    }
  }
}

// The last ping was sent after the one before it had been answered.
void note_restarts(ClusterRecord& record, const FleetView& view, const Topology& earlier,
                   std::span<const MasterLastSeen> pings) {
  const auto* const master = measured_node(*view.topology, record.last_writer());
  if (master == nullptr || pings.size() < 2 || pings.back().read_only) {
    return;
  }
  const auto logged = recovery::pinged_set(pings.back());
  for (const auto& holder : std::vector(record.holders.replicas)) {
    const auto* const node = probe_since(earlier, holder.key, view.changed_at(holder.key));
    const auto seen = node == nullptr ? nullptr : node->observation;
    if (seen != nullptr && !logged.empty() && seen->instance->started > holder.started + start_tolerance &&
        seen->check.last_seen < pings[pings.size() - 2].at) {
      record.observe(recovery::term::Restarted{master->observation->instance, observed_state(*seen->instance), logged});
    }
  }
}

void follow_relay_logs(ClusterRecord& record, const FleetView& view, const Judgement* judgement) {
  const auto& topology = *view.topology;
  const auto* const master = measured_node(topology, record.last_writer());
  if (master == nullptr) {
    return;
  }
  // After an election it is only not probed yet.
  const auto& check = master->observation->check;
  const bool is_unreachable = !check.last_check_valid && check.last_checked != SystemTime();
  for (const auto& key : servers_to_check(record.holders, topology, *master)) {
    const auto* const node = view.current_probe(key);
    const auto seen = node == nullptr ? nullptr : node->observation;
    if (seen != nullptr && (is_unreachable || record.holders.is_in_baseline(key))) {
      const bool has_ended = is_unreachable && judgement != nullptr && judgement->is_refused &&
                             !check.partial_success && seen->check.last_attempted > check.last_checked;
      record.observe(recovery::term::RelayLogRead{master->observation->instance, observed_state(*seen->instance),
                                                  check.last_check_valid, has_ended});
    }
  }
}

}  // namespace topology::supervisor
