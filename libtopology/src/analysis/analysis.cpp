// Facts first, for every instance; then findings, for those that something is to be said about.
#include "topology/analysis.hpp"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <tuple>
#include <unordered_map>
#include <unordered_set>

#include "analysis/evidence_text.hpp"
#include "analysis/facts.hpp"
#include "core/topology_clusters.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology {
namespace {

struct Suspect {
  NodeIndex node;
  const AnalysisCodeInfo* code;
  std::vector<StructureWarning> warnings;
  AnalysisFacts facts;
};

const AnalysisCodeInfo& first_match(const AnalysisFacts& facts) noexcept {
  const auto codes = analysis_codes();
  const auto found = std::ranges::find_if(codes, [&](const auto& code) { return code.matches(facts); });
  return found == codes.end() ? codes.back() : *found;
}

// A failover moves all replicas of a dead co-master away, its partner too. Its last measurement still shows the ring.
bool is_replaced_co_master(const Node& node, const AnalysisFacts& facts) {
  const auto* last = node.instance();
  return facts.reachability != Reachability::answers && facts.count_replicas == 0 && last != nullptr && node.master &&
         std::ranges::binary_search(last->replicas, last->master_key());
}

std::vector<StructureWarning> all_matches(const AnalysisFacts& facts) {
  std::vector<StructureWarning> found;
  for (const auto& warning : structure_warnings()) {
    if (warning.matches(facts)) {
      found.push_back(warning.warning);
    }
  }
  return found;
}

// An instance known only by name says something through its replicas, once it has been tried.
bool is_judgeable(const Node& node) noexcept {
  return node.instance() != nullptr ||
         (!replicas_on_any_channel(node).empty() && node.observation->check.last_attempted != SystemTime{});
}

bool comes_before(const Topology& topology, const Suspect& left, const Suspect& right) {
  const auto rank = [](const Suspect& suspect) {
    return std::tuple(suspect.facts.is_master, suspect.facts.is_cluster_master, suspect.facts.count_replicas);
  };
  const auto left_rank = rank(left);
  const auto right_rank = rank(right);
  return left_rank == right_rank ? topology.node(left.node).key() < topology.node(right.node).key()
                                 : left_rank > right_rank;
}

// To promote a replica of what is an intermediate master would split the cluster, and so would believing a single node
// that has lost its network.
RecoveryKind recovery_of(const AnalysisCodeInfo& code, const AnalysisFacts& facts) noexcept {
  if (code.code == AnalysisCode::dead_co_master && facts.count_replicas == 0) {
    return RecoveryKind::none;
  }
  const bool is_certain = facts.was_measured && (facts.reachability != Reachability::lost || facts.is_loss_confirmed);
  const bool is_tolerated = code.code == AnalysisCode::master_cannot_commit && !facts.is_replaced_as_stuck;
  return is_actionable(code.recovery) && (!is_certain || is_tolerated) ? RecoveryKind::detection_only : code.recovery;
}

void describe_replicas(const Topology& topology, const Node& node, const AnalysisEvidence& evidence, Finding& finding) {
  for (const auto each : replicas_on_any_channel(node)) {
    const auto& replica = topology.node(each);
    finding.replicas.push_back(replica.key());
    const std::string_view mode = replica.instance() == nullptr ? "" : std::string_view(replica.instance()->gtid_mode);
    const bool is_first = finding.replicas.size() == 1;
    finding.min_replica_gtid_mode = is_first ? mode : std::min<std::string_view>(finding.min_replica_gtid_mode, mode);
    finding.max_replica_gtid_mode = is_first ? mode : std::max<std::string_view>(finding.max_replica_gtid_mode, mode);
    if (active_downtime(evidence, replica.key()) == nullptr) {
      finding.max_replica_gtid_errant = std::max(finding.max_replica_gtid_errant, replica.errant_gtid_set);
    }
  }
}

void describe_instance(const Instance& instance, Finding& finding) {
  finding.master_key = instance.master_key();
  finding.data_center = instance.attributes.data_center;
  finding.region = instance.attributes.region;
  finding.physical_environment = instance.attributes.physical_environment;
  finding.coordinates = instance.self_coordinates;
  finding.gtid_mode = instance.gtid_mode;
}

void take_downtimes(const AnalysisCodeInfo& code, const AnalysisEvidence& evidence, Finding& finding) {
  if (const auto* downtime = active_downtime(evidence, finding.key)) {
    finding.downtime = *downtime;
  }
  finding.is_replicas_downtimed =
      code.is_excused_by_replicas && finding.facts.count_downtimed_replicas == finding.facts.count_replicas;
  finding.skippable_due_to_downtime = finding.is_downtimed() || finding.is_replicas_downtimed;
}

ClusterInfo describe_cluster(const Topology& topology, const Cluster& cluster, const AnalysisPolicy& policy) {
  auto info = cluster_info(topology, cluster);
  info.pause = policy.settings_of(cluster).pause;
  info.has_automated_master_recovery = policy.recovers_master(cluster);
  info.has_automated_intermediate_master_recovery = policy.recovers_intermediate_master(cluster);
  return info;
}

// Without the cluster, which several findings share.
Finding describe(const Topology& topology, Suspect suspect, const AnalysisEvidence& evidence) {
  const auto& node = topology.node(suspect.node);
  Finding finding;
  finding.key = node.key();
  finding.code = suspect.code->code;
  finding.structure_warnings = std::move(suspect.warnings);
  finding.facts = suspect.facts;
  finding.recovery = recovery_of(*suspect.code, suspect.facts);
  finding.is_actionable = is_actionable(finding.recovery);
  if (node.instance() != nullptr) {
    describe_instance(*node.instance(), finding);
  }
  describe_replicas(topology, node, evidence, finding);
  take_downtimes(*suspect.code, evidence, finding);
  finding.evidence = explain(topology, suspect.node, finding, evidence);
  return finding;
}

std::vector<Suspect> find_suspects(const Topology& topology, std::span<const Cluster* const> clusters,
                                   const AnalysisEvidence& evidence, const AnalysisPolicy& policy) {
  std::unordered_set<InstanceKey> masters_with_second_writers;
  for (const auto& rival : rival_masters(topology)) {
    masters_with_second_writers.insert(rival.master);
  }
  std::vector<Suspect> suspects;
  for (const auto index : clusters | std::views::transform(&Cluster::members) | std::views::join) {
    const auto& node = topology.nodes()[index];
    if (!is_judgeable(node) || evidence.maintenances.contains(node.key())) {
      continue;
    }
    auto facts = collect_facts(topology, index, evidence, policy);
    facts.has_rival_master = masters_with_second_writers.contains(node.key());
    const auto& code = is_replaced_co_master(node, facts) ? info(AnalysisCode::dead_co_master) : first_match(facts);
    auto warnings = all_matches(facts);
    const bool is_well = code.code == AnalysisCode::no_problem && warnings.empty();
    if ((!is_well || policy.include_no_problem) && !node.matches(policy.ignore)) {
      suspects.push_back({index, &code, std::move(warnings), facts});
    }
  }
  return suspects;
}

}  // namespace

