// The reasons for which an operation or a promotion is refused, and the options that override them.
#pragma once

#include <algorithm>
#include <array>
#include <span>
#include <string>
#include <string_view>

#include "topology/error.hpp"

namespace topology {

enum class Refusal {
  precondition,
  unreachable,
  busy,
  cycle,
  same_server_id,
  source_not_logging,
  purged_logs,
  relay_log,
  data_loss,
  second_writer,
  fenced,
  group_member,
  promotion_rule,
  place,
  no_binary_log,
  replication_filters,
  binlog_filters,
  errant_transactions,
  other_cluster,
  outside_channel,
  version,
  binlog_format,
  delay,
  lag,
  applier_behind,
  locked,
  blockers,
  semi_sync,
  replica_left_behind,
  replication_account,
  privileges,
  events,
  until_condition,
  maintenance,
  needed_logs,
  identity,
  not_a_replica,
  interrupted_takeover,
  hook_veto,
  failed_fence,
  standby,
  admission,
};

// The option that overrides a refusal. "--allow NAME" can replace --force, but never --accept-data-loss.
enum class OverriddenBy { none, force, accept_data_loss, either };

struct RefusalRow {
  Refusal refusal;
  std::string_view name;  // stable: scripts use it
  OverriddenBy option;
  std::string_view meaning;

