// Analyzes the fleet, or its clusters with failures, and passes each finding on to failure_responses.cpp.
#include <algorithm>
#include <optional>

#include "core/topology_clusters.hpp"
#include "policy/fleet_evidence.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/supervisor_impl.hpp"

namespace topology::supervisor {

namespace {

// A successor that dies before a probe has seen its new role is still a replica in the topology.
void regard_successors_as_masters(std::vector<Finding>& findings, const Activities& activities) {
  for (auto& finding : findings) {
    if (finding.recovery == RecoveryKind::intermediate_master &&
        activities.role_of(finding.key) == MasterRole::promoted) {
      finding.code = AnalysisCode::dead_master;
      finding.recovery = RecoveryKind::master;
    }
  }
}

// The writer is made writable again although no replica applies: it is new, commits alone, or has a receiver.
// If that cannot connect, a replica below it may, and is moved up once commits wait. After a reset of the writer's
// logs, its replicas can only be rebuilt, which needs a writable master.
bool needs_no_applier(const ClusterRecord& record, const FleetView& view) {
  const auto* const writer = view.find(record.last_writer());
  const auto receives = [&](NodeIndex replica) {
    const auto& node = view.topology->node(replica);
    const auto* const channel = node.observation->check.last_check_valid ? node.instance()->primary_channel() : nullptr;
    return channel != nullptr && is_started(channel->io_thread) &&
           (!is_started(channel->sql_thread) || !node.replicas.empty());
  };
  const auto needs_rebuild = [&](NodeIndex replica) {
    const auto& doubt = view.note_on(view.topology->node(replica).key()).doubt;
    return doubt && doubt->is_from_reset();
  };
  return record.successor ||
         (record.rules().manages_semi_sync && record.holders.wait_count == 0 && record.wait_count.wanted > 0) ||
         record.start_of(record.last_writer()).is_guarded ||
         (writer != nullptr &&
          (std::ranges::any_of(writer->replicas, receives) || std::ranges::any_of(writer->replicas, needs_rebuild)));
}

}  // namespace

std::vector<Finding> Supervisor::Impl::findings(Healthy healthy) const {
  const auto now = context_.view();
  return findings(now, all_clusters(*now.topology), healthy);
}

std::vector<Finding> Supervisor::Impl::findings_of(const ClusterId& id) const {
  const auto now = context_.view();
  auto clusters = all_clusters(*now.topology);
  std::erase_if(clusters, [&](const Cluster* each) { return each->id != id; });
  return findings(now, clusters, Healthy::included);
}

std::vector<Finding> Supervisor::Impl::findings(const FleetView& now, std::span<const Cluster* const> clusters,
                                                Healthy healthy) const {
  auto evidence = evidence_of(now);
  evidence.judgements = context_.monitor.judgements();
  evidence.stale_coordinates = stale_coordinates_;
  controller_->add_evidence(evidence);
  evidence.successors = context_.fence_list->successors(*now.topology);
  for (const auto* const cluster : clusters) {
    const auto& record = now.record_of(cluster->id);
    if (record.names_writer() && !record.is_standby() &&
        (needs_no_applier(record, now) || policy_.analysis.settings_of(*cluster).write_alone_after.count() > 0)) {
      evidence.successors.insert(record.last_writer());
    }
  }
  auto policy = policy_.analysis;
  policy.include_no_problem = healthy == Healthy::included;
  auto found = analyze(*now.topology, clusters, evidence, policy);
  std::erase_if(found, [&](const Finding& each) {
    const auto* const node = now.find(each.key);
    return node != nullptr && now.topology->cluster_of(*node).is_guest;
  });
  return found;
}

void Supervisor::Impl::respond_to_findings(const Topology& topology) {
  const auto begun = std::chrono::steady_clock::now();
  auto found = findings();
  const auto lasted = std::chrono::steady_clock::now() - begun;
  // A replaced master stays dead until an operator repairs it; that must not raise an alert.
  auto open = found;
  std::erase_if(open, [this](const Finding& finding) {
    return !context_.fence_list->reason_not_to_replace(finding.key).empty();
  });
  context_.events.on_analyzed(open, lasted);
  stale_coordinates_ = update_stale_coordinates(stale_coordinates_, found, std::chrono::system_clock::now());
  regard_successors_as_masters(found, context_.activities);  // this changes the code that a finding is remembered by
  const auto is_over = [&](const InstanceKey& key, std::optional<AnalysisCode> code) {
    return std::ranges::none_of(
        found, [&](const Finding& finding) { return finding.key == key && (!code || finding.code == *code); });
  };
  std::erase_if(announced_, [&](const auto& known) { return is_over(known.first, known.second); });
  std::erase_if(waiting_, [&](const InstanceKey& key) { return is_over(key, std::nullopt); });
  std::erase_if(condition_since_, [&](const auto& known) { return is_over(known.first.first, known.first.second); });
  consider_all(found, topology);
}

// The other findings wait for the next analysis of the fleet.
void Supervisor::Impl::respond_to_failures() {
  const auto view = context_.view();
  const auto& topology = *view.topology;
  auto found = findings(view, clusters_with_failures(topology, context_.monitor.judgements()), Healthy::left_out);
  regard_successors_as_masters(found, context_.activities);
  consider_all(found, topology);
}

void Supervisor::Impl::consider_all(const std::vector<Finding>& found, const Topology& topology) {
  const auto awaiting_probes = clusters_awaiting_probes(topology, context_.monitor.judgements());
  for (const auto& finding : found) {
    if (!awaiting_probes.contains(finding.cluster.id)) {
      consider(finding);
    }
  }
}

}  // namespace topology::supervisor
