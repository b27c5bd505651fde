// A disconnected replica has acknowledged at most what it has received, and at most what its master has later.
#include "policy/holder_relay_logs.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "core/server_start.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "topology/replication_links.hpp"

namespace topology::supervisor {
namespace {

const Node* measured_node(const Topology& topology, const InstanceKey& key) {
  const auto index = topology.find(key);
  return index && topology.node(*index).instance() != nullptr ? &topology.node(*index) : nullptr;
}

recovery::LostMaster as_lost(const Node& master, const ClusterRecord& record) {
  return {.key = master.key(), .instance = master.observation->instance, .last_seen = {}, .holders = record.holders};
}

// Null unless the server answers, and no operation has read it since.
const Observation* current_probe(const FleetView& view, const Topology& topology, const InstanceKey& key) {
  const auto* const node = measured_node(topology, key);
  const auto* const seen = node == nullptr ? nullptr : node->observation.get();
  return seen != nullptr && seen->check.last_check_valid && !view.was_operated_since(key, seen->check.last_seen)
             ? seen
             : nullptr;
}

// The master has answered since the replica left it. The mark of a replica that is no holder has then served its
// purpose.
void note_departure(CommitHolders& holders, const InstanceKey& replica, const MasterLastSeen& ping) {
  if (std::ranges::count(holders.replicas, replica, &ReplicaProcess::key) == 0) {
    std::erase(holders.in_baseline, replica);
  } else if (!holders.is_in_baseline(replica)) {
    holders.in_baseline.push_back(replica);
    holders.baseline = holders.baseline.united(recovery::pinged_set(ping));
  }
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

bool note_relay_log(ClusterRecord& record, const Topology& topology, const ServerState& replica) {
  const auto* const master = measured_node(topology, record.last_writer());
  if (master == nullptr) {
    return false;
  }
  auto lost = as_lost(*master, record);
  note_relay_log(lost, replica);
  return std::exchange(record.holders, lost.holders) != lost.holders;
}

void note_refetching(ClusterRecord& record, const Topology& topology, const Topology& earlier,
                     const std::optional<MasterLastSeen>& ping) {
  const auto* const master = measured_node(topology, record.last_writer());
  auto& holders = record.holders;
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
      holders.baseline =
          holders.baseline.united(had).united(needs_ping ? recovery::pinged_set(*ping) : TransactionSet());
    }
  }
}

void follow_relay_logs(ClusterRecord& record, const FleetView& view, const Topology& earlier,
                       const std::optional<MasterLastSeen>& ping) {
  const auto& topology = *view.topology;
  const auto* const master = measured_node(topology, record.last_writer());
  if (master == nullptr) {
    return;
  }
  // After an election it is only not probed yet.
  const auto& check = master->observation->check;
  const bool is_unreachable = !check.last_check_valid && check.last_checked != SystemTime();
  // Without enough replicas its log may end in commits that will never be acknowledged.
  const auto acknowledges = [&](NodeIndex each) { return recovery::is_acknowledging(topology.node(each)); };
  const bool commits = ping && !ping->read_only && !record.successor &&
                       std::ranges::count_if(master->replicas, acknowledges) >= record.holders.wait_count;
  auto lost = as_lost(*master, record);
  const auto had_left_at_ping = [&](const Observation* seen) {
    return seen != nullptr && seen->check.last_seen < ping->at && !has_relay_log(observed_state(*seen->instance), lost);
  };
  auto& holders = lost.holders;
  for (const auto& key : servers_to_check(holders, topology, *master)) {
    const auto* const seen = current_probe(view, topology, key);
    if (seen == nullptr) {
      continue;
    }
    const auto state = observed_state(*seen->instance);
    if (is_unreachable) {
      note_relay_log(lost, state);
    } else if (has_relay_log(state, lost)) {
      std::erase(holders.in_baseline, key);
    } else if (commits && (had_left_at_ping(seen) || had_left_at_ping(current_probe(view, earlier, key)))) {
      note_departure(holders, key, *ping);
    }
  }
  record.holders = std::move(holders);
}

}  // namespace topology::supervisor
