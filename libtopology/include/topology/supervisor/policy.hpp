// What a supervisor may do, and how it reaches the servers.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include "topology/analysis.hpp"
#include "topology/failure_detector.hpp"
#include "topology/operations/run.hpp"
#include "topology/recovery/master_recovery.hpp"

namespace topology::supervisor {

// The names in parentheses are the server's configuration keys. No function may block or throw.
struct SupervisorPolicy {
  // Recovers every cluster, with the account and TLS options of the probes.
  explicit SupervisorPolicy(
      std::shared_ptr<const mysql::ProbeSettings> settings = std::make_shared<const mysql::ProbeSettings>());

  std::shared_ptr<const mysql::ProbeSettings> probe;
  AnalysisPolicy analysis;  // says which clusters are recovered automatically
  DetectionPolicy detection;
  recovery::ChoicePolicy choice;
  recovery::RecoveryOptions recovery;
  operations::Options operations;

  // Instances that are not promoted (PromotionIgnoreHostnameFilters).
  std::function<bool(const InstanceKey&)> never_promotes = [](const InstanceKey&) { return false; };
  // See WatchedMaster (PreferConsistencyClusterFilters). If it is empty: the clusters that are recovered automatically
  // and have no durability.
  std::function<bool(const Cluster&)> prefers_consistency;
  // MasterFailoverPatienceMilliseconds
  std::function<std::chrono::milliseconds(const Cluster&)> patience = [](const Cluster&) {
    return std::chrono::milliseconds(0);
  };
  // Clusters in which writable replicas and receivers that gave up are repaired (RepairDriftClusterFilters).
  std::function<bool(const Cluster&)> repairs_drift = [](const Cluster&) { return false; };

  std::chrono::seconds recovery_block{3600};  // no second automatic recovery within it (RecoveryPeriodBlockSeconds)
  std::chrono::minutes lost_instances_downtime{0};  // 0: a year
  // For all clusters together; 0 is no limit. When unset, 20 failures that rest on timeouts alone.
  std::optional<std::int64_t> max_automatic_recoveries;
  std::chrono::seconds max_automatic_recoveries_period{60};
  bool auto_rejoin_deposed_master = false;
  bool restores_settings = true;  // semi-sync and events, after a recovery or restart (RestoreSettingsAfterRecovery)
  bool recovers_locked_semi_sync_master = false;  // RecoverLockedSemiSyncMaster
  bool detection_hooks_can_veto = false;
  bool co_master_must_promote_other_co_master = true;
  bool injects_pseudo_gtid = false;  // AutoPseudoGTID
  bool has_other_nodes = false;      // that take over when this one's store fails
  // The declaration of each cluster (Durability in Clusters).
  std::function<Durability(const Cluster&)> durability = [](const Cluster&) { return Durability::undeclared; };
  // Call OperationStore::yield_leadership() when only this program has lost a master. Off for a program that chooses
  // the next leader itself.
  bool yields_leadership = true;
  // Clusters whose diverged old masters are rebuilt (AutoRebuild in Clusters). Needs operations.save_directory.
  std::function<bool(const Cluster&)> rebuilds = [](const Cluster&) { return false; };
  // For people: what is set for this cluster in particular, and where.
  std::function<std::vector<std::string>(const Cluster&)> origins = [](const Cluster&) {
    return std::vector<std::string>();
  };
  bool clones_mysql = false;  // the hooks of a rebuild are for MariaDB only
  // In a cluster that declares its durability, so many lossless recoveries in an hour are acknowledged once the
  // successor has a semi-sync replica, which ends recovery_block. Those after a clean shutdown do not count. Not for a
  // cluster that has a recovery_block of its own.
  int max_automatic_acknowledgements = 0;
  // Like `rebuilds`, but permits no copy (AutoRebuild is "rewind").
  std::function<bool(const Cluster&)> rewinds = [](const Cluster&) { return false; };
  // The file that these settings came from, for a remedy that runs setup; may be empty.
  std::string configuration_file;
  // No server is changed and no hook runs. Each failure is reported with the successor that would have been chosen.
  bool observes_only = false;
  // Each cluster gets a stream replica for the readers of its binary log; see Supervisor::stream_replicas().
  bool chooses_stream_replica = false;
  // For so long after its rebuild, a server is the last of otherwise equal successors (StreamKeepHours).
  std::chrono::hours keeps_logs_for{24};
};

}  // namespace topology::supervisor
