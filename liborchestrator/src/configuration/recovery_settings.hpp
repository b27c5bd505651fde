// Settings of failure detection, recovery and hooks.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "configuration/overrides.hpp"
#include "configuration/pattern.hpp"
#include "configuration/secret.hpp"
#include "topology/durability.hpp"

namespace orchestrator {

// Durations of the clusters whose name or alias matches; the first match counts.
using ClusterDurations = std::vector<std::pair<Pattern, std::chrono::milliseconds>>;

// An entry of Clusters. The first one that matches a cluster counts.
struct ClusterEntry {
  std::string match;  // like an element of RecoverMasterClusterFilters
  topology::Durability durability = topology::Durability::undeclared;
  bool auto_rebuild = false;
  std::vector<std::string> client_addresses{};
  Overrides overrides{};
  std::chrono::seconds write_alone_after{0};
  bool auto_rewind = false;  // AutoRebuild is "rewind"
  bool protects = false;     // Protect

  friend bool operator==(const ClusterEntry&, const ClusterEntry&) = default;
};

struct ClientCheckSettings {
  std::string user;
  Secret password;
  std::string ca_file;
};

struct RecoverySettings {
  std::vector<ClusterEntry> clusters;
  std::string rebuild_save_directory = "saved-transactions";
  std::chrono::milliseconds master_ping_interval{250};
  std::chrono::milliseconds master_ping_timeout{1000};
  std::chrono::milliseconds master_failover_patience{0};  // of the clusters that the next one does not name
  ClusterDurations cluster_master_failover_patience;
  std::optional<std::int64_t> max_lost_transactions;  // see ChoicePolicy::acceptable_loss
  bool reduce_analysis_count = true;
  std::chrono::minutes detection_block{60};
  std::chrono::minutes recovery_block_minutes{60};  // read only through recovery_block
  std::chrono::seconds recovery_block{3600};
  bool is_recovery_block_given = false;  // by either key
  std::vector<Pattern> ignore_hostname_filters;
  std::vector<std::string> master_cluster_filters;
  std::vector<std::string> intermediate_master_cluster_filters;
  std::vector<std::string> prefer_consistency_cluster_filters;
  bool is_prefer_consistency_given = false;  // also by the profile of the Kubernetes operators
  std::vector<std::string> stuck_master_cluster_filters;
  std::chrono::seconds stuck_master_timeout{15};
  std::vector<std::string> repair_drift_cluster_filters;
  bool restore_settings = true;
  bool observe_only = false;
  std::chrono::hours stream_keep{24};
  bool detection_hooks_can_veto = false;
  bool recover_non_writeable_master = false;
  bool co_master_must_promote_other_co_master = true;
  bool detach_lost_replicas = true;
  bool apply_mysql_promotion = true;
  bool prevent_cross_data_center = false;
  bool prevent_cross_region = false;
  std::chrono::minutes lost_instances_downtime{0};
  bool detach_replica_master_host = false;
  std::chrono::minutes fail_promotion_on_lag{0};
  bool fail_promotion_if_sql_thread_behind = false;
  bool delay_promotion_if_sql_thread_behind = false;
  std::chrono::minutes postpone_replica_recovery_on_lag{0};
  std::vector<Pattern> promotion_ignore_hostname_filters;
  bool enforce_exact_semi_sync_replicas = false;
  bool recover_locked_semi_sync_master = false;
  std::chrono::seconds reasonable_locked_semi_sync_master{0};
  bool expect_failure_analysis_consensus = true;
  bool auto_rejoin_deposed_master = false;
  std::optional<std::int64_t> max_automatic_recoveries;  // within the next one; see RecoveryPace::limit()
  std::chrono::seconds max_automatic_recoveries_period{60};

  // How long a master has to be gone before it is replaced, beyond what it takes to be sure of that.
  [[nodiscard]] std::chrono::milliseconds patience_with(std::string_view cluster_name, std::string_view alias,
                                                        std::string_view full_name = {}) const {
    for (const auto& [pattern, patience] : cluster_master_failover_patience) {
      if (pattern.matches(cluster_name) || pattern.matches(alias) || (!full_name.empty() && pattern.matches(full_name)))
        return patience;
    }
    return master_failover_patience;
  }
};

// Commands run by the shell, in order, and how long each command of a list may take; 0 is no limit.
struct HookSettings {
  std::vector<Secret> secrets;  // of the whole configuration, which are masked in the output
  std::string shell = "bash";
  std::chrono::seconds timeout{0};  // read only through those of the lists
  std::vector<std::string> on_failure_detection;
  std::chrono::seconds on_failure_detection_timeout{0};
  std::vector<std::string> pre_graceful_takeover;
  std::chrono::seconds pre_graceful_takeover_timeout{0};
  std::vector<std::string> pre_failover;
  std::chrono::seconds pre_failover_timeout{0};
  std::vector<std::string> pre_takeover_window;
  std::chrono::seconds pre_takeover_window_timeout{0};
  std::vector<std::string> post_takeover_window;
  std::chrono::seconds post_takeover_window_timeout{0};
  std::vector<std::string> post_master_failover;
  std::chrono::seconds post_master_failover_timeout{0};
  std::vector<std::string> post_intermediate_master_failover;
  std::chrono::seconds post_intermediate_master_failover_timeout{0};
  std::vector<std::string> post_failover;
  std::chrono::seconds post_failover_timeout{0};
  std::vector<std::string> post_unsuccessful_failover;
  std::chrono::seconds post_unsuccessful_failover_timeout{0};
  std::vector<std::string> post_graceful_takeover;
  std::chrono::seconds post_graceful_takeover_timeout{0};
  std::vector<std::string> post_unsuccessful_takeover;
  std::chrono::seconds post_unsuccessful_takeover_timeout{0};
  std::vector<std::string> post_take_master;
  std::chrono::seconds post_take_master_timeout{0};
  std::vector<std::string> rebuild;
  std::chrono::seconds rebuild_timeout{0};
  std::vector<std::string> rebuild_check;
  std::chrono::seconds rebuild_check_timeout{60};
  std::vector<std::string> rescue;
  std::chrono::seconds rescue_timeout{30};  // of the whole rescue
  std::vector<std::string> publish_master;
  std::vector<std::string> publish_stream;
  std::chrono::seconds publish_master_timeout{30};
  std::vector<std::string> on_problem;
  std::chrono::seconds on_problem_timeout{30};
  std::chrono::seconds on_problem_after{10};

  // With only our script for MariaDB, MySQL servers are still copied by CLONE.
  [[nodiscard]] bool copies_only_mariadb() const {
    return rebuild.size() == 1 && rebuild.front().ends_with("orchestrator-rebuild-mariadb copy");
  }
};

}  // namespace orchestrator
