// Reads the picture; the servers themselves are looked at when one is opened.
#include "policy/read_only_masters.hpp"

#include <algorithm>

#include "core/message_text.hpp"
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
  master.rules = lost.rules;
  master.last_seen = master.last_seen.united(lost.holders.baseline);
  if (lost.rules.needs_proof && record.last_writer() == master.key) {
    master.holders = record.holders;
  }
  // The same process has the role that an operator has left it with. Not so where a proof is needed: an interrupted
  // fence also leaves a server read-only with semi-sync off.
  const bool has_restarted = lost.instance && (record.master != master.key || lost.instance->uptime < just_started ||
                                               !is_same_start(lost.instance->started, record.started));
  const auto own = settings_at(master.key, *view.topology, details.settings);
  if ((has_restarted || record.needs_proof()) &&
      (own.restores_settings.value_or(details.settings.restores_settings) || lost.rules.manages_semi_sync)) {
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

std::optional<cluster::UnseenSuccessor> unseen_successor_of(const Node& master, const ClusterRecord& record,
                                                            const Topology& topology,
                                                            std::vector<InstanceKey> suspects) {
  const auto acknowledges = [&](NodeIndex index) { return recovery::is_acknowledging(topology.node(index)); };
  if (!master.observation->check.last_check_valid) {
    return std::nullopt;
  }
  const bool is_writer = record.last_writer() == master.key();
  const bool is_former_master = !is_writer && record.needs_proof() && record.find_replica(master.key()) == nullptr;
  if (master.instance()->read_only ? !is_writer && !record.is_unconfirmed()
                                   : !is_former_master || std::ranges::any_of(master.replicas, acknowledges)) {
    return std::nullopt;
  }
  if (record.is_unconfirmed()) {
    suspects.insert(suspects.end(), record.members.begin(), record.members.end());
  } else if (is_former_master) {
    suspects = {record.last_writer()};
  }
  const auto read = [&topology](const InstanceKey& key) { return cluster::last_probe(topology, key); };
  return find_unseen_successor(cluster::Readings(topology, master.key(), {}, read),
                               is_writer ? record.holders : CommitHolders(), suspects);
}

}  // namespace topology::supervisor
