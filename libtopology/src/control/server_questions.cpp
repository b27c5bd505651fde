// The calls of ServerControl that only read.
#include <cmath>
#include <utility>

#include "control/control_backend.hpp"
#include "control/events.hpp"
#include "control/failover_settings.hpp"
#include "control/lock_holders.hpp"
#include "core/message_text.hpp"
#include "mysql/server_error.hpp"
#include "mysql/without_throwing.hpp"
#include "net/try.hpp"
#include "topology/detail/ascii.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

namespace {

template <class Value>
using Answer = ControlBackend::Answer<Value>;
using Texts = std::vector<std::string>;

// Asks one statement, and gives what `decode` makes of its rows.
template <class Value>
Answer<Value> decoded(ControlBackend& backend, ControlStatement statement, Deadline deadline,
                      std::function<Value(const ResultSet&)> decode) {
  auto asking = ask_one(backend, std::move(statement), deadline);
  CO_TRY_ASSIGN(const auto rows, co_await without_throwing(std::move(asking)));
  co_return decode(rows);
}

Texts first_column(const ResultSet& rows) {
  Texts texts;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    texts.emplace_back(rows.row(i).text(std::size_t{0}));
  }
  return texts;
}

bool has_rows(const ResultSet& rows) {
  return !rows.empty();
}

// On MySQL the second event of a binary log has the set of all earlier ones.
Answer<TransactionSet> logged_before(ControlBackend& backend, std::string file, Deadline deadline) {
  const auto& version = backend.server.version;
  auto question = log_start_statement(file);
  if (!version.is_mariadb()) {
    question = {.text = format("SHOW BINLOG EVENTS IN {} LIMIT 1, 1", mysql::quoted(file)), .need = Need::read_logs};
  }
  const auto rows = co_await ask_one(backend, std::move(question), deadline);
  if (!rows || rows->empty()) {
    co_return rows ? Result<TransactionSet>() : Result<TransactionSet>(rows.error());
  }
  co_return TransactionSet::parse(version.flavour,
                                  version.is_mariadb() ? rows->row(0).text(std::size_t{0}) : rows->row(0).text("Info"));
}

Answer<void> wait_for_applier(ControlBackend& backend, Applied wanted, Deadline deadline) {
  // MASTER_GTID_WAIT looks at gtid_slave_pos only and would wait for ever for what was written here.
  if (backend.server.version.is_mariadb() && wanted.coordinates.empty()) {
    CO_TRY_ASSIGN(const auto state, co_await backend.read_state(deadline));
    wanted.transactions = wanted.transactions.subtracted(state.executed);
  }
  if (wanted.transactions.empty() && wanted.coordinates.empty()) {
    co_return Result<void>();
  }
  const auto limit = server_limit(deadline);
  const auto applied = co_await backend.wait(wanted, deadline);
  if (!applied || *applied) {
    co_return applied ? Result<void>() : Result<void>(applied.error());
  }
  const auto what = wanted.coordinates.empty() ? wanted.transactions.to_string() : wanted.coordinates.to_string();
  co_return make_error(Errc::timeout,
                       format("{}: not applied within {} ms: {}", backend.server.key, limit.count(), what));
}

Answer<Texts> busy_sessions(ControlBackend& backend, std::optional<std::vector<std::uint64_t>> among,
                            Deadline deadline) {
  CO_TRY_ASSIGN(const auto sessions, co_await read_client_sessions(backend, deadline));
  Texts busy;
  const auto ids = session_ids(sessions);
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    const auto command = sessions.row(i).text("COMMAND");
    if (command != "Sleep" && command != "Killed" && (!among || std::ranges::count(*among, ids[i]) > 0)) {
      busy.push_back(describe_session(sessions.row(i)));
    }
  }
  co_return busy;
}

