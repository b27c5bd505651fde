// The words for blockers and readiness points.
#include "core/readiness_words.hpp"

#include <algorithm>

namespace topology::supervisor {

std::string_view to_string(Blocker::Kind kind) noexcept {
  return enum_name(kind);
}

using Kind = ReadinessPoint::Kind;

using Severity = ReadinessPoint::Severity;

std::string_view to_string(Severity severity) noexcept {
  return enum_name(severity);
}

// Boost.Describe takes at most 52 enumerators.
ProblemWords words_of(Kind kind) noexcept {
  switch (kind) {
    case Kind::global_switch:
      return {"global-switch", "Recoveries are disabled for all clusters.", "`enable-global-recoveries`"};
    case Kind::filter:
      return {"filter", "The cluster is not protected, or `RecoveryIgnoreHostnameFilters` matches its master.",
              "`protect`, or correct the filter."};
    case Kind::downtime:
      return {"downtime",
              "The cluster is paused, its master is downtimed or in maintenance, or all replicas are downtimed.",
              "`resume`, `end-downtime` or `end-maintenance`"};
    case Kind::recent_recovery:
      return {"recent-recovery", "A recent recovery [blocks the next one](failover.md#how-often).",
              "Review it, then `ack-cluster-recoveries`."};
    case Kind::no_replica:
      return {"no-replica", "The master has no replica.", "Attach or discover one."};
    case Kind::no_candidate:
      return {"no-candidate", "No replica [can be promoted](failover.md#which-replica-is-promoted).",
              "Correct the problems of the replicas."};
    case Kind::excluded:
      return {"excluded", "A replica cannot be promoted, or the failover would be refused.",
              "`explain` gives the reason."};
    case Kind::missing_grants:
      return {"missing-grants", "The topology account lacks a privilege.", "Run the printed `GRANT`."};
    case Kind::binary_log:
      return {"binary-log", "`log_bin` or `log_replica_updates` is off.", "Enable it, and restart the server."};
    case Kind::no_gtid:
      return {"no-gtid", "A replica uses neither GTIDs nor Pseudo-GTID, so it might not follow a new master.",
              "`enable-gtid`"};
    case Kind::read_only:
      return {"read-only", "The server would be writable after a restart.",
              "Add `read_only=ON` to the option file, and remove a persisted `OFF`."};
    case Kind::relay_log_recovery:
      return {"relay-log-recovery", "A MySQL semi-sync replica would discard acknowledged transactions at a restart.",
              "Set `relay_log_recovery=OFF` and `sync_relay_log=1`."};
    case Kind::semi_sync_replicas:
      return {"semi-sync-replicas",
              "The master has too few or too many semi-sync replicas, or a delayed, filtered or disconnected one.",
              "`enable-semi-sync-replica` or `disable-semi-sync-replica`; see also [Repairs](repairs.md)."};
    case Kind::semi_sync_timeout:
      return {"semi-sync-timeout", "The semi-sync timeout is shorter than a failover.",
              "Raise it to 10 seconds or more."};
    case Kind::semi_sync_wait_no_replica:
      return {"semi-sync-wait-no-replica", "The master stops waiting when its replicas disconnect.",
              "Turn `rpl_semi_sync_source_wait_no_replica` on."};
    case Kind::semi_sync_wait_point:
      return {"semi-sync-wait-point", "Clients can read transactions that no replica has.",
              "Set the wait point to `AFTER_SYNC`."};
    case Kind::unreachable:
      return {"unreachable", "A server or its settings cannot be read.", "Start the server, or `forget` it."};
    case Kind::cannot_follow:
      return {"cannot-follow", "A replica could not replicate from the successor.",
              "Correct the named version, format or `server_id`."};
    case Kind::outside_source:
      return {"outside-source", "The master has an undeclared source outside the cluster, which a failover would drop.",
              "[`set-source`](../how-to/sources.md)"};
    case Kind::sync_binlog:
      return {"sync-binlog", "The master can lose logged commits in a power failure.", "Set `sync_binlog=1`."};
    case Kind::optional_grants:
      return {"optional-grants", "[Optional privileges](security.md#optional-privileges) would improve a failover.",
              "Run the printed `GRANT`."};
    case Kind::state_on_master:
      return {"state-on-master", "orchestrator's state is stored on this master.",
              "Use SQLite, or a server outside the cluster."};
    case Kind::store_settings:
      return {"store-settings", "A publishing target has unsafe settings.", "Change the named setting."};
    case Kind::stopped_applier:
      return {"stopped-applier", "The best candidate's applier is stopped.", "`start-replica`"};
    case Kind::store:
      return {"store", "A new master could not be published.", "Repair the target that `kv-status` names."};
    case Kind::hook:
      return {"hook", "A hook command cannot be executed.", "`orchestrator check-config` names it."};
    case Kind::old_master:
      return {"old-master", "This master has already been replaced.", "`rejoin` or `forget`"};
    case Kind::semi_sync_lowered:
      return {"semi-sync-lowered", "A recovery or restart has lowered the semi-sync settings.",
              "Start the replicas; the settings are [restored](repairs.md#semi-sync)."};
    case Kind::events:
      return {"events", "Scheduled events run on a replica, or not on the new master.",
              "`repair` the master; disable them on a replica."};
    case Kind::writable_replica:
      return {"writable-replica", "A replica has `read_only` off.", "`set-read-only`"};
    case Kind::receiver_gave_up:
      return {"receiver-gave-up",
              "A receiver has stopped retrying, or an interrupted operation has left replication stopped.",
              "`start-replica`"};
    case Kind::replication_timers:
      return {"replication-timers",
              "The heartbeat period is not below `replica_net_timeout`, or that timeout would delay a failover.",
              "Set the printed values."};
    case Kind::crash_safety:
      return {"crash-safety", "A crash could lose commits or the replication position.",
              "Set `innodb_flush_log_at_trx_commit=1`, or `relay_log_info_repository=TABLE`."};
    case Kind::not_receiving:
      return {"not-receiving",
              "A replica receives nothing from its source. If no replica receives, none can confirm a failure.",
              "Correct the error, then `start-replica`."};
    case Kind::locked:
      return {"locked",
              "A lock [blocks the master's writers](#blocked-clients) or a candidate's applier, or a candidate has "
              "`offline_mode` or `transaction_read_only` on.",
              "End the session that holds the lock, or reset the variable."};
    case Kind::login_refused:
      return {"login-refused", "A server [accepts no new login](limits.md#replicas-that-accept-no-login).",
              "Check the account, the connection limits and the firewall."};
    case Kind::errant:
      return {"errant", "A replica has errant transactions, so its [data is in doubt](data-in-doubt.md).",
              "Compare the data, then `rebuild` or `accept-data`."};
    case Kind::replication_account:
      return {"replication-account",
              "The master has no [account](old-masters.md#the-replication-account) with which to follow its successor.",
              "Set `ReplicationUser` and `ReplicationPassword`."};
    case Kind::takeover:
      return {"takeover", "A switchover would be refused.", "`switchover --dry-run` gives the reason."};
    case Kind::unknown_input:
      return {"unknown-input", "A data center, region, lag or replication filter that a safety check needs is unknown.",
              "Correct the named query, pattern or privilege."};
    case Kind::unstable_filter:
      return {"unstable-filter", "A cluster filter would not match after a failover.",
              "Match the cluster by its alias."};
    case Kind::durability:
      return {"durability", "Under `wait`, a failover [would have to wait](failover.md#durability).",
              "Bring back the named replica, or restore semi-sync."};
    case Kind::single_failure:
      return {"single-failure",
              "Under `wait`, losing one replica or data center would make commits or the failover wait.",
              "Keep one more semi-sync replica than the wait count, each at its own site."};
    case Kind::lost_history:
      return {"lost-history",
              "A [read-only master](old-masters.md#a-read-only-master) lacks transactions that it had, or that another "
              "member has.",
              "Compare the servers; usually `force-master-failover`."};
    case Kind::durability_setting:
      return {"durability-setting", "Under `wait`, a server setting can lose acknowledged commits in a crash.",
              "Set `sync_binlog` and `innodb_flush_log_at_trx_commit` to 1, or remove the named option."};
    case Kind::lock_wait:
      return {"lock-wait", "The master's writers wait for a table or row lock. `status` shows this as `locked`.",
              "End the transaction that holds the lock."};
    case Kind::connection_limit:
      return {"connection-limit", "The master has reached `max_connections`, but still commits.",
              "End idle sessions, or raise the limit."};
    case Kind::connections_refused:
      return {"connections-refused", "The master is in offline mode, or is full and commits nothing.",
              "Turn `offline_mode` off, end sessions, or raise `max_connections`."};
    case Kind::password_expiry:
      return {"password-expiry", "The topology account's password [expires soon](#expiry).",
              "Change it, or set `PASSWORD EXPIRE NEVER`."};
    case Kind::certificate_expiry:
      return {"certificate-expiry", "A server's certificate [expires soon](#expiry).", "Renew and reload it."};
    case Kind::binary_log_size:
      return {"binary-log-size", "`max_binlog_size` is above 128 MB, so replicas are slow to connect to a new master.",
              "Set it to 100 MB."};
    case Kind::option_file:
      return {"option-file",
              "Under `wait`, a server starts with the semi-sync replica role. This is not detected after `SET GLOBAL`, "
              "or on MySQL 5.7.",
              "Remove the role from the option file."};
    case Kind::accounts:
      return {"accounts", "The servers match different entries of `Servers`, or accept only the previous password.",
              "Use one entry, or finish the password change."};
    case Kind::rescue:
      return {"rescue", "The result of the latest [rehearsal of a rescue](../how-to/rescue.md#rehearse).",
              "Correct any error, then `rehearse-rescue`."};
    case Kind::only_copy:
      return {"only-copy",
              "The last transaction could exist only on a replica that is delayed, filtered or has no binary log.",
              "Use semi-sync with the other replicas only."};
    case Kind::quorum:
      return {"quorum", "The leader or most voters have a full disk, so no recovery could be recorded.",
              "Free space in `RaftDataDir`."};
    case Kind::rewind:
      return {"rewind", "The binary log settings rule out a [rewind](rewind.md).",
              "Set `binlog_format=ROW` and `binlog_row_image=FULL`."};
    case Kind::destroyed_gtids:
      return {"destroyed-gtids",
              "The successor would [issue GTIDs again](rewind.md#destroyed-gtids) that an unexamined member may have.",
              "Start, `rebuild` or `forget` that member."};
    case Kind::source_channel:
      return {"source-channel",
              "The channel from an [outside source](../how-to/sources.md) is missing, stopped or on the wrong member.",
              "Check the source and its account, or `remove-source`."};
    case Kind::source_broken:
      return {"source-broken", "The channel from an outside source cannot continue, or a standby's master is writable.",
              "Correct the error; on a standby, `set-read-only` or `promote`."};
    case Kind::other_site:
      return {"other-site", "No site takes writes, both do, or the standby cannot be read after an outage.",
              "`promote` one site, or make one a standby with `set-source --standby`."};
    case Kind::site_pair:
      return {"site-pair",
              "The standby is not [paired](../how-to/sources.md#pair-the-sites), or the other site's group does not "
              "answer.",
              "`pair-sites`; if the other site is gone for good, `unpair-sites`."};
    case Kind::admission:
      return {"admission", "The successor would refuse clients that the master admits.",
              "Give it the master's accounts, authentication plugins, TLS settings and limits."};
    case Kind::data_in_doubt:
      return {"data-in-doubt",
              "The master's [data is in doubt](data-in-doubt.md), so no server rejoins it automatically.",
              "Compare the data, then `accept-data`, or replace the master."};
    case Kind::lost_host:
      return {"lost-host",
              "A crashed master would be replaced, but not one whose [host is lost](failover.md#a-silent-master).",
              "Declare a `Durability`, start or `forget` the named replica, or move the node."};
    case Kind::standby:
      return {"standby", "The master is read-only, and replicates from outside the cluster.",
              "If that is intended and not declared, `set-source --standby`."};
    case Kind::observe_only:
      return {"observe-only", "`ObserveOnly` is set, so nothing is recovered.", "Remove the key to end the trial."};
    case Kind::stream:
      return {"stream",
              "No replica qualifies as the [stream replica](publishing.md#the-stream-replica), or the readers have not "
              "moved to it.",
              "Bring back or add a semi-sync replica."};
    case Kind::unconfirmed:
      return {"unconfirmed", "The state was restored, and the cluster is [on hold](holds.md#after-a-restore).",
              "Start its members, or confirm a master with `set-writeable` or `recover`."};
    case Kind::reopened:
      return {"reopened", "`RecoverNonWriteableMaster` has made the master writable within the last ten minutes.",
              "`pause` the cluster before you make its master read-only."};
    case Kind::undeclared:
      return {"undeclared",
              "The cluster is recovered automatically, and has no `Durability`. A failover can lose commits.",
              "Run [`setup`](../how-to/migrate.md#protect-the-clusters) with the configuration file."};
    case Kind::galera:
      return {"galera", "The master is a Galera node, so no replica is promoted.",
              "If it fails, `relocate` its replicas below another node."};
  }
  return {};
}

std::string_view to_string(Kind kind) noexcept {
  return words_of(kind).name;
}

std::string_view to_string(Hold::Kind kind) noexcept {
  return enum_name(kind);
}

std::string_view to_string(PlannedAction::Stage stage) noexcept {
  return enum_name(stage);
}

bool is_intended(Kind kind) noexcept {
  return kind == Kind::global_switch || kind == Kind::filter || kind == Kind::downtime || kind == Kind::no_replica ||
         kind == Kind::durability || kind == Kind::observe_only || kind == Kind::unconfirmed ||
         kind == Kind::outside_source;
}

bool ClusterReadiness::is_ready() const noexcept {
  return std::none_of(points.begin(), points.end(),
                      [](const ReadinessPoint& point) { return point.severity == Severity::prevents; });
}

}  // namespace topology::supervisor
