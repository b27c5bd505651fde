// The planned operations, as data: the library, both APIs, the client and the reference are driven by this table.
#pragma once

#include <algorithm>
#include <array>
#include <string_view>

namespace topology::operations {

// The function that carries a row out.
enum class Kind {
  takeover,
  rejoin,
  move,
  move_replicas,
  regroup,
  best_replica,
  take_siblings,
  take_master,
  make_local_master,
  make_co_master,
  move_up,
  move_up_replicas,
  repoint,
  repoint_replicas,
  start,
  stop,
  restart,
  reset,
  detach,
  credentials,
  delay,
  skip,
  gtid,
  semi_sync_source,
  semi_sync_replica,
  read_only,
  flush,
  purge,
  kill_query,
  errant_reset,
  errant_inject,
  errant_locate,
  can_replicate,
  wait,
  equivalent,
  restart_statements,
  last_marker,
  last_relay_event,
  find_event,
  correlate,
  repair,
  rebuild,
  rehearse_rescue,
  set_source,
  remove_source,
  promote,
  switch_site
};

// What distinguishes the rows of one kind: a switch, or the method of a move.
enum class Variant { plain, on, gtid, position, pseudo_gtid };

enum class Given { none, optional, required };

// What Request::value is.
enum class Value { none, seconds, log, process, statement, coordinates, method, source };

// What is locked against other operations, beside the destination.
enum class Scope {
  none,
  instance,
  replicas,  // the instance and its replicas
  siblings,  // the instance, its master and that one's replicas
  cluster,
};

// What the legacy interface answers and prints.
enum class Answer {
  instance,
  moved,
  instances,
  destination_key,
  source_key,
  promoted,
  recovery,
  value,
  lines,
  yes_or_no,
  marker,
  equivalents
};

struct OperationRow {
  std::string_view name;
  std::string_view synonym;  // "" for none; "slave" stands for "replica" in every name, too
  Kind kind;
  Variant variant;
  Given destination;
  Given value;
  Value value_kind;
  Scope scope;
  Answer answer;
  std::string_view done;  // the message of a success, with {} for instance and destination; "": the operation's own
  std::string_view help;