Answer<FailoverSettings> failover_settings_of(ControlBackend& backend, Deadline deadline) {
  const auto& server = backend.server;
  auto statements = failover_settings_statements(server.version, server.variables);
  CO_TRY_ASSIGN(const auto answers, co_await backend.ask(std::move(statements), deadline));
  auto settings = decode_failover_settings(answers, server.version, server.account);
  const auto periods = co_await read_heartbeat_periods(backend, deadline);
  if (!periods && periods.error().code == Errc::access_denied && !server.version.is_mariadb()) {
    settings.optional_grants.push_back(
        {grant_text("SELECT", server.account, "performance_schema.replication_connection_configuration"),
         "a replica keeps its heartbeat period when its source changes"});
  }
  for (std::size_t i = 0; periods && i < periods->size(); ++i) {
    const std::string seconds(periods->row(i).text("Slave_heartbeat_period"));
    settings.heartbeat_periods.emplace_back(std::llround(std::strtod(seconds.c_str(), nullptr) * 1000));
  }
  if (server.version.is_mariadb()) {
    auto question = busy_scheduler_statement();
    const auto scheduler = co_await ask_one(backend, std::move(question), deadline);
    settings.runs_events = scheduler && !scheduler->empty();
  }
  co_return settings;
}

// A statement that has run for a second and is no plain SELECT holds up read-only, and so does a rollback.
ControlStatement long_writes_statement() {
  return {.text =
              "SELECT ID, USER, HOST, COMMAND, TIME FROM information_schema.processlist "
              "WHERE USER NOT IN ('system user', 'event_scheduler') AND TIME >= 1 AND (COMMAND = 'Killed' OR "
              "(COMMAND IN ('Query', 'Execute') AND (INFO LIKE '%FOR UPDATE%' OR "
              "INFO REGEXP '^[[:space:]]*(/[*].*[*]/)?[[:space:]]*(INSERT|UPDATE|DELETE|REPLACE|LOAD|ALTER|CREATE|DROP|"
              "RENAME|TRUNCATE|OPTIMIZE|REPAIR|CALL|COMMIT|FLUSH|LOCK)')))",
          .need = Need::see_sessions};
}

// metadata_locks needs an optional grant, and by default only MySQL 8 fills it. SHOW OPEN TABLES lists the tables that
// the account may read, and does not tell a lock from a running statement; on MariaDB a read that must not wait does.
boost::asio::awaitable<Texts> locked_tables(ControlBackend& backend, ResultSet in_use, bool is_idle,
                                            Deadline deadline) {
  constexpr std::size_t most_reads = 20;
  const bool is_mariadb = backend.server.version.is_mariadb();
  Texts names;
  for (std::size_t i = 0; i < in_use.size() && (is_idle || (is_mariadb && i < most_reads)); ++i) {
    const auto row = in_use.row(i);
    auto read = Result<ResultSet>();
    if (!is_idle) {
      ControlStatement question{.text = format("SET STATEMENT lock_wait_timeout = 0 FOR SELECT 1 FROM {}.{} LIMIT 0",
                                               identifier(row.text("Database")), identifier(row.text("Table")))};
      read = co_await ask_one(backend, std::move(question), deadline);
    }
    if (is_idle || (!read && read.error().number == server_errno::lock_wait_timeout)) {
      names.push_back(format("{}.{}", row.text("Database"), row.text("Table")));
    }
  }
  co_return names;
}

ControlStatement write_locks_statement() {
  return {.text =
              "SELECT CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME) FROM performance_schema.metadata_locks "
              "WHERE LOCK_TYPE = 'SHARED_NO_READ_WRITE' AND LOCK_STATUS = 'GRANTED'"};
}

// XA RECOVER needs XA_RECOVER_ADMIN on MySQL 8.
Answer<Texts> write_blockers(ControlBackend& backend, Deadline deadline) {
  ControlStatement xa{.text = "XA RECOVER"};
  ControlStatement open_tables{.text = "SHOW OPEN TABLES WHERE In_use > 0"};
  auto write_locks = write_locks_statement();
  const bool has_lock_table = backend.server.has_performance_schema;
  ControlStatements questions{open_tables, client_sessions_statement(backend.server), xa};
  questions.insert(questions.end(), has_lock_table ? 1 : 0, write_locks);
  backend.read_ahead(std::move(questions));
  auto question = long_writes_statement();
  CO_TRY_ASSIGN(const auto writes, co_await ask_one(backend, std::move(question), deadline));
  Texts blockers;
  for (std::size_t i = 0; i < writes.size(); ++i) {
    blockers.push_back("a long write in " + describe_session(writes.row(i)));
  }
  const auto tables = co_await ask_one(backend, std::move(open_tables), deadline);
  const auto busy = co_await busy_sessions(backend, std::nullopt, deadline);
  const auto prepared = co_await ask_one(backend, std::move(xa), deadline);
  if (prepared && !prepared->empty()) {
    blockers.push_back(format("{} prepared XA transactions (XA RECOVER lists them)", prepared->size()));
  }
  Texts locked;
  if (has_lock_table) {
    const auto locks = co_await ask_one(backend, std::move(write_locks), deadline);
    locked = locks ? first_column(*locks) : locked;
  }
  if (locked.empty() && tables && busy) {
    const bool is_idle = busy->empty();
    locked = co_await locked_tables(backend, *tables, is_idle, deadline);
  }
  for (const auto& name : locked) {
    blockers.push_back("LOCK TABLES on " + name);
  }
  co_return blockers;
}

