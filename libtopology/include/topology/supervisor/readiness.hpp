// Whether a cluster could fail over, and what is in the way.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "topology/cluster_info.hpp"
#include "topology/durability.hpp"
#include "topology/enum_names.hpp"
#include "topology/instance_key.hpp"
#include "topology/observation.hpp"
#include "topology/remedy.hpp"
#include "topology/supervisor/members.hpp"

namespace topology::supervisor {

// Something that keeps failures from being recovered automatically.
struct Blocker {
  enum class Kind {
    global_switch,        // disable-global-recoveries
    filter,               // Recover…ClusterFilters, RecoveryIgnoreHostnameFilters
    downtime,             // of the instance or of all its replicas
    recent_recovery,      // one that is not acknowledged, within RecoveryPeriodBlockSeconds
    running_recovery,     // of the same cluster
    missing_grants,       // the orchestrator's account cannot do what a recovery needs
    not_actionable,       // the analysis starts no recovery
    too_many_recoveries,  // MaxAutomaticRecoveries
    state_unavailable,    // the orchestrator's own state cannot be read
  };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, global_switch, filter, downtime, recent_recovery, running_recovery, missing_grants,
                             not_actionable, too_many_recoveries, state_unavailable)
  Kind kind = Kind::not_actionable;
  std::string reason{};  // for people: "recoveries are disabled for all clusters"
  std::string remedy{};  // a command or setting that ends it; "" when there is none

  friend bool operator==(const Blocker&, const Blocker&) = default;
};

// "global-switch", "filter" …
[[nodiscard]] std::string_view to_string(Blocker::Kind kind) noexcept;

// A system variable that a server should have.
struct ServerSetting {
  enum class Effect {
    at_once,       // SET GLOBAL changes it
    at_restart,    // the server must be restarted for it
    at_next_start  // it is only for the option file, and the running server stays as it is
  };
  std::string name{};
  std::string value{};
  Effect effect = Effect::at_once;

  friend bool operator==(const ServerSetting&, const ServerSetting&) = default;
};

// An operator's decision that postpones automatic work.
struct Hold {
  enum class Kind { global_switch, pause, downtime, maintenance, drain, observe_only, restore };
  BOOST_DESCRIBE_NESTED_ENUM(Kind, global_switch, pause, downtime, maintenance, drain, observe_only, restore)
  Kind kind = Kind::pause;
  std::string reason{};  // "db2:3306 is downtimed by dba: restore"
  Action release{};      // the command that ends it; none for observe_only

  friend bool operator==(const Hold&, const Hold&) = default;
};

// "global-switch", "pause" …
[[nodiscard]] std::string_view to_string(Hold::Kind kind) noexcept;

// One thing that is in the way of a failover, or that spoils it.
struct ReadinessPoint {
  enum class Severity {
    prevents,  // the master would not be replaced, or clients would not be sent to its successor
    weakens,   // it would be, with less than could be had
    unknown,   // what could not be found out; says nothing against the cluster
    note,      // an optional improvement
  };
  BOOST_DESCRIBE_NESTED_ENUM(Severity, prevents, weakens, unknown, note)
  // At most one of each kind for an instance.
  enum class Kind {
    global_switch,       // disable-global-recoveries
    filter,              // Recover…ClusterFilters, RecoveryIgnoreHostnameFilters
    downtime,            // of the master
    recent_recovery,     // one that is not acknowledged, within RecoveryPeriodBlockSeconds
    no_replica,          // nobody replicates from the master
    no_candidate,        // no replica can be promoted; the points of kind `excluded` say why
    excluded,            // this replica cannot be promoted
    missing_grants,      // the orchestrator's account cannot do what a recovery needs
    binary_log,          // log_bin or log_replica_updates is off
    no_gtid,             // the replica could not follow another master
    read_only,           // not in the option file
    relay_log_recovery,  // on, on a replica that acknowledges
    semi_sync_replicas,  // fewer acknowledge than are waited for
    semi_sync_timeout,   // shorter than a failover
    semi_sync_wait_no_replica,
    semi_sync_wait_point,
    unreachable,
    cannot_follow,      // the replica could not replicate from the successor
    outside_source,     // the master replicates from a server outside the cluster
    sync_binlog,        // not 1
    optional_grants,    // privileges that would improve a failover
    state_on_master,    // the orchestrator's own state is stored on the master
    old_master,         // the master has already been replaced
    store,              // a new master could not be published to some target
    hook,               // a hook command cannot be run
    semi_sync_lowered,  // by a recovery or a restart
    events,             // scheduled events of the old master do not run on this one
    writable_replica,
    receiver_gave_up,
    replication_timers,   // the heartbeat period is not below the network timeout
    crash_safety,         // a crash would lose commits or the replication position
    not_receiving,        // the replica gets no transactions from its source
    login_refused,        // a recovery could not log in
    galera,               // the master is a Galera node
    errant,               // the replica has transactions that the master lacks
    replication_account,  // a former master would have none
    takeover,             // another reason why a graceful takeover would be refused
    unknown_input,        // a safety setting lacks the value that it compares
    unstable_filter,      // a cluster filter matches only while this server is the master
    locked,               // the applier of a replica that a failover needs waits for a lock
    store_settings,       // see StoreHealth::advice
    stopped_applier,      // the successor must first apply what its stopped applier has left
    durability,           // a failover would wait, because it could lose commits
    single_failure,       // Durability::wait: the loss of one server or data center would make the cluster wait
    lost_history,         // the read-only master lacks transactions that it once had
    only_copy,            // a failover would need an operator if this replica alone had the last transaction
    rescue,               // the outcome of rehearse-rescue on the master
    accounts,             // its servers have different ones, or accept only the previous one
    durability_setting,   // Durability::wait: a setting of the server can lose acknowledged commits
    option_file,          // Durability::wait: the server acknowledges after a restart, before it is on record
    lock_wait,            // the master's writers wait for a table or row lock, and nothing commits
    connection_limit,     // the master admits no new client, but its sessions commit
    connections_refused,  // it admits no client, and nothing commits
    password_expiry,      // of the topology account
    certificate_expiry,   // of the server
    binary_log_size,      // max_binlog_size is so large that replicas are slow to connect
    quorum,               // too few of the program's nodes can write, so no recovery could be recorded
    rewind,               // a setting of the server rules out the rewind that is allowed
    destroyed_gtids,      // the successor would reuse GTIDs that another member may hold
    source_channel,       // the channel from an outside source is missing, stopped, or on another member
    source_broken,        // it cannot continue, or the master of a standby is writable
    standby,              // the master is read-only, and replicates from outside the cluster
    observe_only,         // see SupervisorPolicy::observes_only
    stream,               // the readers of the binary log are not on a replica of the write term
    unconfirmed,          // the state was restored, and the cluster's master is not evident
    reopened,             // RecoverNonWriteableMaster has recently undone a change of read_only
    undeclared,           // the cluster is recovered automatically, and has no durability
    other_site,           // no site takes writes, both do, or the standby cannot be read after an outage
    admission,            // the successor would refuse clients that the master admits
    data_in_doubt,        // the rows of the master may differ from those of the other members
    lost_host,            // a crashed master would be replaced, but not one whose host is lost
    site_pair,            // the cluster's standby is not paired with it, or the other site's group does not answer
  };
  static constexpr Kind last_kind = Kind::site_pair;

