// The calls that change a server, each made of a few statements.
#include "topology/mysql/server_control.hpp"

#include <algorithm>
#include <utility>

#include "control/control_session.hpp"
#include "control/control_statements.hpp"
#include "control/decode_state.hpp"
#include "control/failover_settings.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"
#include "mysql/without_throwing.hpp"

namespace topology::mysql {

namespace asio = boost::asio;

namespace {

using Clock = std::chrono::steady_clock;

// How long the server may wait so that its answer arrives before the deadline.
std::chrono::milliseconds server_limit(Deadline deadline) {
  constexpr std::chrono::milliseconds least{10};
  const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
  const auto travel = std::clamp(left / 10, std::chrono::milliseconds(50), std::chrono::milliseconds(1000));
  return std::max(left - travel, least);
}

bool is_one_line(std::string_view text) noexcept {
  return text.find_first_of(std::string_view("\0\r\n", 3)) == std::string_view::npos;
}

std::vector<std::uint64_t> session_ids(const ResultSet& sessions) {
  std::vector<std::uint64_t> ids;
  for (std::size_t i = 0; i < sessions.size(); ++i) {
    ids.push_back(sessions.row(i).number<std::uint64_t>("ID").value_or(0));
  }
  return ids;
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

// Why the change cannot succeed; looked for before replication is stopped for it.
std::optional<Error> find_obstacle(const SourceChange& change, const ReplicationChannel* before) {
  // "//" before a host name detaches the replica from it, which is wanted.
  if (!change.source.reattached().is_valid() || !is_one_line(change.source.hostname)) {
    return make_error(Errc::invalid_argument, "'" + change.source.to_string() + "' is no replication source");
  }
  if (change.credentials && !(is_one_line(change.credentials->user) && is_one_line(change.credentials->password))) {
    return make_error(Errc::invalid_argument, "replication credentials with a line break");  // MariaDB stores lines
  }
  if (!change.credentials && (before == nullptr || before->user.empty())) {
    return make_error(Errc::invalid_argument,
                      "the server has no replication credentials for channel '" + change.channel + "'");
  }
  return std::nullopt;
}

}  // namespace

class ServerControl::Impl {
 public:
  explicit Impl(std::unique_ptr<ControlSession> session) : session_(std::move(session)) {}

  asio::awaitable<Result<ServerState>> read_state(Deadline deadline);
  asio::awaitable<Result<BinlogCoordinates>> read_log_position(Deadline deadline);
  asio::awaitable<Result<void>> change_source(SourceChange change, Deadline deadline);
  asio::awaitable<Result<void>> wait_until_applied(TransactionSet transactions, Deadline deadline);
  asio::awaitable<Result<std::size_t>> end_client_sessions(Deadline deadline);
  asio::awaitable<Result<std::vector<std::string>>> busy_client_sessions(Deadline deadline);
  asio::awaitable<Result<TransactionSet>> read_purged(Deadline deadline);
  asio::awaitable<Result<bool>> is_commit_blocked(Deadline deadline);
  asio::awaitable<Result<void>> kill_applier(Deadline deadline);
  asio::awaitable<Result<void>> persist_role(Deadline deadline);
  asio::awaitable<Result<std::vector<std::string>>> missing_grants(Deadline deadline);
  asio::awaitable<Result<FailoverSettings>> read_failover_settings(Deadline deadline);
  asio::awaitable<Result<void>> change(ControlStatements statements, Deadline deadline) {
    return without_throwing(session_->run(std::move(statements), deadline));
  }

  [[nodiscard]] ControlSession& session() noexcept { return *session_; }

 private:
  asio::awaitable<Result<ResultSet>> ask(ControlStatement statement, Deadline deadline);
  asio::awaitable<Result<ResultSet>> client_sessions(Deadline deadline);
  asio::awaitable<Result<ResultSet>> heartbeat_periods(Deadline deadline);
  asio::awaitable<Result<void>> kill(const std::vector<std::uint64_t>& sessions, Deadline deadline);