std::string verb_of(const Row& session) {
  auto text = session.text("Info");
  if (const auto comment_end = text.find("*/"); text.starts_with("/*") && comment_end != std::string_view::npos) {
    text.remove_prefix(comment_end + 2);
  }
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return lower_case(text.substr(0, text.find_first_of(" \t\r\n")));
}

bool changes_rows(const Row& session) {
  constexpr std::array<std::string_view, 6> verbs{"insert", "update", "delete", "replace", "load", "commit"};
  return std::ranges::count(verbs, verb_of(session)) > 0;
}

// States: seen under FLUSH TABLES WITH READ LOCK on MariaDB 10.11 and MySQL 8.4. DDL also waits for the lighter lock of
// an online backup, which lets rows change.
std::optional<WaitingWriters::Lock> awaited_lock(const Row& session) {
  constexpr std::array<std::string_view, 3> global{"Waiting for backup lock", "Waiting for global read lock",
                                                   "Waiting for commit lock"};
  const auto state = session.text("State");
  if (std::ranges::count(global, state) > 0 && (changes_rows(session) || verb_of(session) == "select")) {
    return WaitingWriters::Lock::global;
  }
  const bool waits = state.starts_with("Waiting for ") && (state.ends_with(" lock") || state.ends_with("table flush"));
  return waits && changes_rows(session) ? std::optional(WaitingWriters::Lock::table) : std::nullopt;
}

// No state shows a wait for a row lock. A SELECT may have FOR UPDATE beyond the part that the list shows.
bool may_wait_for_row(const Row& session) {
  return session.number<std::int64_t>("Time") > 0 && (changes_rows(session) || verb_of(session) == "select");
}

// States: MySQL Reference Manual and MariaDB Knowledge Base, "General Thread States"; seen with a full and with a
// frozen file system. DDL may spend long in the same states, for example while it deletes a large file.
bool is_in_commit(const Row& session) {
  constexpr std::array<std::string_view, 5> states{"Commit", "Writing to binlog", "Waiting for someone to free space",
                                                   "waiting for handler commit", "query end"};
  constexpr std::array<std::string_view, 5> ddl{"alter", "create", "drop", "truncate", "optimize"};
  const auto verb = verb_of(session);
  const auto state = session.text("State");
  return (std::ranges::count(states, state) > 0 && std::ranges::count(ddl, verb) == 0) ||
         (state == "starting" && verb == "commit");
}

// MariaDB would put information_schema.processlist into a temporary table, on a disk that may be full. On MySQL "query
// end" is also the state of a rollback, which only InnoDB tells apart (seen on 8.4.2).
Answer<WaitingWriters> waiting_writers(ControlBackend& backend, Deadline deadline) {
  ControlStatement question{.text = "SHOW PROCESSLIST", .need = Need::see_sessions};
  CO_TRY_ASSIGN(const auto rows, co_await ask_one(backend, std::move(question), deadline));
  WaitingWriters writers{.sessions = rows.size()};
  auto& commits = writers.commits;
  bool may_roll_back = false;
  bool has_slow_statement = false;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    writers.lock = std::max(writers.lock, awaited_lock(rows.row(i)));
    has_slow_statement = has_slow_statement || may_wait_for_row(rows.row(i));
    if (const auto row = rows.row(i); row.number<std::int64_t>("Time") > 0 && is_in_commit(row)) {
      commits.push_back({row.number<std::uint64_t>("Id").value_or(0), row.text("State").ends_with("free space")});
      may_roll_back = may_roll_back || row.text("State") == "query end";
    }
  }
  writers.are_locked_out = writers.lock == WaitingWriters::Lock::global;
  if (has_slow_statement && !writers.lock && commits.empty()) {
    question = {.text = "SELECT 1 FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT' LIMIT 1"};
    const auto waiting = co_await ask_one(backend, question, deadline);
    writers.lock = waiting && !waiting->empty() ? std::optional(WaitingWriters::Lock::row) : std::nullopt;
  }
  if (may_roll_back) {
    question = {
        .text = "SELECT trx_mysql_thread_id AS ID FROM information_schema.INNODB_TRX WHERE trx_state = 'ROLLING BACK'"};
    const auto rollbacks = co_await ask_one(backend, std::move(question), deadline);
    for (const auto id : rollbacks ? session_ids(*rollbacks) : std::vector<std::uint64_t>()) {
      std::erase_if(commits, [id](const WaitingCommit& commit) { return commit.session == id; });
    }
  }
  co_return writers;
}