  Severity severity = Severity::weakens;
  Kind kind = Kind::excluded;
  InstanceKey instance{};                  // default-made when it concerns the whole cluster
  std::string problem{};                   // for people: "log_bin is off"
  std::string remedy{};                    // what to do; "" when there is nothing
  std::optional<ServerSetting> setting{};  // that the remedy asks for
  std::optional<Action> action{};          // likewise
  std::optional<Hold> hold{};              // if the point is an operator's decision
  bool is_pending = false;                 // it rests on a fact that the leader is about to gather

  friend bool operator==(const ReadinessPoint&, const ReadinessPoint&) = default;
};

// "prevents", "weakens", "unknown", "note".
[[nodiscard]] std::string_view to_string(ReadinessPoint::Severity severity) noexcept;

// "global-switch", "filter" …
[[nodiscard]] std::string_view to_string(ReadinessPoint::Kind kind) noexcept;

// Something that orchestrator does in a cluster without being asked.
struct PlannedAction {
  enum class Stage { running, due, held, failed };  // a failed one is retried
  BOOST_DESCRIBE_NESTED_ENUM(Stage, running, due, held, failed)
  Action action{};
  std::optional<ReadinessPoint::Kind> cause{};  // the point of the same server that it ends; else the member's problem
  Stage stage = Stage::due;
  std::optional<Hold> hold{};
  std::string error{};     // of the last attempt
  std::string progress{};  // the running steps of a recovery or takeover

  friend bool operator==(const PlannedAction&, const PlannedAction&) = default;
};

// "running", "due", "held", "failed".
[[nodiscard]] std::string_view to_string(PlannedAction::Stage stage) noexcept;

struct ClusterReadiness {
  ClusterInfo cluster{};
  InstanceKey master{};                    // whose failure this is about
  std::optional<InstanceKey> successor{};  // who would take its place now
  std::vector<ReadinessPoint> points{};    // the worst first
  // Why graceful-master-takeover-auto would be refused, by its own checks.
  std::vector<ReadinessPoint> takeover_blockers{};
  bool is_takeover_checked = false;     // else an empty list means nothing
  std::vector<MemberStatus> members{};  // the master first
  std::vector<std::string> origins{};   // see SupervisorPolicy
  std::vector<PlannedAction> plan{};    // the most urgent first
  Durability durability = Durability::undeclared;
  std::optional<SourceStatus> source{};
  std::vector<GuestStatus> guests{};
  std::optional<OtherSiteStatus> other_site{};

  // If the master failed now, it would be replaced and its successor published, without any command.
  [[nodiscard]] bool is_ready() const noexcept;
};

// The settings and privileges of servers are read again, or were read within the last minutes.
enum class SettingsAge { recent, fresh };

// The result of the leader's latest calls to a store.
struct StoreHealth {
  std::string store{};
  bool is_reachable = true;  // it can be read, and has not said that it refuses writes
  bool is_in_sync = true;    // reachable, and every key names its cluster's live master
  std::string error{};       // why it is not in sync
  std::string last_error{};  // also when later calls succeeded
  std::chrono::system_clock::time_point last_error_at{};
  struct Advice {
    std::string alias{};  // of the cluster that it concerns
    std::string problem{};
    std::string remedy{};
  };
  std::vector<Advice> advice{};  // about settings of the store that endanger a change of master
  std::function<bool(const std::string& alias)> publishes{};  // whether it gets that cluster's master; empty: all
  std::map<std::string, std::string> routing_errors{};        // why it does not route a cluster's clients, by alias
  std::map<std::string, std::string> stream_errors{};         // why it lacks a cluster's stream replica, by alias
};

// What the program that runs a supervisor lacks for any failover, such as a quorum or a hook.
struct ProgramReadiness {
  std::vector<ReadinessPoint> points{};
  std::vector<ReadinessPoint> takeover_blockers{};
  bool has_other_voters = false;  // has the effect of the policy's has_other_nodes, and can change
};

// Whether the replica had been unreachable, or its receiver disconnected, for a while when its master was seen alive.
[[nodiscard]] bool was_not_receiving(const Observation& replica, SystemTime master_seen);

}  // namespace topology::supervisor