  std::unique_ptr<ControlSession> session_;
  // Sessions that were ended beside one that could not be. MySQL does not list one as killed while its commit waits for
  // a semi-sync replica (seen on 9.7).
  std::vector<std::uint64_t> killed_;
};

asio::awaitable<Result<ResultSet>> ServerControl::Impl::ask(ControlStatement statement, Deadline deadline) {
  ControlStatements statements;
  statements.push_back(std::move(statement));
  auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  co_return std::move(answers->front());
}

asio::awaitable<Result<ResultSet>> ServerControl::Impl::heartbeat_periods(Deadline deadline) {
  auto rows = Result<ResultSet>();
  auto statements = heartbeat_statements(session_->version());
  for (auto& statement : statements) {
    rows = co_await ask(std::move(statement), deadline);
    if (rows || !session_->is_alive()) {
      break;
    }
  }
  co_return rows;
}

asio::awaitable<Result<TransactionSet>> ServerControl::Impl::read_purged(Deadline deadline) {
  auto question = binary_logs_statement();
  auto rows = co_await ask(std::move(question), deadline);
  if (rows && !rows->empty()) {
    question = log_start_statement(rows->row(0).text(std::size_t{0}));
    rows = co_await ask(std::move(question), deadline);
  }
  if (!rows) {
    co_return rows.error();
  }
  co_return TransactionSet::parse(Flavour::mariadb, rows->empty() ? "" : rows->row(0).text(std::size_t{0}));
}

asio::awaitable<Result<bool>> ServerControl::Impl::is_commit_blocked(Deadline deadline) {
  constexpr unsigned lock_wait_timeout = 1205;
  auto statements = commit_probe_statements(session_->version());
  const auto probed = co_await session_->run(std::move(statements), deadline);
  if (probed) {
    co_return false;
  }
  co_await session_->close(deadline);  // it is left in the XA transaction
  co_return probed.error().number == lock_wait_timeout ? Result<bool>(true) : Result<bool>(probed.error());
}

// Goes on after a refusal: MySQL lets nobody end the sessions of an account with SYSTEM_USER who does not have it.
asio::awaitable<Result<void>> ServerControl::Impl::kill(const std::vector<std::uint64_t>& sessions, Deadline deadline) {
  ControlStatements statements;
  for (const auto id : sessions) {
    statements.push_back(end_session_statement(id, Need::end_sessions));
    statements.back().purpose = Purpose::restore;
  }
  return session_->run(std::move(statements), deadline);
}

asio::awaitable<Result<void>> ServerControl::Impl::kill_applier(Deadline deadline) {
  const auto state = co_await read_state(deadline);
  if (!state) {
    co_return state.error();
  }
  if (state->channels.size() != 1) {
    co_return make_error(Errc::unsupported, session_->key().to_string() + ": it has several appliers");
  }
  auto question = applier_sessions_statement(state->version);
  const auto rows = co_await ask(std::move(question), deadline);
  if (!rows) {
    co_return rows.error();
  }
  auto sessions = session_ids(*rows);
  if (!state->version.is_mariadb()) {
    // A client of a writable co-master owns a GTID, too, while it commits.
    std::erase_if(sessions, [&](std::uint64_t id) { return std::ranges::count(state->gtid_owners, id) == 0; });
  }
  const auto killed = co_await kill(sessions, deadline);
  co_return killed;
}

asio::awaitable<Result<void>> ServerControl::Impl::persist_role(Deadline deadline) {
  auto statements = role_origin_statements(session_->version());
  if (statements.empty()) {
    co_return Result<void>();
  }
  const auto origins = co_await session_->ask(std::move(statements), deadline);
  if (!origins || !must_persist_role(origins->front())) {
    co_return origins ? Result<void>() : Result<void>(origins.error());
  }
  const auto state = co_await read_state(deadline);
  if (!state) {
    co_return state.error();
  }
  statements = persist_role_statements(session_->variables(), *state);
  const auto persisted = co_await session_->run(std::move(statements), deadline);
  co_return persisted;
}

asio::awaitable<Result<ServerState>> ServerControl::Impl::read_state(Deadline deadline) {
  ControlStatements statements;
  statements.push_back({.text = state_variables_statement(session_->variables())});
  statements.push_back(
      {.text = std::string(dialect_for(session_->version()).channels), .need = Need::replication_status});
  statements.push_back({.text = std::string(status_statement())});
  const auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  const StateRows rows{(*answers)[0], (*answers)[1], (*answers)[2]};
  co_return decode_state(session_->key(), session_->version(), rows);
}

asio::awaitable<Result<BinlogCoordinates>> ServerControl::Impl::read_log_position(Deadline deadline) {
  ControlStatements statements;
  statements.push_back({.text = std::string(dialect_for(session_->version()).binlog_position)});
  const auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  co_return answers->front().empty() ? BinlogCoordinates() : decode_log_position(answers->front().row(0));
}

asio::awaitable<Result<void>> ServerControl::Impl::change_source(SourceChange change, Deadline deadline) {
  const auto state = co_await read_state(deadline);
  if (!state) {
    co_return state.error();
  }
  const auto found = std::ranges::find(state->channels, change.channel, &ReplicationChannel::name);
  const auto* const before = found == state->channels.end() ? nullptr : &*found;
  if (const auto error = find_obstacle(change, before)) {
    co_return Error{error->code, session_->key().to_string() + ": " + error->context};
  }
  if (before != nullptr && before->source == change.source && before->is_replicating() && !change.credentials) {
    co_return Result<void>();
  }
  const auto periods = co_await heartbeat_periods(deadline);
  const auto heartbeat = periods ? heartbeat_of(*periods, change.channel) : std::string_view();
  auto statements = change_source_statements(session_->version(), change, before, heartbeat);
  const auto changed = co_await session_->run(std::move(statements), deadline);
  co_return changed;
}

asio::awaitable<Result<void>> ServerControl::Impl::wait_until_applied(TransactionSet transactions, Deadline deadline) {
  if (session_->version().is_mariadb()) {
    // MASTER_GTID_WAIT looks at gtid_slave_pos only and would wait for ever for what was written here.
    const auto state = co_await read_state(deadline);
    if (!state) {
      co_return state.error();
    }
    transactions = transactions.subtracted(state->executed);
  }
  if (transactions.empty()) {
    co_return Result<void>();
  }
  const auto limit = server_limit(deadline);
  ControlStatements statements;
  statements.push_back({.text = wait_statement(session_->version(), transactions, limit)});
  const auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  const auto& answer = answers->front();
  if (answer.empty() || answer.row(0).text(std::size_t{0}) != "0") {
    co_return make_error(Errc::timeout, session_->key().to_string() + ": not applied within " +
                                            std::to_string(limit.count()) + " ms: " + transactions.to_string());
  }
  co_return Result<void>();
}

// performance_schema.processlist is there but empty while performance_schema is off.
asio::awaitable<Result<ResultSet>> ServerControl::Impl::client_sessions(Deadline deadline) {
  const auto& version = session_->version();
  const bool is_filled = version.has_performance_schema_processlist() && session_->has_performance_schema();
  return ask(
      client_sessions_statement(version, is_filled ? SessionList::performance_schema : SessionList::information_schema),
      deadline);
}

asio::awaitable<Result<std::size_t>> ServerControl::Impl::end_client_sessions(Deadline deadline) {
  const auto sessions = co_await client_sessions(deadline);
  if (!sessions) {
    co_return sessions.error();
  }
  const auto ids = session_ids(*sessions);
  const auto ended = co_await kill(ids, deadline);
  if (ended) {
    co_return ids.size();
  }
  for (const auto id : ids) {
    const std::vector<std::uint64_t> one(1, id);
    const auto killed = co_await kill(one, deadline);
    if (killed) {
      killed_.push_back(id);
    }
  }
  co_return ended.error();
}

asio::awaitable<Result<std::vector<std::string>>> ServerControl::Impl::busy_client_sessions(Deadline deadline) {
  const auto sessions = co_await client_sessions(deadline);
  if (!sessions) {
    co_return sessions.error();
  }
  std::vector<std::string> busy;
  const auto ids = session_ids(*sessions);
  for (std::size_t i = 0; i < sessions->size(); ++i) {
    const auto column = [row = sessions->row(i)](std::string_view name) { return std::string(row.text(name)); };
    if (column("COMMAND") != "Sleep" && column("COMMAND") != "Killed" && std::ranges::count(killed_, ids[i]) == 0) {
      busy.push_back("session " + column("ID") + " of " + column("USER") + "@" + column("HOST") + " (" +
                     column("COMMAND") + ", " + column("TIME") + " s)");
    }
  }
  co_return busy;
}

asio::awaitable<Result<std::vector<std::string>>> ServerControl::Impl::missing_grants(Deadline deadline) {
  ControlStatements statements;
  statements.push_back({.text = "SHOW GRANTS"});
  const auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  std::vector<std::string> grants;
  for (const auto privilege : missing_privileges(answers->front(), session_->version())) {
    grants.push_back(grant_text(privilege, session_->account()));
  }
  co_return grants;
}

asio::awaitable<Result<FailoverSettings>> ServerControl::Impl::read_failover_settings(Deadline deadline) {
  auto statements = failover_settings_statements(session_->version(), session_->variables());
  const auto answers = co_await session_->ask(std::move(statements), deadline);
  if (!answers) {
    co_return answers.error();
  }
  auto settings = decode_failover_settings(*answers, session_->version(), session_->account());
  const auto periods = co_await heartbeat_periods(deadline);
  if (!periods && periods.error().code == Errc::access_denied && !session_->version().is_mariadb()) {
    settings.optional_grants.push_back(
        {grant_text("SELECT", session_->account(), "performance_schema.replication_connection_configuration"),
         "a replica keeps its heartbeat period when its source changes"});
  }
  co_return settings;
}

ServerControl::ServerControl(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
ServerControl::~ServerControl() = default;

const InstanceKey& ServerControl::key() const noexcept {
  return impl_->session().key();
}
const ServerVersion& ServerControl::version() const noexcept {
  return impl_->session().version();
}
std::uint64_t ServerControl::connection_id() const noexcept {
  return impl_->session().connection_id();
}
bool ServerControl::is_alive() const noexcept {
  return impl_->session().is_alive();
}
void ServerControl::set_liveness_interval(std::chrono::milliseconds interval) noexcept {
  impl_->session().set_liveness_interval(interval);
}

asio::awaitable<Result<std::unique_ptr<ServerControl>>> ServerControl::open(asio::any_io_executor executor,
                                                                            ConnectOptions options, Deadline deadline) {
  auto connecting = ControlSession::connect(std::move(executor), std::move(options), deadline);
  auto session = co_await without_throwing(std::move(connecting));
  if (!session) {
    co_return session.error();
  }
  auto impl = std::make_unique<Impl>(std::move(*session));
  co_return std::unique_ptr<ServerControl>(new ServerControl(std::move(impl)));
}

asio::awaitable<Result<ServerState>> ServerControl::read_state(Deadline deadline) {
  return without_throwing(impl_->read_state(deadline));
}
asio::awaitable<Result<BinlogCoordinates>> ServerControl::read_log_position(Deadline deadline) {
  return without_throwing(impl_->read_log_position(deadline));
}
asio::awaitable<Result<TransactionSet>> ServerControl::read_purged(Deadline deadline) {
  return without_throwing(impl_->read_purged(deadline));
}
asio::awaitable<Result<bool>> ServerControl::is_commit_blocked(Deadline deadline) {
  return without_throwing(impl_->is_commit_blocked(deadline));
}
asio::awaitable<Result<void>> ServerControl::kill_applier(Deadline deadline) {
  return without_throwing(impl_->kill_applier(deadline));
}
asio::awaitable<Result<void>> ServerControl::persist_role(Deadline deadline) {
  return without_throwing(impl_->persist_role(deadline));
}
asio::awaitable<Result<std::vector<std::string>>> ServerControl::busy_client_sessions(Deadline deadline) {
  return without_throwing(impl_->busy_client_sessions(deadline));
}
asio::awaitable<Result<void>> ServerControl::stop_receiver(const std::string& channel, Deadline deadline) {
  return impl_->change(stop_statements(version(), channel, ReplicationThreads::receiver), deadline);
}
asio::awaitable<Result<void>> ServerControl::start_receiver(const std::string& channel, Deadline deadline) {
  return impl_->change(start_statements(version(), channel, ReplicationThreads::receiver), deadline);
}
asio::awaitable<Result<void>> ServerControl::stop_applier(const std::string& channel, Deadline deadline) {
  return impl_->change(stop_statements(version(), channel, ReplicationThreads::applier), deadline);
}
asio::awaitable<Result<void>> ServerControl::start_applier(const std::string& channel, Deadline deadline) {
  return impl_->change(start_statements(version(), channel, ReplicationThreads::applier), deadline);
}
asio::awaitable<Result<void>> ServerControl::wait_until_applied(TransactionSet transactions, Deadline deadline) {
  return without_throwing(impl_->wait_until_applied(std::move(transactions), deadline));
}
asio::awaitable<Result<void>> ServerControl::apply_source(SourceChange change, Deadline deadline) {
  return without_throwing(impl_->change_source(std::move(change), deadline));
}
asio::awaitable<Result<void>> ServerControl::stop_replication(const std::string& channel, Deadline deadline) {
  return impl_->change(stop_statements(version(), channel, ReplicationThreads::both), deadline);
}
asio::awaitable<Result<void>> ServerControl::forget_source(const std::string& channel, Deadline deadline) {
  return impl_->change(forget_source_statements(version(), channel), deadline);
}
asio::awaitable<Result<void>> ServerControl::make_writable(Deadline deadline) {
  return impl_->change(writable_statements(version()), deadline);
}
asio::awaitable<Result<void>> ServerControl::make_read_only(Deadline deadline) {
  return impl_->change(read_only_statements(version(), server_limit(deadline)), deadline);
}
asio::awaitable<Result<void>> ServerControl::set_semi_sync_source(SemiSyncSource source, Deadline deadline) {
  return impl_->change(semi_sync_source_statements(impl_->session().variables(), source), deadline);
}
asio::awaitable<Result<void>> ServerControl::set_semi_sync_replica(bool enabled, Deadline deadline) {
  return impl_->change(semi_sync_replica_statements(impl_->session().variables(), enabled), deadline);
}
asio::awaitable<Result<void>> ServerControl::end_session(std::uint64_t connection_id, Deadline deadline) {
  return impl_->change({end_session_statement(connection_id, Need::nothing)}, deadline);
}
asio::awaitable<Result<std::size_t>> ServerControl::end_client_sessions(Deadline deadline) {
  return without_throwing(impl_->end_client_sessions(deadline));
}
asio::awaitable<Result<std::vector<std::string>>> ServerControl::missing_grants(Deadline deadline) {
  return without_throwing(impl_->missing_grants(deadline));
}
asio::awaitable<Result<FailoverSettings>> ServerControl::read_failover_settings(Deadline deadline) {
  return without_throwing(impl_->read_failover_settings(deadline));
}

}  // namespace topology::mysql
