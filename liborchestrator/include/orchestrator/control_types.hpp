// What the calls of Control take and return.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/health.hpp"
#include "topology/cluster_info.hpp"
#include "topology/instance_key.hpp"
#include "topology/operations/request.hpp"
#include "topology/promotion_rule.hpp"
#include "topology/recovery/certificate.hpp"
#include "topology/supervisor/drain.hpp"

// Codes and kinds are texts, since a group of a later release may have more of them. ClusterInfo::id is not filled in.
namespace orchestrator {

// A server as of the leader's latest probe.
struct InstanceSummary {
  topology::InstanceKey key{};
  std::optional<topology::InstanceKey> source{};  // of its primary channel
  std::string cluster_name{};
  std::string cluster_alias{};  // "" if there is none
  std::string version{};
  std::string data_center{};
  bool is_reachable = false;
  bool is_read_only = false;
  bool is_replicating = false;  // both threads run
  bool is_downtimed = false;
  std::optional<std::chrono::seconds> lag{};
  topology::PromotionRule promotion_rule = topology::PromotionRule::neutral;
  std::vector<std::string> problems{};  // "not_replicating", "replication_lag" …
  bool is_semi_sync_source = false;     // these two are in effect, not only enabled
  bool is_semi_sync_replica = false;
  // At the last probe. The set is gtid_executed, or MariaDB's gtid_current_pos; see topology::TransactionSet::parse().
  std::string executed_gtids{};
  topology::BinlogCoordinates binary_log_position{};
};

struct AnnotationSummary {
  topology::InstanceKey key{};
  std::vector<std::string> tags{};
  std::vector<std::string> pools{};
  std::string maintenance{};  // "reason (owner)"; "" outside maintenance
};

struct FindingSummary {
  topology::InstanceKey key{};
  topology::ClusterInfo cluster{};
  std::string code{};  // "DeadMaster" …; see topology::parse_analysis_code()
  std::vector<std::string> structure_warnings{};
  std::vector<std::string> evidence{};
  bool is_actionable = false;
  bool is_downtimed = false;
  std::string description{};
};

struct ReadinessSummary {
  struct Point {
    std::string severity{};  // "prevents", "weakens", "unknown" or "note"
    std::string kind{};      // "global-switch", "no-candidate" …
    std::optional<topology::InstanceKey> instance{};
    std::string problem{};
    std::string remedy{};
    bool is_intended = false;                  // by an operator, such as a downtime
    std::optional<topology::Action> action{};  // that the remedy names
    std::optional<ClusterHealth::Hold> hold{};
  };
  topology::ClusterInfo cluster{};
  bool is_ready = false;  // the master would be replaced automatically
  std::optional<topology::InstanceKey> master{};
  std::optional<topology::InstanceKey> successor{};
  std::vector<Point> points{};            // the worst first
  std::optional<ClusterHealth> health{};  // none from a leader before release 0.4
};

// Lists, separated by commas. A host without a port stands for all of its servers.
struct Outage {
  std::string_view servers{};
  std::string_view data_centers{};
};

struct RecoverOptions {
  std::optional<topology::InstanceKey> candidate{};  // promote this replica or none
  bool dry_run = false;
  bool force = false;  // overrides refusals that lose no transaction
  bool accept_data_loss = false;
  std::vector<std::string> allow{};  // names in topology/refusal.hpp
};

// Not derived from RecoverOptions: force_failover() would then accept it, and ignore expected_master.
struct SwitchoverOptions {
  std::optional<topology::InstanceKey> candidate{};  // promote this replica or none
  std::string expected_master{};  // host:port; if set, the switchover is refused unless this is the master
  bool dry_run = false;
  // As in topology::operations::Request:
  bool force = false;
  bool accept_data_loss = false;
  std::vector<std::string> allow{};
  std::optional<std::string> channel{};
  std::string tag{};
  std::string id{};
  std::string expected_topology{};
};

// For set_source(), remove_source() and promote().
struct SourceOptions {
  bool standby = false;  // of set_source(): the cluster takes no writes until promote()
  bool dry_run = false;
  // As in topology::operations::Request:
  bool force = false;
  bool accept_data_loss = false;
  std::vector<std::string> allow{};
  std::string tag{};
  std::string id{};
  std::string expected_topology{};
};

// A recovery that has succeeded or, in a dry run, would.
struct RecoverResult {
  std::string message{};
  std::string uid{};  // "" in a dry run
  std::optional<topology::InstanceKey> successor{};
  std::vector<std::string> errors{};                          // of parts that failed
  std::vector<topology::operations::Statement> statements{};  // of a dry run
  std::string tree{};                                         // of a dry run: the cluster afterwards
};

// A recovery or takeover in the history.
struct RecoverySummary {
  std::string uid{};
  topology::InstanceKey failed{};
  std::optional<topology::InstanceKey> successor{};
  bool is_successful = false;
  bool is_acknowledged = false;
  std::vector<std::string> errors{};
  std::string kind{};  // "Takeover", "MasterRecovery", "IntermediateMasterRecovery" …
  std::string cluster_alias{};
  std::chrono::sys_seconds started_at{};
  std::optional<std::chrono::sys_seconds> ended_at{};
  std::optional<topology::recovery::CertificateVerdict> verdict{};  // of a master's failover
  bool is_provisional = false;      // the verdict holds only if the old master is fenced in time
  std::string provisional_until{};  // as text, like the next one
  std::string survived_before{};    // with a bounded verdict: no earlier commit is lost
  std::string verdict_reason{};
  std::string rescued_transactions{};  // a GTID set
  std::string cause{};                 // "DeadMaster" …
  bool is_forced = false;              // the master was alive, or may have been
  std::string requested_command{};     // "" for an automatic recovery
  std::string requested_by{};

