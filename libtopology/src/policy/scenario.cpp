// Builds a topology of one cluster, and analyzes it.
#include "policy/scenario.hpp"

#include <algorithm>

namespace topology::supervisor {
namespace {

constexpr auto assumed = "assumed to be dead";

std::shared_ptr<const Topology> with_deaths(const Cluster& cluster, const std::set<InstanceKey>& dead,
                                            const Topology& fleet) {
  TopologyInputs inputs;
  inputs.alias_overrides[cluster.id] = cluster.alias;
  inputs.masters[cluster.id] = fleet.node(cluster.root).key();
  for (const auto index : cluster.members) {
    auto observation = fleet.node(index).observation;
    if (dead.contains(observation->key)) {
      auto failed = std::make_shared<Observation>(*observation);
      failed->check.last_check_valid = false;
      failed->check.error = assumed;
      observation = std::move(failed);
    }
    inputs.cluster_ids[observation->key] = cluster.id;
    inputs.observations.push_back(std::move(observation));
  }
  return std::make_shared<const Topology>(Topology::build(inputs));
}

AnalysisEvidence evidence_in(const FleetView& view) {
  AnalysisEvidence evidence;
  evidence.now = view.now;
  for (const auto& node : view.topology->nodes()) {
    if (!node.observation->check.last_check_valid) {
      evidence.judgements[node.key()] = {FailureVerdict::dead, assumed};
    }
    if (const auto* const downtime = downtime_of(*view.annotations, node.key(), view.now)) {
      evidence.downtimes[node.key()] = {downtime->owner, downtime->reason, downtime->begins_at, downtime->ends_at};
    }
    if (maintenance_of(*view.annotations, node.key(), view.now) != nullptr) {
      evidence.maintenances.insert(node.key());
    }
  }
  return evidence;
}

}  // namespace

const Finding* Scenario::finding_of(const InstanceKey& server) const {
  const auto found = std::ranges::find(findings, server, &Finding::key);
  return found == findings.end() ? nullptr : &*found;
}

Scenario assume_deaths(const Cluster& cluster, const std::set<InstanceKey>& dead, const FleetView& view,
                       const AnalysisPolicy& policy) {
  if (!policy.include_downtimed) {
    auto complete = policy;
    complete.include_downtimed = true;
    return assume_deaths(cluster, dead, view, complete);
  }
  Scenario scenario{view, {}};
  scenario.view.topology = with_deaths(cluster, dead, *view.topology);
  scenario.findings = analyze(*scenario.view.topology, evidence_in(scenario.view), policy);
  return scenario;
}

}  // namespace topology::supervisor