// Sessions of clients that are executing a statement.
ControlStatement running_statements(std::string_view condition) {
  return {
      .text = format(
          "SELECT ID, USER, HOST, COMMAND, TIME FROM information_schema.processlist WHERE COMMAND IN ('Query', "
          "'Execute') "
          "AND USER NOT IN ('system user', LEFT(USER(), CHAR_LENGTH(USER()) - LOCATE('@', REVERSE(USER())))) AND {}",
          condition),
      .need = Need::see_sessions};
}

std::vector<LogEvent> decode_events(const ResultSet& rows) {
  std::vector<LogEvent> events;
  events.reserve(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto row = rows.row(i);
    auto& event = events.emplace_back();
    event.position = row.number<std::uint64_t>("Pos").value_or(0);
    event.type = row.text("Event_type");
    event.server_id = row.number<std::uint32_t>("Server_id").value_or(0);
    event.end = row.number<std::uint64_t>("End_log_pos").value_or(0);
    event.info = row.text("Info");
  }
  return events;
}

}  // namespace

std::vector<std::uint64_t> session_ids(const ResultSet& sessions) {
  std::vector<std::uint64_t> ids;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    ids.push_back(sessions.row(i).number<std::uint64_t>("ID").value_or(0));
  }
  return ids;
}

Answer<ResultSet> ask_one(ControlBackend& backend, ControlStatement statement, Deadline deadline) {
  ControlStatements statements;
  statements.push_back(std::move(statement));
  CO_TRY_ASSIGN(auto answers, co_await backend.ask(std::move(statements), deadline));
  co_return std::move(answers.front());
}

// performance_schema.processlist is there but empty while performance_schema is off.
ControlStatement client_sessions_statement(const ConnectedServer& server) {
  const bool is_filled = server.version.has_performance_schema_processlist() && server.has_performance_schema;
  return client_sessions_statement(server.version,
                                   is_filled ? SessionList::performance_schema : SessionList::information_schema);
}

Answer<ResultSet> read_client_sessions(ControlBackend& backend, Deadline deadline) {
  return ask_one(backend, client_sessions_statement(backend.server), deadline);
}

Answer<ResultSet> read_heartbeat_periods(ControlBackend& backend, Deadline deadline) {
  auto rows = Result<ResultSet>();
  auto statements = heartbeat_statements(backend.server.version);
  for (auto& statement : statements) {
    rows = co_await ask_one(backend, std::move(statement), deadline);
    if (rows || !backend.is_alive()) {
      break;
    }
  }
  co_return rows;
}

Answer<ServerState> ServerControl::read_state(Deadline deadline) {
  return without_throwing(backend_->read_state(deadline));
}
Answer<BinlogCoordinates> ServerControl::read_log_position(Deadline deadline) {
  return without_throwing(backend_->read_log_position(deadline));
}
Answer<bool> ServerControl::is_commit_blocked(Deadline deadline) {
  return without_throwing(backend_->is_commit_blocked(deadline));
}
Answer<void> ServerControl::wait_until_applied(TransactionSet transactions, Deadline deadline) {
  return without_throwing(wait_for_applier(*backend_, {.transactions = std::move(transactions)}, deadline));
}
Answer<void> ServerControl::wait_for_position(std::string channel, BinlogCoordinates coordinates, Deadline deadline) {
  return without_throwing(
      wait_for_applier(*backend_, {.channel = std::move(channel), .coordinates = std::move(coordinates)}, deadline));
}
Answer<Texts> ServerControl::busy_client_sessions(Deadline deadline) {
  return without_throwing(busy_sessions(*backend_, std::nullopt, deadline));
}
Answer<Texts> ServerControl::busy_surviving_sessions(Deadline deadline) {
  return without_throwing(busy_sessions(*backend_, backend_->surviving_sessions, deadline));
}
Answer<FailoverSettings> ServerControl::read_failover_settings(Deadline deadline) {
  return without_throwing(failover_settings_of(*backend_, deadline));
}
Answer<Texts> ServerControl::find_write_blockers(Deadline deadline) {
  return without_throwing(write_blockers(*backend_, deadline));
}

