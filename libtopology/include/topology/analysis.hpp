// Names what is wrong with a topology, in the codes of the legacy interface.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "topology/analysis_codes.hpp"
#include "topology/analysis_facts.hpp"
#include "topology/cluster_info.hpp"
#include "topology/failure_judgement.hpp"
#include "topology/problems.hpp"
#include "topology/topology.hpp"

namespace topology {

// An operator's word that an instance may fail. Counts until it ends.
struct Downtime {
  std::string owner{};
  std::string reason{};
  SystemTime begins_at{};
  SystemTime ends_at{};

  friend bool operator==(const Downtime&, const Downtime&) = default;
};

// Where a master's binary log stood when it was first suspected of waiting for acknowledgements.
struct StaleCoordinates {
  BinlogCoordinates coordinates{};
  SystemTime first_seen{};

  friend bool operator==(const StaleCoordinates&, const StaleCoordinates&) = default;
};
using StaleCoordinatesByInstance = std::unordered_map<InstanceKey, StaleCoordinates>;

// A master that answers, and on which clients have waited for their commits for some seconds.
struct CommitStall {
  SystemTime since{};
  bool waits_for_replicas = false;  // for semi-sync acknowledgements; else for its disk
  std::string cause{};              // for people
  // Its replicas are ready to acknowledge, no release has helped, and its cluster has a declared durability.
  bool is_stuck = false;
  // Set while a replica that it waits for is receiving: the bytes that are left, or 0 if that is not known.
  std::optional<std::uint64_t> bytes_to_send{};
};

// What the picture does not show.
struct AnalysisEvidence {
  SystemTime now{};
  std::unordered_map<InstanceKey, Downtime> downtimes{};
  std::unordered_set<InstanceKey> maintenances{};  // under maintenance now: left out of the analysis
  StaleCoordinatesByInstance stale_coordinates{};  // see update_stale_coordinates()
  // What the failure detector says now of instances that it watches; drop what it no longer says, since a judgement is
  // taken to be newer than the picture and wins over it. `dead` makes an instance dead before its next probe, `alive`
  // makes it reachable whatever its checks say, and with every other verdict it is not dead. The picture alone decides
  // without a judgement, and when there is no replica that could confirm one.
  std::unordered_map<InstanceKey, Judgement> judgements{};
  std::unordered_map<InstanceKey, CommitStall> commit_stalls{};
  std::unordered_set<InstanceKey> successors{};  // of old masters that have not rejoined
  // Masters whose semi-sync settings a recovery or a restart has lowered, and how.
  std::unordered_map<InstanceKey, std::string> lowered_semi_sync{};
};

// The settings that the result depends on.
struct AnalysisPolicy {
  ViewPolicy view{};
  std::chrono::seconds reasonable_check_age{1};         // ReasonableInstanceCheckSeconds
  std::chrono::seconds reasonable_locked_semi_sync{0};  // ReasonableLockedSemiSyncMasterSeconds; 0: reasonable_lag
  bool enforce_exact_semi_sync_replicas = false;        // EnforceExactSemiSyncReplicas
  bool recover_non_writeable_master = false;            // RecoverNonWriteableMaster
  bool include_no_problem = false;                      // also instances with nothing to say about
  bool include_downtimed = false;                       // also findings that a downtime excuses
  // Instances that no finding is about (RecoveryIgnoreHostnameFilters). These functions must not throw.
  std::function<bool(const InstanceKey&)> ignore = [](const InstanceKey&) { return false; };
  // Clusters whose masters, or intermediate masters, are recovered automatically (Recover…ClusterFilters).
  std::function<bool(const Cluster&)> recovers_master = [](const Cluster&) { return false; };
  std::function<bool(const Cluster&)> recovers_intermediate_master = [](const Cluster&) { return false; };
  // Clusters whose master is replaced when its commits have stalled for that long (RecoverStuckMasterClusterFilters,
  // RecoverStuckMasterSeconds).
  std::function<bool(const Cluster&)> recovers_stuck_master = [](const Cluster&) { return false; };
  std::chrono::seconds stuck_master_timeout{15};
  std::function<ClusterSettings(const Cluster&)> settings_of = [](const Cluster&) { return ClusterSettings(); };
};

// What is wrong with one instance: all that the API, the hooks and a recovery need to know of it. A plain value that
// outlives the picture.
struct Finding {
  InstanceKey key{};
  InstanceKey master_key{};  // as the instance names it; empty when it replicates from nowhere
  ClusterInfo cluster{};
  AnalysisCode code = AnalysisCode::no_problem;
  std::vector<StructureWarning> structure_warnings{};
  // Why, one sentence each, for people: "db2:3306 and db3:3306 cannot connect to it: error 2003".
  std::vector<std::string> evidence{};
  // What the code starts; but only the detection when the instance is lost and nobody confirms it, or was never
  // measured.
  RecoveryKind recovery = RecoveryKind::none;
  bool is_actionable = false;  // the recovery changes servers

  AnalysisFacts facts{};
  std::vector<InstanceKey> replicas{};  // direct ones, by key
  std::string data_center{};
  std::string region{};
  std::string physical_environment{};
  BinlogCoordinates coordinates{};  // of its own binary log, when last measured
  std::string gtid_mode{};
  std::string min_replica_gtid_mode{};
  std::string max_replica_gtid_mode{};
  std::string max_replica_gtid_errant{};

  std::optional<Downtime> downtime{};      // of the instance, while it is active
  bool is_replicas_downtimed = false;      // the finding is about replicas, and all of them are downtimed
  bool skippable_due_to_downtime = false;  // not to be acted on

  [[nodiscard]] bool is_downtimed() const noexcept { return downtime.has_value(); }
};

// Pure; linear in instances and edges. Masters come first, then the masters that clusters are named after, then those
// with more replicas, then by key.
//
// A stopped SQL thread never makes an instance dead, nor does an error number that a living server sends (1040, 1045,
// 1130 …): it is then unreachable, and the evidence names the number. An instance that nobody has ever measured is
// reported if it has replicas, but nothing is to be done about it: whether it is a master is a guess.
//
// The picture must be fresh: after a start, wait until every instance was probed once.
[[nodiscard]] std::vector<Finding> analyze(const Topology& topology, const AnalysisEvidence& evidence,
                                           const AnalysisPolicy& policy);
// The findings about the members of these clusters only.
[[nodiscard]] std::vector<Finding> analyze(const Topology& topology, std::span<const Cluster* const> clusters,
                                           const AnalysisEvidence& evidence, const AnalysisPolicy& policy);

// What to hand to the next analysis as stale_coordinates: those of the masters that this one suspects of waiting for
// semi-synchronous acknowledgements, since when they stand still.
[[nodiscard]] StaleCoordinatesByInstance update_stale_coordinates(const StaleCoordinatesByInstance& before,
                                                                  const std::vector<Finding>& findings, SystemTime now);

}  // namespace topology
