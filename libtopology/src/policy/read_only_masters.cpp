// Reads the picture; the servers themselves are looked at when one is opened.
#include "policy/read_only_masters.hpp"

#include <algorithm>

#include "core/format.hpp"
#include "core/server_start.hpp"
#include "policy/own_settings.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {

namespace {

constexpr std::chrono::minutes just_started{1};
constexpr std::chrono::seconds patience{3};

}  // namespace

std::chrono::seconds read_only_patience(const Topology& topology, const InstanceKey& master) {
  const auto index = topology.find(master);
  const auto* instance = index ? topology.node(*index).instance() : nullptr;
  return instance != nullptr && instance->uptime < just_started ? std::chrono::seconds(0) : patience;
}

std::string rival_of(const Topology& topology, const InstanceKey& master) {
  const auto index = topology.find(master);
  if (!index) {
    return "it is not known any more";
  }
  const auto& cluster = topology.cluster_of(topology.node(*index));
  if (!cluster.claimed_alias.empty()) {
    return "another cluster is called " + cluster.claimed_alias;
  }
  if (const auto promoted = recovery::promoted_elsewhere(topology, master); !promoted.empty()) {
    return "its former replica " + promoted.front().to_string() + " takes writes";
  }
  const auto writable = topology.writable_master(cluster);
  return writable && *writable != *index ? topology.node(*writable).key().to_string() + " takes the writes" : "";
}

safety::WriteFacts facts_of_return(const FleetView& view, const InstanceKey& old_master, const InstanceKey& successor) {
  const auto& topology = *view.topology;
  const auto old_index = topology.find(old_master);
  const auto index = topology.find(successor);
  if (!old_index || !index) {
    return {};
  }
  const auto& node = topology.node(*index);
  const auto state = node.observation->check.last_check_valid
                         ? std::optional(recovery::observed_state(*node.instance()))
                         : std::nullopt;
  if (state && !state->read_only) {
    return {.replaced_by = successor};
  }
  const recovery::Successor newer{successor, state ? &*state : nullptr,
                                  view.record_of(topology.cluster_of(node).id).durability};
  safety::WriteFacts facts;
  for (const auto replica : topology.node(*old_index).replicas) {
    const auto& each = topology.node(replica);
    auto lacked = describe_abandoned_commits(recovery::observed_state(*each.instance()), newer, topology);
    if (!lacked.empty()) {
      facts.abandoned_commits = std::move(lacked);  // it may have returned since its last probe
    } else if (each.observation->check.last_check_valid) {
      return {};  // the failover keeps all that any replica has
    }
  }
  return facts;
}

recovery::ReadOnlyMaster read_only_master(const FleetView& view, const FailureDetails& details) {
  const auto& finding = details.finding;
  recovery::ReadOnlyMaster master;
  master.key = finding.key;
  master.evidence = join(finding.evidence, "; ");
  // The latest reading is from after the restart, and may already lack what an earlier ping saw.
  const auto lost = master_failure(view, details).lost;
  master.last_seen = lost.last_seen.united(details.pings.lost_commits);
  master.was_seen_writable = !std::ranges::all_of(details.pings.answered, &MasterLastSeen::read_only);
  const auto& record = view.record_of(finding.cluster.id);
  master.durability = lost.durability;
  master.last_seen = master.last_seen.united(lost.holders.baseline);
  if (lost.durability == Durability::wait && record.last_writer() == master.key) {
    master.holders = record.holders;
  }
  // The same process has the role that an operator has left it with.
  const bool has_restarted = lost.instance && (record.master != master.key || lost.instance->uptime < just_started ||
                                               !is_same_start(lost.instance->started, record.started));
  const auto own = settings_at(master.key, *view.topology, details.settings);
  if (has_restarted && (own.restores_settings.value_or(details.settings.restores_settings) ||
                        lost.durability != Durability::undeclared)) {
    master.semi_sync = last_source_role(record);
  }
  if (lost.instance) {
    master.identity = identity_of(*lost.instance);
  }
  if (const auto index = view.topology->find(finding.key)) {
    for (const auto replica : view.topology->node(*index).replicas) {
      master.replicas.push_back(view.topology->node(replica).key());
    }
  }
  return master;
}

}  // namespace topology::supervisor