Answer<Texts> ServerControl::missing_grants(Deadline deadline) {
  return decoded<Texts>(*backend_, {.text = "SHOW GRANTS"}, deadline, [this](const ResultSet& rows) {
    Texts grants;
    for (const auto privilege : missing_privileges(rows, version())) {
      grants.push_back(grant_text(privilege, backend_->server.account));
    }
    return grants;
  });
}

Answer<bool> ServerControl::has_session(std::uint64_t connection_id, Deadline deadline) {
  auto text = format("SELECT ID FROM information_schema.processlist WHERE ID = {}", connection_id);
  return decoded<bool>(*backend_, {.text = std::move(text)}, deadline, has_rows);
}

Answer<bool> ServerControl::uses_xa(Deadline deadline) {
  return decoded<bool>(
      *backend_,
      {.text = "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_xa_prepare', 'Com_xa_commit') AND Value <> '0'"},
      deadline, has_rows);
}

Answer<std::vector<WaitingCommit>> ServerControl::read_waiting_commits(Deadline deadline) {
  CO_TRY_ASSIGN(auto writers, co_await read_waiting_writers(deadline));
  co_return std::move(writers.commits);
}

Answer<WaitingWriters> ServerControl::read_waiting_writers(Deadline deadline) {
  return without_throwing(waiting_writers(*backend_, deadline));
}

Answer<Texts> ServerControl::find_long_statements(Deadline deadline) {
  return decoded<Texts>(*backend_, running_statements("TIME >= 1 AND INFO LIKE '%FROM%'"), deadline,
                        [](const ResultSet& rows) {
                          Texts statements;
                          for (std::size_t i = 0; i < rows.size(); ++i) {
                            statements.push_back("a long statement in " + describe_session(rows.row(i)));
                          }
                          return statements;
                        });
}

Answer<std::vector<std::uint64_t>> ServerControl::read_row_lock_waits(Deadline deadline) {
  return decoded<std::vector<std::uint64_t>>(
      *backend_,
      running_statements(
          "ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT')"),
      deadline, session_ids);
}

Answer<std::vector<std::uint64_t>> ServerControl::read_running_selects(Deadline deadline) {
  return decoded<std::vector<std::uint64_t>>(*backend_, running_statements("INFO LIKE '%SELECT%'"), deadline,
                                             session_ids);
}

Answer<TransactionSet> ServerControl::read_logged_before(std::string file, Deadline deadline) {
  return without_throwing(logged_before(*backend_, std::move(file), deadline));
}

Answer<Texts> ServerControl::read_binary_logs(Deadline deadline) {
  return decoded<Texts>(*backend_, binary_logs_statement(), deadline, first_column);
}

Answer<std::vector<LogEvent>> ServerControl::read_log_events(LogRange range, Deadline deadline) {
  const auto from = std::move(range.from);
  const bool is_relay = from.type == LogType::relay;
  const bool is_mariadb = version().is_mariadb();
  auto text = format("SHOW {} EVENTS IN {} FROM {} LIMIT {}{}",
                     is_relay ? "RELAYLOG" + (is_mariadb ? mariadb_connection(range.channel) : "") : "BINLOG",
                     mysql::quoted(from.file), from.position, range.events,
                     is_relay && !is_mariadb ? mysql_channel(range.channel) : "");
  const auto need = is_relay && is_mariadb ? Need::replication_status : Need::read_logs;
  return decoded<std::vector<LogEvent>>(*backend_, {.text = std::move(text), .need = need}, deadline, decode_events);
}

Answer<std::string> ServerControl::read_variable(std::string name, Deadline deadline) {
  return decoded<std::string>(*backend_, {.text = "SELECT @@GLOBAL." + std::move(name)}, deadline,
                              [](const ResultSet& rows) { return join(first_column(rows), ""); });
}

Answer<ResultSet> ServerControl::select(std::string query, std::string name, Deadline deadline) {
  return without_throwing(ask_one(*backend_, {.text = std::move(query), .shown = std::move(name)}, deadline));
}

}  // namespace topology::mysql