  // is_successful says nothing until then.
  [[nodiscard]] bool has_ended() const noexcept { return ended_at.has_value(); }
};

struct CandidateSummary {
  topology::InstanceKey key{};
  std::string verdict{};  // "successor", "eligible" or "excluded"
  std::string reason{};
};

struct RecoveryDetails {
  struct Step {
    std::chrono::sys_time<std::chrono::milliseconds> at{};
    std::string name{};
    std::string phase{};  // "begins", "running", "done", "failed" …
    std::string message{};
  };
  RecoverySummary summary{};
  std::string missing_transactions{};  // a GTID set
  std::vector<topology::InstanceKey> lost_replicas{};
  std::vector<CandidateSummary> candidates{};
  std::vector<Step> steps{};
};

// What a recovery of a cluster would do now.
struct ClusterExplanation {
  struct Blocker {
    std::string kind{};
    std::string problem{};
    std::string remedy{};
  };
  struct OldMaster {
    topology::InstanceKey key{};
    topology::InstanceKey successor{};
    std::string cluster_name{};  // of the successor
    std::string state{};         // "fenced", "writable" or "unreachable"
  };
  topology::ClusterInfo cluster{};
  std::vector<FindingSummary> findings{};
  std::optional<topology::InstanceKey> failed{};
  bool is_hypothetical = false;  // `failed` is alive
  std::optional<topology::InstanceKey> successor{};
  std::string message{};  // why there is none
  std::vector<CandidateSummary> candidates{};
  std::vector<Blocker> blockers{};  // of an automatic recovery
  std::vector<OldMaster> old_masters{};
  std::vector<std::string> member_problems{};
  std::optional<ClusterHealth> health{};  // without master and successor
};

struct ReplicaOptions {
  // An administrator of all the cluster's servers and of the new one. The leader logs in with it, and stores nothing.
  std::string user = "root";
  std::string password{};
  std::string position{};            // the GTIDs of a restored backup; MySQL 8.0.17 and later usually know them
  bool accepts_differences = false;  // the restored backup may lack tables or accounts of the master
  bool dry_run = false;
};

// What Control::add_replica() has done or, in a dry run, would do.
struct ReplicaPlan {
  // An empty server gets a copy, and is restarted. A restored backup is attached. A member needs neither.
  enum class Method { none, copy, attach };
  BOOST_DESCRIBE_NESTED_ENUM(Method, none, copy, attach)

  topology::InstanceKey server{};
  topology::InstanceKey master{};
  Method method = Method::none;
  std::string description{};                // for people
  std::vector<std::string> steps{};         // that prepare the server, without passwords
  std::vector<std::string> option_lines{};  // "name=value", for the caller to add to the server's option file

  friend constexpr std::string_view to_string(Method value) { return topology::enum_name(value); }
};

using topology::supervisor::DrainOptions;
using topology::supervisor::DrainReport;

}  // namespace orchestrator