std::vector<Finding> analyze(const Topology& topology, const AnalysisEvidence& evidence, const AnalysisPolicy& policy) {
  return analyze(topology, all_clusters(topology), evidence, policy);
}

std::vector<Finding> analyze(const Topology& topology, std::span<const Cluster* const> clusters,
                             const AnalysisEvidence& evidence, const AnalysisPolicy& policy) {
  auto suspects = find_suspects(topology, clusters, evidence, policy);
  std::ranges::sort(suspects,
                    [&](const Suspect& left, const Suspect& right) { return comes_before(topology, left, right); });
  std::unordered_map<ClusterIndex, ClusterInfo> described;
  std::vector<Finding> findings;
  findings.reserve(suspects.size());
  for (auto& suspect : suspects) {
    const auto cluster = topology.node(suspect.node).cluster;
    auto finding = describe(topology, std::move(suspect), evidence);
    if (finding.skippable_due_to_downtime && !policy.include_downtimed) {
      continue;
    }
    if (!described.contains(cluster)) {
      described.emplace(cluster, describe_cluster(topology, topology.cluster(cluster), policy));
    }
    finding.cluster = described.at(cluster);
    findings.push_back(std::move(finding));
  }
  return findings;
}

StaleCoordinatesByInstance update_stale_coordinates(const StaleCoordinatesByInstance& before,
                                                    const std::vector<Finding>& findings, SystemTime now) {
  StaleCoordinatesByInstance result;
  for (const auto& finding : findings) {
    if (finding.code != AnalysisCode::locked_semi_sync_master &&
        finding.code != AnalysisCode::locked_semi_sync_master_hypothesis) {
      continue;
    }
    const auto found = before.find(finding.key);
    const bool stands_still = found != before.end() && found->second.coordinates == finding.coordinates;
    result[finding.key] = stands_still ? found->second : StaleCoordinates{finding.coordinates, now};
  }
  return result;
}

}  // namespace topology