  [[nodiscard]] constexpr bool can_be_allowed() const noexcept {
    return option == OverriddenBy::force || option == OverriddenBy::either;
  }
};

// clang-format off
inline constexpr std::array refusals{
    RefusalRow{Refusal::precondition, "precondition", OverriddenBy::none,
               "The request does not apply to the servers as they are; the message says why"},
    RefusalRow{Refusal::unreachable, "unreachable", OverriddenBy::none,
               "A server that is needed does not answer, or refuses the login"},
    RefusalRow{Refusal::busy, "busy", OverriddenBy::none,
               "A recovery or another operation is running"},
    RefusalRow{Refusal::cycle, "cycle", OverriddenBy::none,
               "The move would form a replication cycle"},
    RefusalRow{Refusal::same_server_id, "same-server-id", OverriddenBy::none,
               "The replica shares its server_id or server_uuid with the new source or with one of its replicas"},
    RefusalRow{Refusal::source_not_logging, "source-not-logging", OverriddenBy::none,
               "The new source has log_bin or log_replica_updates off"},
    RefusalRow{Refusal::purged_logs, "purged-logs", OverriddenBy::none,
               "The new source cannot send transactions that the replica needs"},
    RefusalRow{Refusal::relay_log, "relay-log", OverriddenBy::accept_data_loss,
               "A relay log would be deleted that no source can send again"},
    RefusalRow{Refusal::data_loss, "data-loss", OverriddenBy::accept_data_loss,
               "Transactions that only this server has would be lost, or a server's data is in doubt"},
    RefusalRow{Refusal::second_writer, "second-writer", OverriddenBy::force,
               "Another server of the cluster takes writes"},
    RefusalRow{Refusal::fenced, "fenced", OverriddenBy::force,
               "The server, or its master, has been replaced"},
    RefusalRow{Refusal::group_member, "group-member", OverriddenBy::force,
               "The master belongs to a Galera cluster or a replication group"},
    RefusalRow{Refusal::promotion_rule, "promotion-rule", OverriddenBy::force,
               "A promotion rule, a host name filter or maintenance excludes the candidate"},
    RefusalRow{Refusal::place, "place", OverriddenBy::force,
               "The candidate is in another data center or region, which the configuration forbids"},
    RefusalRow{Refusal::no_binary_log, "no-binary-log", OverriddenBy::force,
               "The candidate has log_bin off"},
    RefusalRow{Refusal::replication_filters, "replication-filters", OverriddenBy::either,
               "The server lacks writes because of its replication filters"},
    RefusalRow{Refusal::binlog_filters, "binlog-filters", OverriddenBy::force,
               "The server does not log all writes"},
    RefusalRow{Refusal::errant_transactions, "errant-transactions", OverriddenBy::either,
               "Transactions from outside the cluster's history would spread"},
    RefusalRow{Refusal::other_cluster, "other-cluster", OverriddenBy::force,
               "The new source belongs to another cluster"},
    RefusalRow{Refusal::outside_channel, "outside-channel", OverriddenBy::force,
               "The master or the candidate also replicates from another source"},
    RefusalRow{Refusal::version, "version", OverriddenBy::force,
               "The replica is of an earlier release series than the new source"},
    RefusalRow{Refusal::binlog_format, "binlog-format", OverriddenBy::force,
               "The replica cannot log the binlog_format of the new source"},
    RefusalRow{Refusal::delay, "delay", OverriddenBy::force,
               "The candidate or the new source is a delayed replica"},
    RefusalRow{Refusal::lag, "lag", OverriddenBy::either,
               "The candidate lags more than FailMasterPromotionOnLagMinutes allows"},
    RefusalRow{Refusal::applier_behind, "applier-behind", OverriddenBy::force,
               "FailMasterPromotionIfSQLThreadNotUpToDate excludes the candidate"},
    RefusalRow{Refusal::locked, "locked", OverriddenBy::force,
               "A global read lock, offline_mode or transaction_read_only blocks the server"},
    RefusalRow{Refusal::blockers, "blockers", OverriddenBy::force,
               "A long statement, a table lock or a prepared XA transaction would hold up read_only"},
    RefusalRow{Refusal::semi_sync, "semi-sync", OverriddenBy::force,
               "Commits would wait for semi-sync replicas that are missing"},
    RefusalRow{Refusal::replica_left_behind, "replica-left-behind", OverriddenBy::force,
               "A replica could not follow the candidate"},
    RefusalRow{Refusal::replication_account, "replication-account", OverriddenBy::force,
               "There is no replication account, or the source does not accept it"},
    RefusalRow{Refusal::privileges, "privileges", OverriddenBy::force,
               "The topology account lacks privileges"},
    RefusalRow{Refusal::events, "events", OverriddenBy::force,
               "Scheduled events cannot be moved with the master"},
    RefusalRow{Refusal::until_condition, "until-condition", OverriddenBy::force,
               "The applier runs with an UNTIL condition, which a restart would drop"},
    RefusalRow{Refusal::maintenance, "maintenance", OverriddenBy::force,
               "The replica is in maintenance"},
    RefusalRow{Refusal::needed_logs, "needed-logs", OverriddenBy::force,
               "A replica or an old master still needs the binary logs"},
    RefusalRow{Refusal::identity, "identity", OverriddenBy::force,
               "Another server than the recorded one answers at the address"},
    RefusalRow{Refusal::not_a_replica, "not-a-replica", OverriddenBy::force,
               "The server to rebuild is neither a replica nor an old master"},
    RefusalRow{Refusal::interrupted_takeover, "interrupted-takeover", OverriddenBy::force,
               "An interrupted takeover has not ended"},
    RefusalRow{Refusal::hook_veto, "hook-veto", OverriddenBy::force,
               "OnFailureDetectionProcesses has failed"},
    RefusalRow{Refusal::failed_fence, "failed-fence", OverriddenBy::force,
               "The old master answers and cannot be made read-only"},
    RefusalRow{Refusal::standby, "standby", OverriddenBy::none,
               "The cluster is a standby, which only promote makes writable"},
    RefusalRow{Refusal::admission, "admission", OverriddenBy::force,
               "The candidate would refuse the logins of the master's clients"},
};
// clang-format on

[[nodiscard]] constexpr const RefusalRow& info(Refusal refusal) noexcept {
  return *std::ranges::find(refusals, refusal, &RefusalRow::refusal);
}

// Errc::invalid_argument, with the valid names, for one that is unknown or cannot be allowed.
[[nodiscard]] Result<void> check_refusal_names(std::span<const std::string> names);

// What an operator has overridden. Refers to the request that it was made from.
struct Overrides {
  bool force = false;
  bool accept_data_loss = false;
  std::span<const std::string> allow{};  // names of refusals

  [[nodiscard]] bool allows(Refusal refusal) const noexcept {
    const auto& row = info(refusal);
    const bool is_loss = row.option == OverriddenBy::accept_data_loss || row.option == OverriddenBy::either;
    return (is_loss && accept_data_loss) ||
           (row.can_be_allowed() && (force || std::ranges::count(allow, row.name) > 0));
  }
};

}  // namespace topology
