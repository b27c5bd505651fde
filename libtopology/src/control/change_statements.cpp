// Sources: MySQL Reference Manual 5.7 to 9.x, "Replication Statements", "ALTER EVENT Statement", "Skipping
// Transactions"; MariaDB Knowledge Base, "Replication Statements", "ALTER EVENT", "SET GLOBAL SQL_SLAVE_SKIP_COUNTER".
#include "control/change_statements.hpp"

#include "control/events.hpp"
#include "control/expiries.hpp"
#include "control/failover_settings.hpp"
#include "control/rewind_statements.hpp"
#include "control/slave_position.hpp"
#include "core/message_text.hpp"
#include "core/overloaded.hpp"
#include "mysql/replica_list.hpp"
#include "net/try.hpp"

namespace topology::mysql {

namespace {

using Planned = ControlBackend::Answer<ControlStatements>;

bool is_one_line(std::string_view text) noexcept {
  return text.find_first_of(std::string_view("\0\r\n", 3)) == std::string_view::npos;
}

// "" when it is not there, or no number.
std::string_view heartbeat_of(const ResultSet& periods, std::string_view channel) noexcept {
  for (std::size_t i = 0; i < periods.size(); ++i) {
    const auto period = periods.row(i).text("Slave_heartbeat_period");
    if (periods.row(i).text("Connection_name") == channel &&
        period.find_first_not_of("0123456789.") == std::string_view::npos) {
      return period;
    }
  }
  return {};
}

// Looked for before replication is stopped for the change; "" when it can succeed.
std::string why_impossible(const SourceChange& change, const ReplicationChannel* before) {
  // "//" before a host name detaches the replica from it, which is wanted.
  if (!change.source.reattached().is_valid() || !is_one_line(change.source.hostname)) {
    return "'" + change.source.to_string() + "' is no replication source";
  }
  if (change.credentials && !(is_one_line(change.credentials->user) && is_one_line(change.credentials->password))) {
    return "replication credentials with a line break";  // MariaDB stores lines
  }
  if (!change.credentials && (before == nullptr || before->user.empty())) {
    return "the server has no replication credentials for channel '" + change.channel + "'";
  }
  if (change.positioning == Positioning::coordinates && change.coordinates.empty()) {
    return "its position in the binary log of " + change.source.to_string() + " is not known";
  }
  return {};
}

Planned source_statements(ControlBackend& backend, SourceChange change, Deadline deadline) {
  backend.read_ahead(heartbeat_statements(backend.server.version));
  const auto state = co_await backend.read_state(deadline);
  if (!state) {
    co_return state.error();
  }
  const auto* const before = state->channel(change.channel);
  if (change.keeps_relay_log && before != nullptr) {
    co_return ControlStatements(1, keep_relay_log_statement(*before));
  }
  if (const auto reason = why_impossible(change, before); !reason.empty()) {
    co_return make_error(Errc::invalid_argument, format("{}: {}", backend.server.key, reason));
  }
  if (before != nullptr && before->source == change.source && before->is_replicating() && !change.credentials &&
      change.positioning != Positioning::coordinates) {
    co_return ControlStatements();
  }
  if (before != nullptr && before->tls.allowed && !change.tls) {
    change.tls = before->tls;
  }
  // A model catches up at once, so its binary log cannot be compared with the position of the real server.
  auto actual = state;
  if (auto* const original = backend.original(); original != nullptr && state->version.is_mariadb()) {
    actual = co_await original->read_state(deadline);
  }
  const auto periods = co_await read_heartbeat_periods(backend, deadline);
  const auto heartbeat = periods ? heartbeat_of(*periods, change.channel) : std::string_view();
  const auto applied = periods && !periods->empty() ? periods->row(0).text("Gtid_Slave_Pos") : std::string_view();
  auto statements = change_source_statements(state->version, change, before, heartbeat);
  co_return change.positioning == Positioning::former_primary
      ? with_logged_position(std::move(statements), *state, change.channel)
      : with_slave_position(std::move(statements), actual ? *actual : *state, applied);
}

Planned kill_applier_statements(ControlBackend& backend, Deadline deadline) {
  CO_TRY_ASSIGN(const auto state, co_await backend.read_state(deadline));
  if (state.channels.size() != 1) {
    co_return make_error(Errc::unsupported, backend.server.key.to_string() + ": it has several appliers");
  }
  auto question = applier_sessions_statement(state.version);
  CO_TRY_ASSIGN(const auto rows, co_await ask_one(backend, std::move(question), deadline));
  auto sessions = session_ids(rows);
  if (!state.version.is_mariadb() && !state.channels.front().retrieved_gtid_set.empty() && !state.gtid_owners.empty()) {
    // A client of a writable co-master owns a GTID, too, while it commits. Without an owner the coordinator waits.
    std::erase_if(sessions, [&](std::uint64_t id) { return std::ranges::count(state.gtid_owners, id) == 0; });
  }
  co_return kill_statements(sessions);
}

Planned end_readers_statements(ControlBackend& backend, std::vector<std::string> hosts, Deadline deadline) {
  ControlStatement question{"SELECT ID, HOST FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'"};
  CO_TRY_ASSIGN(const auto rows, co_await ask_one(backend, std::move(question), deadline));
  ControlStatements statements;
  for (std::size_t at = 0; at < rows.size(); ++at) {
    if (std::ranges::count(hosts, host_of_thread(rows.row(at).text("HOST"), backend.server.key)) > 0) {
      const auto id = rows.row(at).number<std::uint64_t>("ID").value_or(0);
      statements.push_back(end_session_statement(id, Need::end_sessions));
    }
  }
  co_return statements;
}

Planned persist_statements(ControlBackend& backend, Deadline deadline) {
  auto statements = role_origin_statements(backend.server.version);
  if (statements.empty()) {
    co_return statements;
  }
  CO_TRY_ASSIGN(const auto origins, co_await backend.ask(std::move(statements), deadline));
  if (!are_roles_persisted(origins.front())) {
    co_return persist_fence_statements(origins.front());
  }
  CO_TRY_ASSIGN(const auto state, co_await backend.read_state(deadline));
  co_return persist_role_statements(backend.server.variables, state);
}

Planned at_once(ControlStatements statements) {
  co_return statements;
}

Planned one(std::string text, Need need) {
  return at_once({{.text = std::move(text), .need = need}});
}

// START returns before the new thread has read the variable.
ControlStatements start_threads_statements(const ServerVersion& version, const StartThreads& start) {
  auto statements = start_statements(version, start.channel, start.threads);
  if (!start.source_may_be_silent || !version.has_uninterruptible_connect()) {
    return statements;
  }
  return {{"SET @net_timeout = @@GLOBAL.slave_net_timeout", Need::nothing, Purpose::prepare},
          {"SET GLOBAL slave_net_timeout = 2", Need::replication_threads, Purpose::prepare},
          std::move(statements.front()),
          {"DO SLEEP(0.03)", Need::nothing, Purpose::prepare},
          {"SET GLOBAL slave_net_timeout = @net_timeout", Need::replication_threads, Purpose::restore}};
}

ControlStatements replica_role_statements(const ServerVersion& version, const VariableNames& variables,
                                          const SemiSyncReplica& role) {
  auto statements = semi_sync_replica_statements(variables, role.enabled);
  if (const auto& channel = role.restarted_channel) {
    std::ranges::move(stop_statements(version, *channel, ReplicationThreads::receiver), std::back_inserter(statements));
    std::ranges::move(start_statements(version, *channel, ReplicationThreads::receiver),
                      std::back_inserter(statements));
  }
  return statements;
}

ControlStatements access_statements(const ServerVersion& version, WriteAccess access, std::chrono::milliseconds limit) {
  if (access == WriteAccess::writable) {
    return writable_statements(version);
  }
  auto statements = read_only_statements(version, limit);
  if (access == WriteAccess::read_only && !version.is_mariadb()) {
    statements.back().text = "SET GLOBAL read_only = 1";
    statements.push_back({.text = "SET GLOBAL super_read_only = 0", .need = Need::read_only});
  }
  return statements;
}

ControlStatements lock_statements(const ServerVersion& version, std::chrono::milliseconds limit) {
  const auto seconds = std::max<std::int64_t>(limit / std::chrono::seconds(1), 1);
  const auto wait =
      version.is_mariadb() ? "max_statement_time = " + seconds_text(limit) : format("lock_wait_timeout = {}", seconds);
  return {{.text = "SET SESSION " + wait, .purpose = Purpose::prepare},
          {.text = "FLUSH TABLES WITH READ LOCK", .need = Need::replication_reset}};
}

std::string until_text(const ServerVersion& version, const ApplyUntil& until) {
  const auto* const prefix = version.has_replica_words() ? "SOURCE" : "MASTER";
  const auto condition = format(" SQL_THREAD UNTIL {}_LOG_FILE = {}, {}_LOG_POS = {}", prefix,
                                mysql::quoted(until.coordinates.file), prefix, until.coordinates.position);
  return version.is_mariadb() ? "START SLAVE" + mariadb_connection(until.channel) + condition
                              : format("START{}{}{}", replica_word(version), condition, mysql_channel(until.channel));
}

std::string delay_text(const ServerVersion& version, const SetDelay& set) {
  if (version.is_mariadb()) {
    return format("CHANGE MASTER{} TO MASTER_DELAY = {}", mariadb_connection(set.channel), set.delay.count());
  }
  return format("CHANGE {}_DELAY = {}{}",
                version.has_replica_words() ? "REPLICATION SOURCE TO SOURCE" : "MASTER TO MASTER", set.delay.count(),
                mysql_channel(set.channel));
}

ControlStatements skip_statements(const ServerVersion& version, const std::string& channel) {
  ControlStatements statements;
  if (version.is_mariadb()) {
    statements.push_back(
        {.text = "SET SESSION default_master_connection = " + mysql::quoted(channel), .purpose = Purpose::prepare});
  }
  statements.push_back(
      {.text = format("SET GLOBAL sql_{}_skip_counter = 1", version.has_replica_words() ? "replica" : "slave"),
       .need = Need::variables});
  statements.push_back(start_statements(version, channel, ReplicationThreads::applier).front());
  return statements;
}

ControlStatements inject_statements(const MysqlGtidSet& gtids) {
  ControlStatements statements;
  for (const auto& [source, intervals] : gtids.sources()) {
    const auto name = source.uuid + ":" + (source.tag.empty() ? "" : source.tag + ":");
    for (const auto& interval : intervals) {
      for (auto sequence = interval.first; sequence <= interval.last; ++sequence) {
        statements.push_back(
            {.text = format("SET SESSION gtid_next = '{}{}'", name, sequence), .need = Need::variables});
        statements.push_back({.text = "BEGIN"});
        statements.push_back({.text = "COMMIT"});
      }
    }
  }
  statements.push_back(
      {.text = "SET SESSION gtid_next = 'AUTOMATIC'", .need = Need::variables, .purpose = Purpose::restore});
  return statements;
}

// MySQL Reference Manual, "Cloning Remote Data". Error 3707 says that the copy is complete and the server has shut
// down.
ControlStatements clone_statements(const CloneFrom& clone) {
  constexpr unsigned restart_failed = 3707;
  const auto& [host, port] = clone.donor;
  const auto donor = format("{}@{}:{}", mysql::quoted(clone.credentials.user), mysql::quoted(host), port);
  const auto text = [&](const std::string& password) {
    return format("CLONE INSTANCE FROM {} IDENTIFIED BY {}", donor, password);
  };
  return {{.text = "SET GLOBAL clone_valid_donor_list = " + mysql::quoted(format("{}:{}", host, port)),
           .need = Need::variables},
          {.text = text(mysql::quoted(clone.credentials.password)),
           .need = Need::clone,
           .fulfilled_by = {restart_failed},
           .shown = text("<secret>")}};
}

ControlStatements unlogged(ControlStatements statements) {
  statements.insert(statements.begin(), {"SET SESSION sql_log_bin = 0", Need::skip_binary_log, Purpose::prepare});
  statements.push_back({"SET SESSION sql_log_bin = 1", Need::skip_binary_log, Purpose::restore});
  return statements;
}

ControlStatements account_statements(const ServerVersion& version, const ProvideAccount& account) {
  const auto name = mysql::quoted(account.user) + "@" + mysql::quoted(account.host);
  ControlStatements statements;
  if (!account.password.empty()) {
    const auto start =
        format("CREATE USER IF NOT EXISTS {} IDENTIFIED BY {}", name, account.is_hash ? "PASSWORD " : "");
    const auto* const end = has_password_expiry(version) ? " PASSWORD EXPIRE NEVER" : "";
    statements.push_back({.text = start + mysql::quoted(account.password) + end, .shown = start + "<secret>" + end});
  }
  if (!account.privileges.empty()) {
    // Fails for a missing account, which GRANT would create without a password except on MySQL 8 and later.
    statements.push_back({.text = "SHOW GRANTS FOR " + name, .purpose = Purpose::prepare});
    statements.push_back({format("GRANT {} TO {}", account.privileges, name)});
  }
  return account.is_logged ? statements : unlogged(std::move(statements));
}

std::string variable_text(const ServerVersion& version, const SetVariable& set) {
  const bool is_number = set.value.find_first_not_of("0123456789") == std::string::npos;
  const bool persists = !version.is_mariadb() && version.number.major >= 8 && set.name != "gtid_purged";
  return format("SET {} {} = {}", persists ? "PERSIST" : "GLOBAL", identifier(set.name),
                is_number ? set.value : mysql::quoted(set.value));
}

}  // namespace

ControlStatements kill_statements(const std::vector<std::uint64_t>& sessions) {
  ControlStatements statements;
  for (const auto id : sessions) {
    statements.push_back(end_session_statement(id, Need::end_sessions));
    statements.back().purpose = Purpose::restore;
  }
  return statements;
}

Planned statements_for(ControlBackend& backend, const Change& change, Deadline deadline) {
  const auto& version = backend.server.version;
  const auto& variables = backend.server.variables;
  return std::visit(
      Overloaded{
          [&](const StartThreads& start) { return at_once(start_threads_statements(version, start)); },
          [&](const StopThreads& stop) { return at_once(stop_statements(version, stop.channel, stop.threads)); },
          [&](const ApplyUntil& until) { return one(until_text(version, until), Need::replication_threads); },
          [&](const SourceChange& source) { return source_statements(backend, source, deadline); },
          [&](const ForgetSource& forget) { return at_once(forget_source_statements(version, forget.channel)); },
          [&](const SetDelay& set) { return one(delay_text(version, set), Need::replication_threads); },
          [&](const SkipTransaction& skip) { return at_once(skip_statements(version, skip.channel)); },
          [&](const SetWriteAccess& set) {
            return at_once(access_statements(version, set.access, server_limit(deadline)));
          },
          [&](const PersistRole&) { return persist_statements(backend, deadline); },
          [](const PersistFence& fence) {
            return one(
                fence.enabled ? "SET PERSIST_ONLY super_read_only = ON" : "RESET PERSIST IF EXISTS super_read_only",
                Need::read_only);
          },
          [&](const LockCommits&) { return at_once(lock_statements(version, server_limit(deadline))); },
          [&](const SemiSyncSource& source) { return at_once(semi_sync_source_statements(variables, source)); },
          [&](const SemiSyncReplica& replica) { return at_once(replica_role_statements(version, variables, replica)); },
          [](const EndSession& end) { return at_once({end_session_statement(end.id, Need::nothing)}); },
          [](const EndClientSessions&) { return at_once({}); },  // see ServerControl::end_client_sessions()
          [&](const KillApplier&) { return kill_applier_statements(backend, deadline); },
          [](const KillQuery& kill) { return one(format("KILL QUERY {}", kill.id), Need::end_sessions); },
          [&](const SetEvent& set) { return event_statements(backend, set, deadline); },
          [](const SetEventScheduler& set) {
            return one(format("SET GLOBAL event_scheduler = {}", set.enabled ? "ON" : "OFF"), Need::variables);
          },
          [](const FlushLogs&) { return one("FLUSH BINARY LOGS", Need::replication_reset); },
          [](const RequestAcknowledgement&) { return one("FLUSH ENGINE LOGS", Need::replication_reset); },
          [](const PurgeLogs& purge) {
            return one("PURGE BINARY LOGS TO " + mysql::quoted(purge.file), Need::purge_logs);
          },
          [](const InjectEmpty& inject) {
            const auto* gtids = inject.transactions.mysql();
            return at_once(gtids == nullptr ? ControlStatements() : inject_statements(*gtids));
          },
          [&](const ResetGtids& reset) { return at_once(reset_statements(version, reset)); },
          [&](const ReplayEvents& replay) { return at_once(replay_statements(version, replay)); },
          [&](const ChangeOutsideChannel& outside) {
            return std::visit([&](const auto& inner) { return statements_for(backend, inner, deadline); },
                              outside.change);
          },
          [&](const EndLogReaders& end) { return end_readers_statements(backend, end.hosts, deadline); },
          [](const CloneFrom& clone) { return at_once(clone_statements(clone)); },
          [&](const SetVariable& set) { return one(variable_text(version, set), Need::variables); },
          [](const InstallPlugin& plugin) {
            return at_once(unlogged(
                {{format("INSTALL PLUGIN {} SONAME {}", identifier(plugin.name), mysql::quoted(plugin.library))}}));
          },
          [&](const ProvideAccount& account) { return at_once(account_statements(version, account)); },
          // In the spelling that PseudoGTIDPattern settings for the Go program expect.
          [](const WriteMarker& marker) {
            return one("drop view if exists `_pseudo_gtid_`." + identifier(marker.name), Need::nothing);
          }},
      change);
}

}  // namespace topology::mysql
