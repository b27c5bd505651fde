// The words for blockers and readiness points.
#include <algorithm>

#include "topology/supervisor/readiness.hpp"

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
std::string_view to_string(Kind kind) noexcept {
  switch (kind) {
    case Kind::global_switch:
      return "global-switch";
    case Kind::filter:
      return "filter";
    case Kind::downtime:
      return "downtime";
    case Kind::recent_recovery:
      return "recent-recovery";
    case Kind::no_replica:
      return "no-replica";
    case Kind::no_candidate:
      return "no-candidate";
    case Kind::excluded:
      return "excluded";
    case Kind::missing_grants:
      return "missing-grants";
    case Kind::binary_log:
      return "binary-log";
    case Kind::no_gtid:
      return "no-gtid";
    case Kind::read_only:
      return "read-only";
    case Kind::relay_log_recovery:
      return "relay-log-recovery";
    case Kind::semi_sync_replicas:
      return "semi-sync-replicas";
    case Kind::semi_sync_timeout:
      return "semi-sync-timeout";
    case Kind::semi_sync_wait_no_replica:
      return "semi-sync-wait-no-replica";
    case Kind::semi_sync_wait_point:
      return "semi-sync-wait-point";
    case Kind::unreachable:
      return "unreachable";
    case Kind::cannot_follow:
      return "cannot-follow";
    case Kind::outside_source:
      return "outside-source";
    case Kind::sync_binlog:
      return "sync-binlog";
    case Kind::optional_grants:
      return "optional-grants";
    case Kind::state_on_master:
      return "state-on-master";
    case Kind::store_settings:
      return "store-settings";
    case Kind::stopped_applier:
      return "stopped-applier";
    case Kind::store:
      return "store";
    case Kind::hook:
      return "hook";
    case Kind::old_master:
      return "old-master";
    case Kind::semi_sync_lowered:
      return "semi-sync-lowered";
    case Kind::events:
      return "events";
    case Kind::writable_replica:
      return "writable-replica";
    case Kind::receiver_gave_up:
      return "receiver-gave-up";
    case Kind::replication_timers:
      return "replication-timers";
    case Kind::crash_safety:
      return "crash-safety";
    case Kind::not_receiving:
      return "not-receiving";
    case Kind::locked:
      return "locked";
    case Kind::login_refused:
      return "login-refused";
    case Kind::errant:
      return "errant";
    case Kind::replication_account:
      return "replication-account";
    case Kind::takeover:
      return "takeover";
    case Kind::unknown_input:
      return "unknown-input";
    case Kind::unstable_filter:
      return "unstable-filter";
    case Kind::durability:
      return "durability";
    case Kind::single_failure:
      return "single-failure";
    case Kind::lost_history:
      return "lost-history";
    case Kind::durability_setting:
      return "durability-setting";
    case Kind::lock_wait:
      return "lock-wait";
    case Kind::connection_limit:
      return "connection-limit";
    case Kind::connections_refused:
      return "connections-refused";
    case Kind::password_expiry:
      return "password-expiry";
    case Kind::certificate_expiry:
      return "certificate-expiry";
    case Kind::binary_log_size:
      return "binary-log-size";
    case Kind::option_file:
      return "option-file";
    case Kind::accounts:
      return "accounts";
    case Kind::rescue:
      return "rescue";
    case Kind::only_copy:
      return "only-copy";
    case Kind::quorum:
      return "quorum";
    case Kind::rewind:
      return "rewind";
    case Kind::destroyed_gtids:
      return "destroyed-gtids";
    case Kind::source_channel:
      return "source-channel";
    case Kind::source_broken:
      return "source-broken";
    case Kind::standby:
      return "standby";
    case Kind::observe_only:
      return "observe-only";
    case Kind::stream:
      return "stream";
    case Kind::galera:
      return "galera";
  }
  return "";
}

std::string_view to_string(Hold::Kind kind) noexcept {
  return enum_name(kind);
}

std::string_view to_string(PlannedAction::Stage stage) noexcept {
  return enum_name(stage);
}

bool is_intended(Kind kind) noexcept {
  return kind == Kind::global_switch || kind == Kind::filter || kind == Kind::downtime || kind == Kind::no_replica ||
         kind == Kind::durability || kind == Kind::observe_only;
}

bool ClusterReadiness::is_ready() const noexcept {
  return std::none_of(points.begin(), points.end(),
                      [](const ReadinessPoint& point) { return point.severity == Severity::prevents; });
}

}  // namespace topology::supervisor
