// One function for each rule.
#include "policy/readiness_rules.hpp"

#include <optional>

#include "core/message_text.hpp"
#include "policy/readiness_action.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "topology/detail/recommendations.hpp"
#include "topology/remedy.hpp"
#include "topology/text.hpp"

namespace topology::supervisor {
namespace {

using Point = ReadinessPoint;
using Kind = Point::Kind;
using Severity = Point::Severity;
using Effect = ServerSetting::Effect;
using Rule = std::optional<Point> (*)(const JudgedServer&);

Point point(Severity severity, Kind kind, std::string problem, std::string remedy,
            std::optional<ServerSetting> setting = {}) {
  return {severity, kind, {}, std::move(problem), std::move(remedy), std::move(setting)};
}

std::optional<Point> missing_grants(const JudgedServer& server) {
  if (server.settings == nullptr || server.settings->missing_grants.empty()) {
    return std::nullopt;
  }
  // A silent master is not replaced until the receivers that acknowledge its commits have been stopped.
  const auto if_unfit = server.is_needed_for_proof ? Severity::prevents : server.if_unfit.value_or(Severity::weakens);
  const auto severity = server.settings->may_promote ? Severity::weakens : if_unfit;
  return point(severity, Kind::missing_grants, "the orchestrator's account lacks privileges",
               join(server.settings->missing_grants, "; "));
}

// The restart of a master starts a failover. Without a binary log it has no replica to hand over to.
std::string restart_with(const JudgedServer& server, std::string_view option) {
  auto restart = format("add {} to its option file and restart it", option);
  if (!server.is_master()) {
    return restart;
  }
  return server.instance.log_bin
             ? format("after the replicas, run {}, then {}", client_command("switchover", server.instance.key), restart)
             : format("{} -r restart, then {}", client_command("begin-downtime", server.instance.key), restart);
}

std::optional<Point> binary_log(const JudgedServer& server) {
  const auto& instance = server.instance;
  if (instance.has_binlog_in_innodb()) {
    return point(Severity::prevents, Kind::binary_log, "its binary log is stored in InnoDB, which is not supported",
                 "remove binlog_storage_engine from its option file, and restart it");
  }
  if (!server.if_unfit) {
    return std::nullopt;
  }
  if (!instance.log_bin) {
    return point(*server.if_unfit, Kind::binary_log, "log_bin is off, so no other server could replicate from it",
                 restart_with(server, "log_bin"), ServerSetting{"log_bin", "binlog", Effect::at_restart});
  }
  if (!instance.log_replica_updates) {
    const auto name = recovery::name_of_log_updates(instance.version);
    return point(*server.if_unfit, Kind::binary_log,
                 format("{} is off, so as the successor it could not pass on what other replicas lack", name),
                 restart_with(server, format("{}=ON", name)), ServerSetting{name, "ON", Effect::at_restart});
  }
  return std::nullopt;
}

// If the master has none either, they may only have been enabled since its binary log began.
std::optional<Point> missing_markers(const JudgedServer& server) {
  if (server.settings == nullptr || !server.settings->lacks_markers) {
    return std::nullopt;
  }
  const bool are_written = server.master_settings != nullptr && !server.master_settings->lacks_markers;
  return point(
      are_written ? Severity::weakens : Severity::unknown, Kind::no_gtid,
      "no recent Pseudo-GTID marker was found in its binary log, so it could not follow a new master",
      are_written ? "let the markers pass its replication filters" : "check that markers are written on the master");
}

std::optional<Point> not_receiving(const JudgedServer& server) {
  const auto* const channel = server.instance.primary_channel();
  if (server.is_master() || !server.if_unfit || channel == nullptr || channel->io_thread == ThreadState::running ||
      (is_started(channel->io_thread) && channel->last_io_errno == 0)) {
    return std::nullopt;
  }
  return with_action(point(*server.if_unfit, Kind::not_receiving,
                           format("it does not receive from {}{}", channel->source,
                                  channel->last_io_errno == 0 ? "" : format(" (error {})", channel->last_io_errno)),
                           channel->last_io_errno == 0 ? "" : "correct that, then "),
                     {"start-replica", server.instance.key});
}

std::optional<Point> events_on_replica(const JudgedServer& server) {
  if (server.is_master() || server.settings == nullptr || !server.settings->runs_events || !server.instance.read_only) {
    return std::nullopt;
  }
  return point(Severity::weakens, Kind::events,
               "it is a replica and runs scheduled events; those of a privileged definer write despite read_only",
               "run ALTER EVENT … DISABLE ON SLAVE there, with sql_log_bin = 0");
}

// Without GTIDs a replica cannot find its place in another master's log, and nobody knows what it has received.
std::optional<Point> no_gtid(const JudgedServer& server) {
  const auto& instance = server.instance;
  if (server.is_master() || instance.primary_channel() == nullptr || replicates_by_gtid(instance)) {
    return std::nullopt;
  }
  const bool is_mariadb = instance.version.is_mariadb();
  if (server.follows_by_markers) {
    return missing_markers(server);
  }
  auto found =
      point(Severity::weakens, Kind::no_gtid, "it does not replicate by GTID, so it could not follow a new master", "");
  if (is_mariadb || instance.supports_mysql_gtid()) {
    return with_action(std::move(found), {"enable-gtid", instance.key});
  }
  found.remedy =
      "set gtid_mode=ON on all servers of the cluster, then SOURCE_AUTO_POSITION=1 on it, or use AutoPseudoGTID; "
      "until then it follows only from exactly the successor's position";
  return found;
}

std::optional<Point> read_only(const JudgedServer& server) {
  if (server.settings == nullptr) {
    return std::nullopt;
  }
  const auto& told = server.settings->read_only_after_restart;
  const auto starts_read_only = told ? told : server.starts_read_only;
  if (starts_read_only == true) {
    return std::nullopt;
  }
  if (server.settings->is_read_only_persisted) {
    return point(Severity::weakens, Kind::read_only,
                 "read_only=OFF is persisted and overrides its option file, so it takes writes after a restart, also "
                 "when another server has become the master",
                 "SET PERSIST_ONLY read_only = ON");
  }
  constexpr auto remedy = "add read_only=ON to its option file";
  const ServerSetting setting{"read_only", "ON", Effect::at_next_start};
  if (starts_read_only == false) {
    return point(
        Severity::weakens, Kind::read_only,
        "read_only was not in its option file at its start; without that line it takes writes after a restart, "
        "also when another server has become the master",
        remedy, setting);
  }
  if (server.is_master() && !server.is_prepared) {
    return point(Severity::unknown, Kind::read_only,
                 "it does not tell whether its option file has read_only; without that line it takes writes after a "
                 "restart, also when another server has become the master",
                 format("look there, and {} if that is missing", remedy), setting);
  }
  // A master that a statement has opened was read-only before, as a rule by its option file. MySQL 5.7 never tells
  // where a value came from.
  const auto& version = server.instance.version;
  if (!server.instance.read_only || (!version.is_mariadb() && version.number.major < 8)) {
    return std::nullopt;
  }
  return point(Severity::unknown, Kind::read_only,
               "read_only was set while it ran, and it does not tell whether its option file says the same",
               format("look there, and {} if that is missing", remedy), setting);
}

// With GTIDs MariaDB discards what is not applied at every restart, whatever the setting.
std::optional<Point> relay_log_recovery(const JudgedServer& server) {
  const bool acknowledges =
      !server.is_master() && server.master.semi_sync.master_enabled && server.instance.semi_sync.replica_enabled;
  if (!acknowledges || server.instance.version.is_mariadb() || server.settings == nullptr ||
      server.settings->relay_log_recovery != true) {
    return std::nullopt;
  }
  return point(
      Severity::weakens, Kind::relay_log_recovery,
      "relay_log_recovery is on: if it restarts while the master is dead, it discards what it has acknowledged "
      "and not applied",
      "do not restart it during a failure, or set relay_log_recovery=OFF and sync_relay_log=1");
}

std::optional<Point> sync_binlog(const JudgedServer& server) {
  if (!server.is_master() || server.settings == nullptr || server.settings->sync_binlog.value_or(1) == 1) {
    return std::nullopt;
  }
  return point(Severity::weakens, Kind::sync_binlog,
               format("sync_binlog is {}: after a power failure it may lack commits that its replicas have, and "
                      "use their GTIDs again",
                      *server.settings->sync_binlog),
               "SET GLOBAL sync_binlog = 1, and the same in the option file of every server",
               ServerSetting{"sync_binlog", "1"});
}

// A source reads a binary log from its start to find the GTID position of each replica that connects.
std::optional<Point> binary_log_size(const JudgedServer& server) {
  constexpr std::uint64_t megabyte = 1U << 20U;
  const auto size = server.settings == nullptr ? 0 : server.settings->max_binlog_size.value_or(0);
  if (!server.instance.log_bin || size <= 128 * megabyte) {
    return std::nullopt;
  }
  const auto advised = std::to_string(advised_binlog_size);
  return point(
      Severity::note, Kind::binary_log_size,
      format("max_binlog_size is {} MB: as a new master it reads up to that much before a replica can follow it",
             size / megabyte),
      format("SET GLOBAL max_binlog_size = {}, and the same in its option file", advised),
      ServerSetting{"max_binlog_size", advised});
}

std::optional<Point> crash_safety(const JudgedServer& server) {
  const auto* const settings = server.settings;
  if (settings == nullptr) {
    return std::nullopt;
  }
  if (settings->keeps_position_in_file && !server.is_master() && !replicates_by_gtid(server.instance)) {
    return point(Severity::weakens, Kind::crash_safety,
                 "relay_log_info_repository is FILE: after a crash it may apply transactions twice",
                 "set relay_log_info_repository=TABLE and relay_log_recovery=ON in its option file");
  }
  if (settings->flush_log_at_commit.value_or(1) == 1 || !server.if_unfit) {
    return std::nullopt;
  }
  return point(server.is_master() ? Severity::weakens : Severity::note, Kind::crash_safety,
               format("innodb_flush_log_at_trx_commit is {}: after a crash its tables may lack commits that its binary "
                      "log has",
                      *settings->flush_log_at_commit),
               "SET GLOBAL innodb_flush_log_at_trx_commit = 1, and the same in its option file",
               ServerSetting{"innodb_flush_log_at_trx_commit", "1"});
}

std::optional<Point> unflushed_master(const JudgedServer& server) {
  const auto* const settings = server.settings;
  if (!server.needs_proof || !server.is_master() || settings == nullptr ||
      recovery::flushes_each_commit(settings->flush_log_at_commit.value_or(1), settings->sync_binlog.value_or(1))) {
    return std::nullopt;
  }
  return point(
      Severity::weakens, Kind::durability_setting,
      "it does not flush each commit, so after a crash it is neither made writable nor rejoined (Durability is "
      "\"wait\")",
      "SET GLOBAL innodb_flush_log_at_trx_commit = 1, GLOBAL sync_binlog = 1, and the same in its option file");
}

std::optional<Point> recovery_role(const JudgedServer& server) {
  if (!server.instance.has_recovery_role || !server.if_unfit) {
    return std::nullopt;
  }
  return point(
      Severity::weakens, Kind::durability_setting,
      "it has init-rpl-role=SLAVE, so as a master it drops its last commits in a crash, and then needs a rebuild",
      "remove the line from its option file, and restart it");
}

// MDEV-33465.
bool truncates_log_as_replica(const ServerVersion& version) {
  const auto& number = version.number;
  const auto is_within = [&](VersionNumber first, VersionNumber fixed) { return first <= number && number < fixed; };
  return version.is_mariadb() && (is_within({10, 6, 0}, {10, 6, 19}) || is_within({10, 7, 0}, {10, 11, 9}) ||
                                  is_within({11, 0, 0}, {11, 4, 3}));
}

std::optional<Point> role_in_option_file(const JudgedServer& server) {
  if (!server.needs_proof || server.settings == nullptr || !server.settings->starts_as_semi_sync_replica) {
    return std::nullopt;
  }
  const auto line =
      format("rpl_semi_sync_{}_enabled", server.instance.semi_sync.replica_plugin_new_words ? "replica" : "slave");
  const bool truncates = truncates_log_as_replica(server.instance.version);
  return point(
      Severity::weakens, truncates ? Kind::durability_setting : Kind::option_file,
      format("it starts with {}, so {}", line,
             truncates ? "after a crash this release deletes acknowledged commits from its binary log (MDEV-33465)"
                       : "after a restart it acknowledges commits before that is on record"),
      format("set {}=OFF in its option file{}; the leader enables the role", line,
             server.instance.version.is_mariadb() ? "" : ", and run RESET PERSIST IF EXISTS " + line));
}

// MySQL Reference Manual, "CHANGE REPLICATION SOURCE TO Statement": the period does not follow a changed timeout.
std::optional<Point> replication_timers(const JudgedServer& server) {
  if (server.settings == nullptr || server.is_master()) {
    return std::nullopt;
  }
  const auto timeout = server.settings->replica_net_timeout;
  const auto is_too_rare = [timeout](std::chrono::milliseconds period) {
    return period.count() == 0 || period >= timeout;
  };
  if (timeout.count() == 0 || std::ranges::none_of(server.settings->heartbeat_periods, is_too_rare)) {
    return std::nullopt;
  }
  const bool new_words = server.instance.version.has_replica_words();
  return point(
      Severity::weakens, Kind::replication_timers,
      format("it gets no heartbeat within {}_net_timeout ({} s), so it disconnects whenever its source is idle",
             new_words ? "replica" : "slave", timeout.count()),
      format("stop its replication, run CHANGE {}_HEARTBEAT_PERIOD = {}.{}, and start it again",
             new_words ? "REPLICATION SOURCE TO SOURCE" : "MASTER TO MASTER", timeout.count() / 2,
             timeout.count() % 2 * 5));
}

std::optional<Point> slow_receiver_stop(const JudgedServer& server) {
  const auto* const channel = server.instance.primary_channel();
  // The remedy deletes the relay log, so it is not shown in an outage.
  if (server.settings == nullptr || channel == nullptr || !channel->is_replicating() ||
      !server.instance.version.has_uninterruptible_connect() ||
      server.settings->replica_net_timeout <= std::chrono::seconds(10)) {
    return std::nullopt;
  }
  return point(Severity::note, Kind::replication_timers,
               format("if it is reconnecting to a silent master, a failover waits for up to slave_net_timeout ({} s)",
                      server.settings->replica_net_timeout.count()),
               "while the master is up, and on one replica at a time: stop its replication, set slave_net_timeout = 10 "
               "(also in its option file), run CHANGE MASTER TO MASTER_HEARTBEAT_PERIOD = 5, and start it again");
}

std::optional<Point> optional_grants(const JudgedServer& server) {
  if (server.settings == nullptr || server.settings->optional_grants.empty()) {
    return std::nullopt;
  }
  std::vector<std::string> gains;
  std::vector<std::string> statements;
  for (const auto& grant : server.settings->optional_grants) {
    gains.push_back(grant.gain);
    statements.push_back(grant.statement);
  }
  return point(Severity::note, Kind::optional_grants,
               format("optional privileges would improve a failover: {}", join(gains, "; ")), join(statements, "; "));
}

std::optional<Point> password_expiry(const JudgedServer& server) {
  const auto known = server.settings == nullptr ? mysql::Expiries() : server.settings->expiries;
  if (known.password_lifetime.count() == 0 || (known.password && !known.password->ends_soon(server.now))) {
    return std::nullopt;
  }
  return point(known.password ? Severity::weakens : Severity::unknown, Kind::password_expiry,
               "the password of MySQLTopologyUser expires " +
                   (known.password ? format("at {} UTC", timestamp(known.password->until))
                                   : format("{} days after its last change", known.password_lifetime.count())),
               "rotate it in time, or run ALTER USER … PASSWORD EXPIRE NEVER; check the replication account too");
}

std::optional<Point> certificate_expiry(const JudgedServer& server) {
  const auto validity = server.settings == nullptr ? std::nullopt : server.settings->expiries.certificate;
  if (!validity || !validity->ends_soon(server.now)) {
    return std::nullopt;
  }
  const auto& version = server.instance.version;
  return point(Severity::weakens, Kind::certificate_expiry,
               format("its TLS certificate is not valid after {} UTC", timestamp(validity->until)),
               format("renew it, then {}", version.is_mariadb()                        ? "run FLUSH SSL"
                                           : version.number >= VersionNumber{8, 0, 16} ? "run ALTER INSTANCE RELOAD TLS"
                                                                                       : "restart the server"));
}

// ---- The master's promise to its clients ---------------------------------------------------------------------------

bool waits_for_replicas(const JudgedServer& server) noexcept {
  return server.is_master() && server.instance.semi_sync.master_enabled;
}

// The variable as the server's plugin calls it.
std::string name_of(const JudgedServer& server, std::string_view new_end, std::string_view old_end) {
  return server.instance.semi_sync.master_plugin_new_words ? format("rpl_semi_sync_source_{}", new_end)
                                                           : format("rpl_semi_sync_master_{}", old_end);
}

std::optional<Point> semi_sync_replicas(const JudgedServer& server) {
  const auto& semi_sync = server.instance.semi_sync;
  if (!waits_for_replicas(server) || semi_sync.master_clients >= semi_sync.master_wait_for_replica_count) {
    return std::nullopt;
  }
  return point(Severity::weakens, Kind::semi_sync_replicas,
               format("it waits for {} semi-sync replicas and has {}: after the timeout it acknowledges writes "
                      "without them",
                      semi_sync.master_wait_for_replica_count, semi_sync.master_clients),
               "enable semi-sync on more replicas and restart their IO threads");
}

std::optional<Point> semi_sync_timeout(const JudgedServer& server) {
  const auto timeout = server.instance.semi_sync.master_timeout;
  if (!waits_for_replicas(server) || timeout >= server.failover_time) {
    return std::nullopt;
  }
  const auto name = name_of(server, "timeout", "timeout");
  return point(Severity::weakens, Kind::semi_sync_timeout,
               format("{} is {} ms, less than a failover may take: a master that is cut off goes on without its "
                      "replicas, and those writes are lost",
                      name, timeout.count()),
               format("SET GLOBAL {} = {}, and the same in its option file", name,
                      std::max<std::int64_t>(10'000, server.failover_time.count())));
}

std::optional<Point> semi_sync_wait_no_replica(const JudgedServer& server) {
  if (!waits_for_replicas(server) || server.settings == nullptr ||
      server.settings->semi_sync_waits_without_replicas != false) {
    return std::nullopt;
  }
  const auto name = name_of(server, "wait_no_replica", "wait_no_slave");
  return point(Severity::weakens, Kind::semi_sync_wait_no_replica,
               format("{} is off: once its replicas have left, it acknowledges writes that only it has", name),
               format("SET GLOBAL {} = ON, and the same in its option file", name), ServerSetting{name, "ON"});
}

std::optional<Point> semi_sync_wait_point(const JudgedServer& server) {
  if (!waits_for_replicas(server) || server.instance.semi_sync.wait_point != "AFTER_COMMIT") {
    return std::nullopt;
  }
  const auto name = name_of(server, "wait_point", "wait_point");
  return point(Severity::weakens, Kind::semi_sync_wait_point,
               format("{} is AFTER_COMMIT: clients may read what no replica has yet", name),
               format("SET GLOBAL {} = AFTER_SYNC, and the same in its option file", name),
               ServerSetting{name, "AFTER_SYNC"});
}

// A replica logs what it applies as it came, so the format matters only on a server that may be the master.
std::optional<Point> rewind_settings(const JudgedServer& server) {
  const auto& instance = server.instance;
  const bool logs_rows = instance.binlog_format == "ROW";
  if (!server.if_not_rewound || !server.if_unfit || !instance.log_bin ||
      (logs_rows && instance.binlog_row_image == "FULL")) {
    return std::nullopt;
  }
  const ServerSetting wanted{logs_rows ? "binlog_row_image" : "binlog_format", logs_rows ? "FULL" : "ROW"};
  return point(
      *server.if_not_rewound, Kind::rewind,
      format("{} is {}, so it could not be rewound after a failover", wanted.name,
             logs_rows ? instance.binlog_row_image : instance.binlog_format),
      format("SET GLOBAL {} = {} on the replicas first, and the same in its option file", wanted.name, wanted.value),
      wanted);
}

}  // namespace

bool replicates_by_gtid(const Instance& replica) {
  const auto* channel = replica.primary_channel();
  return channel != nullptr && (replica.version.is_mariadb() ? channel->uses_mariadb_gtid()
                                                             : replica.supports_mysql_gtid() && channel->auto_position);
}

std::vector<Point> judge_settings(const JudgedServer& server) {
  std::vector<Point> points;
  for (const Rule rule : {missing_grants,
                          binary_log,
                          no_gtid,
                          read_only,
                          relay_log_recovery,
                          semi_sync_replicas,
                          semi_sync_timeout,
                          semi_sync_wait_no_replica,
                          semi_sync_wait_point,
                          sync_binlog,
                          binary_log_size,
                          crash_safety,
                          unflushed_master,
                          recovery_role,
                          role_in_option_file,
                          replication_timers,
                          slow_receiver_stop,
                          not_receiving,
                          events_on_replica,
                          rewind_settings,
                          optional_grants,
                          password_expiry,
                          certificate_expiry}) {
    if (auto found = rule(server)) {
      found->instance = server.instance.key;
      points.push_back(*std::move(found));
    }
  }
  return points;
}

}  // namespace topology::supervisor