  // The caller names a cluster, and the request's instance is its master.
  [[nodiscard]] constexpr bool is_for_cluster() const noexcept {
    return kind == Kind::takeover || kind == Kind::set_source || kind == Kind::remove_source || kind == Kind::promote ||
           kind == Kind::switch_site;
  }
  // The others only read.
  [[nodiscard]] constexpr bool changes_servers() const noexcept {
    return scope != Scope::none || kind == Kind::kill_query || kind == Kind::rehearse_rescue;
  }
};

// clang-format off
inline constexpr std::array table{
    OperationRow{"graceful-master-takeover", "", Kind::takeover, Variant::plain, Given::optional, Given::none, Value::none, Scope::cluster, Answer::recovery, "Master failed over",
                 "Make a replica (DESTINATION) the master without losing a write; the old master's replication stays stopped"},
    OperationRow{"graceful-master-takeover-auto", "", Kind::takeover, Variant::on, Given::optional, Given::none, Value::none, Scope::cluster, Answer::recovery, "Master failed over",
                 "Make the best replica (or DESTINATION) the master without losing a write, and the old master its replica"},
    OperationRow{"rejoin", "", Kind::rejoin, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::source_key, "{} replicates from {}",
                 "Make an old master a replica of the current one, unless it has transactions of its own"},
    OperationRow{"attach-replica", "", Kind::rejoin, Variant::on, Given::required, Given::none, Value::none, Scope::instance, Answer::source_key, "{} replicates from {}",
                 "Make a read-only server without a source, such as a restored copy, a replica of DESTINATION"},
    OperationRow{"rebuild", "", Kind::rebuild, Variant::plain, Given::optional, Given::optional, Value::method, Scope::instance, Answer::source_key, "{} was rebuilt from {} and replicates from it",
                 "Undo a server's extra transactions, or replace its data with a copy of its master (or DESTINATION); lists the transactions that this would destroy"},
    OperationRow{"repair", "", Kind::repair, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Repaired {}",
                 "Apply the repairs that failover-readiness names for a server"},
    OperationRow{"relocate", "relocate-below", Kind::move, Variant::plain, Given::required, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} relocated below {}",
                 "Move a replica below DESTINATION by the best available method"},
    OperationRow{"relocate-replicas", "", Kind::move_replicas, Variant::plain, Given::required, Given::none, Value::none, Scope::replicas, Answer::instances, "Relocated the replicas of {} below {}",
                 "Move the replicas of a server below DESTINATION"},
    OperationRow{"regroup-replicas", "", Kind::regroup, Variant::plain, Given::none, Given::none, Value::none, Scope::replicas, Answer::promoted, "",
                 "Choose one replica of a server and move the others below it"},
    OperationRow{"get-candidate-replica", "", Kind::best_replica, Variant::plain, Given::none, Given::none, Value::none, Scope::none, Answer::promoted, "",
                 "Print the replica that regroup-replicas would choose"},
    OperationRow{"take-siblings", "enslave-siblings", Kind::take_siblings, Variant::plain, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} has taken its siblings",
                 "Move the siblings of a replica below it"},
    OperationRow{"take-master", "enslave-master", Kind::take_master, Variant::plain, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} has taken its master",
                 "Exchange the places of a replica and its intermediate master"},
    OperationRow{"make-local-master", "", Kind::make_local_master, Variant::plain, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} is the local master",
                 "Move the siblings of a replica below it, and the replica one level up"},
    OperationRow{"make-co-master", "", Kind::make_co_master, Variant::plain, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} is a co-master",
                 "Make the master of a read-only replica replicate from that replica"},
    OperationRow{"move-up", "", Kind::move_up, Variant::position, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} moved up",
                 "Move a replica one level up"},
    OperationRow{"move-up-replicas", "", Kind::move_up_replicas, Variant::position, Given::none, Given::none, Value::none, Scope::replicas, Answer::instances, "Moved up the replicas of {}",
                 "Move the replicas of a server one level up"},
    OperationRow{"move-below", "", Kind::move, Variant::position, Given::required, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} moved below {}",
                 "Move a replica below a sibling (DESTINATION)"},
    OperationRow{"move-equivalent", "", Kind::move, Variant::position, Given::required, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} moved below {}",
                 "Move a replica below a sibling or its master's master (DESTINATION)"},
    OperationRow{"repoint", "", Kind::repoint, Variant::plain, Given::optional, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} repointed below {}",
                 "Change a replica's source to DESTINATION and keep its coordinates; without DESTINATION, set the same source again"},
    OperationRow{"repoint-replicas", "", Kind::repoint_replicas, Variant::plain, Given::optional, Given::none, Value::none, Scope::replicas, Answer::instances, "Repointed the replicas of {}",
                 "Run repoint for each replica of a server"},
    OperationRow{"move-gtid", "move-below-gtid", Kind::move, Variant::gtid, Given::required, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} moved below {} by GTID",
                 "Move a replica below DESTINATION by GTID"},
    OperationRow{"move-replicas-gtid", "", Kind::move_replicas, Variant::gtid, Given::required, Given::none, Value::none, Scope::replicas, Answer::destination_key, "Moved the replicas of {} below {} by GTID",
                 "Move the replicas of a server below DESTINATION by GTID"},
    OperationRow{"regroup-replicas-gtid", "", Kind::regroup, Variant::gtid, Given::none, Given::none, Value::none, Scope::replicas, Answer::promoted, "",
                 "regroup-replicas by GTID"},
    OperationRow{"match", "match-below", Kind::move, Variant::pseudo_gtid, Given::required, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} matched below {}",
                 "Move a replica below DESTINATION by Pseudo-GTID"},
    OperationRow{"match-up", "", Kind::move_up, Variant::pseudo_gtid, Given::none, Given::none, Value::none, Scope::siblings, Answer::moved, "Instance {} matched up",
                 "Move a replica one level up by Pseudo-GTID"},
    OperationRow{"rematch", "", Kind::move, Variant::pseudo_gtid, Given::optional, Given::none, Value::none, Scope::instance, Answer::moved, "Instance {} matched below {}",
                 "Find a replica's position in its own master's binary log again"},
    OperationRow{"match-replicas", "", Kind::move_replicas, Variant::pseudo_gtid, Given::required, Given::none, Value::none, Scope::replicas, Answer::destination_key, "Matched the replicas of {} below {}",
                 "Move the replicas of a server below DESTINATION by Pseudo-GTID"},
    OperationRow{"match-up-replicas", "", Kind::move_up_replicas, Variant::pseudo_gtid, Given::none, Given::none, Value::none, Scope::replicas, Answer::destination_key, "Matched up the replicas of {}",
                 "Move the replicas of a server one level up by Pseudo-GTID"},
    OperationRow{"regroup-replicas-pgtid", "", Kind::regroup, Variant::pseudo_gtid, Given::none, Given::none, Value::none, Scope::replicas, Answer::promoted, "",
                 "regroup-replicas by Pseudo-GTID"},
    OperationRow{"start-replica", "", Kind::start, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica started: {}",
                 "Start replication"},
    OperationRow{"stop-replica", "", Kind::stop, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica stopped: {}",
                 "Stop replication"},
    OperationRow{"stop-replica-nice", "", Kind::stop, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica stopped nicely: {}",
                 "Stop the receiver, wait until the relay log is applied, then stop the applier"},
    OperationRow{"restart-replica", "", Kind::restart, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica restarted: {}",
                 "Stop and start replication"},
    OperationRow{"reset-replica", "", Kind::reset, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica reset on {}",
                 "Remove the replication settings; this cannot be undone"},
    OperationRow{"detach-replica-master-host", "detach-replica", Kind::detach, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica detached: {}",
                 "Give a replica a source that does not exist, //HOST, and keep its position"},
    OperationRow{"reattach-replica-master-host", "reattach-replica", Kind::detach, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replica reattached: {}",
                 "Undo detach-replica-master-host, and start replication"},
    OperationRow{"change-master-credentials", "", Kind::credentials, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Replication credentials changed on {}",
                 "Set the replication account from ReplicationUser or ReplicationCredentialsQuery"},
    OperationRow{"delay-replication", "", Kind::delay, Variant::plain, Given::none, Given::required, Value::seconds, Scope::instance, Answer::value, "Replication delayed: {}",
                 "Set the replication delay (-S)"},
    OperationRow{"skip-query", "", Kind::skip, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Query skipped on {}",
                 "Skip the transaction at which the applier has stopped on an error"},
    OperationRow{"enable-gtid", "", Kind::gtid, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Enabled GTID on {}",
                 "Replicate by GTID"},
    OperationRow{"disable-gtid", "", Kind::gtid, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Disabled GTID on {}",
                 "Replicate by file and position"},
    OperationRow{"enable-semi-sync-master", "enable-semi-sync-source", Kind::semi_sync_source, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "master semi-sync set to true",
                 "Make commits wait for semi-sync replicas"},
    OperationRow{"disable-semi-sync-master", "disable-semi-sync-source", Kind::semi_sync_source, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "master semi-sync set to false",
                 "Stop waiting for semi-sync replicas"},
    OperationRow{"enable-semi-sync-replica", "", Kind::semi_sync_replica, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "replica semi-sync set to true",
                 "Make a replica acknowledge transactions; restarts its receiver"},
    OperationRow{"disable-semi-sync-replica", "", Kind::semi_sync_replica, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "replica semi-sync set to false",
                 "Stop acknowledging transactions; restarts the receiver"},
    OperationRow{"set-read-only", "", Kind::read_only, Variant::on, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Server set as read-only",
                 "Turn read_only on, and super_read_only with UseSuperReadOnly"},
    OperationRow{"set-writeable", "", Kind::read_only, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Server set as writeable",
                 "Turn read_only off; a fenced old master needs --force"},
    OperationRow{"flush-binary-logs", "", Kind::flush, Variant::plain, Given::none, Given::optional, Value::log, Scope::instance, Answer::instance, "Binary logs flushed on: {}",
                 "Begin a new binary log; with -n, repeat until that log is reached"},
    OperationRow{"purge-binary-logs", "", Kind::purge, Variant::plain, Given::none, Given::required, Value::log, Scope::instance, Answer::instance, "Binary logs flushed on: {}",
                 "Delete the binary logs before the one given with -n, or before latest"},
    OperationRow{"kill-query", "", Kind::kill_query, Variant::plain, Given::none, Given::required, Value::process, Scope::none, Answer::instance, "Query killed on: {}",
                 "End the statement of a session (--process)"},
    OperationRow{"gtid-errant-reset-master", "", Kind::errant_reset, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "Removed the errant GTIDs of {}",
                 "MySQL: remove errant GTIDs by deleting the server's binary logs"},
    OperationRow{"gtid-errant-inject-empty", "", Kind::errant_inject, Variant::plain, Given::none, Given::none, Value::none, Scope::instance, Answer::instance, "",
                 "MySQL: commit an empty transaction on the master for each errant GTID"},
    OperationRow{"locate-gtid-errant", "", Kind::errant_locate, Variant::plain, Given::none, Given::none, Value::none, Scope::none, Answer::lines, "Errant GTIDs of {}",
                 "MySQL: print the binary logs that hold errant transactions"},
    OperationRow{"can-replicate-from", "", Kind::can_replicate, Variant::plain, Given::required, Given::none, Value::none, Scope::none, Answer::yes_or_no, "",
                 "Print DESTINATION if a server could replicate from it"},
    OperationRow{"can-replicate-from-gtid", "", Kind::can_replicate, Variant::gtid, Given::required, Given::none, Value::none, Scope::none, Answer::yes_or_no, "",
                 "Print DESTINATION if a server could replicate from it by GTID"},
    OperationRow{"master-pos-wait", "", Kind::wait, Variant::plain, Given::none, Given::optional, Value::log, Scope::none, Answer::instance, "Instance {} has reached the position",
                 "Wait until a replica has applied up to -n FILE:POSITION, or what it has received"},
    OperationRow{"master-equivalent", "", Kind::equivalent, Variant::plain, Given::none, Given::required, Value::coordinates, Scope::none, Answer::equivalents, "Coordinates equivalent to those of {}",
                 "Print the coordinates in its replicas' binary logs that match a server's coordinates (-n) now"},
    OperationRow{"restart-replica-statements", "", Kind::restart_statements, Variant::plain, Given::none, Given::optional, Value::statement, Scope::none, Answer::lines, "Statements for {}",
                 "Print the statements that stop and start replication around a statement (-q)"},
    OperationRow{"last-pseudo-gtid", "", Kind::last_marker, Variant::plain, Given::none, Given::none, Value::none, Scope::none, Answer::marker, "",
                 "Print the last Pseudo-GTID marker of a server"},
    OperationRow{"last-executed-relay-entry", "", Kind::last_relay_event, Variant::plain, Given::none, Given::none, Value::none, Scope::none, Answer::lines, "Last applied event of {}",
                 "Print the last relay log event that a replica has applied"},
    OperationRow{"find-binlog-entry", "", Kind::find_event, Variant::plain, Given::none, Given::required, Value::statement, Scope::none, Answer::lines, "Event found on {}",
                 "Print the coordinates of the last binary log event that contains a text (-q)"},
    OperationRow{"correlate-binlog-pos", "", Kind::correlate, Variant::plain, Given::required, Given::optional, Value::log, Scope::none, Answer::lines, "Coordinates on {} and {}",
                 "Print the coordinates on DESTINATION that match a server's coordinates (-n, or its latest), by Pseudo-GTID"},
    OperationRow{"correlate-relaylog-pos", "", Kind::correlate, Variant::on, Given::required, Given::optional, Value::log, Scope::none, Answer::lines, "Coordinates on {} and {}",
                 "Like correlate-binlog-pos, for relay log coordinates"},
    OperationRow{"rehearse-rescue", "", Kind::rehearse_rescue, Variant::plain, Given::none, Given::none, Value::none, Scope::none, Answer::lines, "A rescue from {} works",
                 "Run RescueProcesses for a living server and check the donor; no server is changed"},
    OperationRow{"set-source", "", Kind::set_source, Variant::plain, Given::none, Given::required, Value::source, Scope::cluster, Answer::instance, "",
                 "Let a cluster's master, and each successor, replicate from a server outside the cluster"},
    OperationRow{"set-standby-source", "", Kind::set_source, Variant::on, Given::none, Given::required, Value::source, Scope::cluster, Answer::instance, "",
                 "set-source --standby: the cluster also takes no writes until promote"},
    OperationRow{"remove-source", "", Kind::remove_source, Variant::plain, Given::none, Given::none, Value::none, Scope::cluster, Answer::instance, "",
                 "End a cluster's replication from its outside source"},
    OperationRow{"promote", "", Kind::promote, Variant::plain, Given::none, Given::none, Value::none, Scope::cluster, Answer::instance, "",
                 "Make a standby cluster writable, once it has all that its read-only source has"},
    OperationRow{"switch-site", "", Kind::switch_site, Variant::plain, Given::none, Given::optional, Value::source, Scope::cluster, Answer::instance, "",
                 "Move the writes from a cluster to its paired standby, without losing a transaction"},
};
// clang-format on

// By name or synonym; null for an unknown one.
[[nodiscard]] constexpr const OperationRow* find_operation(std::string_view name) noexcept {
  const auto* const found = std::ranges::find_if(
      table, [name](const OperationRow& row) { return row.name == name || (!name.empty() && row.synonym == name); });
  return found == table.end() ? nullptr : found;
}

}  // namespace topology::operations
