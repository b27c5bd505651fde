// Logs in to a replica, and keeps its state as the choice of a successor needs it.
#include "operations/failover/replica_connection.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <variant>

#include "control/control_statements.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "operations/accounts.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/semi_sync.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// The lost candidate of a switchover counts only if it is fenced, and has written nothing.
bool was_left_stopped(const ServerState& replica, const LostMaster& lost, const WriteTerms& terms) {
  return terms.is_interrupted(replica.key) ||
         (terms.is_old_master(replica.key) && replica.read_only && !replica.executed.empty() &&
          lost.holders.baseline.contains(logged_by(replica)));
}

// MariaDB does not list its binary logs while commits wait for a semi-sync replica.
bool may_wait_for_replicas(const Instance& server) {
  return !server.read_only && server.semi_sync.master_status;
}

}  // namespace

bool has_countable_gtids(const ReplicationChannel& channel) noexcept {
  return channel.auto_position || channel.uses_mariadb_gtid() ||
         (channel.mariadb_using_gtid.empty() && !channel.retrieved_gtid_set.empty());
}

ReplicaConnection::ReplicaConnection(asio::any_io_executor executor, Contender candidate, const LostMaster& lost,
                                     const RecoveryOptions& options, RecoveryContext& context)
    : executor_(std::move(executor)),
      candidate_(std::move(candidate)),
      lost_(lost),
      options_(options),
      context_(context),
      server_(context.engine.server(key())) {
  if (candidate_.instance->server_id != 0) {
    server_.expect(identity_of(*candidate_.instance));
  }
  candidate_.state.key = key();
}

void ReplicaConnection::resume(JournaledReplica before, std::span<const JournalEntry> journal) {
  const auto own_fact = key().to_string() + "/read_only";
  for (const auto& entry : journal) {
    is_being_promoted_ = is_being_promoted_ || (entry.step == Step::promote && entry.instance == key());
    for (const auto& [name, value] : entry.facts) {
      was_read_only_ = name == own_fact ? value == "1" : was_read_only_;
    }
  }
  context_.engine.load(std::move(before));
  is_resumed_ = before_.source.is_valid();
  candidate_.is_silent = candidate_.is_silent || !is_resumed_;  // the earlier leader has waited for it in vain
}

void ReplicaConnection::take_error(const Error& error) {
  constexpr unsigned shutting_down = 1053;
  candidate_.trouble = error.message();
  const bool refuses = is_from_server(error) && error.number != shutting_down && error.code != Errc::connection_lost;
  const bool lives = refuses || (login_error_.code && error.code == Errc::timeout);
  unreachable_ = lives                         ? UnreachableServer::alive
                 : error.code == Errc::timeout ? UnreachableServer::silent
                                               : UnreachableServer::gone;
}

void ReplicaConnection::record_stall(BinlogCoordinates position) {
  stalled_at_ = std::move(position);
  candidate_.blocked_by = "its SQL thread makes no progress";
}

void ReplicaConnection::end_stall() noexcept {
  candidate_.is_slow = false;
  if (std::exchange(stalled_at_, std::nullopt)) {
    candidate_.blocked_by.clear();
  }
}

asio::awaitable<void> ReplicaConnection::fail(std::string reason) {
  candidate_.failure = std::move(reason);
  candidate_.is_slow = false;
  if (is_usable()) {
    co_await refresh();
  }
}

const ReplicationChannel* ReplicaConnection::channel() const noexcept {
  return candidate_.state.channel(before_.channel);
}

ReplicaConnection::Done ReplicaConnection::change(mysql::Change change,
                                                  std::optional<std::chrono::milliseconds> timeout) {
  const auto deadline = steady_clock::now() + timeout.value_or(options_.statement_timeout);
  const bool stops =
      std::holds_alternative<mysql::StopThreads>(change) || std::holds_alternative<mysql::SourceChange>(change);
  const auto done = co_await context_.engine.attempt(server_, std::move(change), deadline);
  may_stop_late_ = may_stop_late_ || (stops && !done && done.error().code == Errc::timeout);
  co_return done;
}

asio::awaitable<void> ReplicaConnection::refresh() {
  const auto begun = steady_clock::now();
  const auto read = co_await server_.read();
  take_outcome(read, begun);
}

asio::awaitable<bool> ReplicaConnection::await_channel(const Condition& condition, std::chrono::milliseconds limit) {
  const auto deadline = steady_clock::now() + limit;
  co_await refresh();
  auto read_at = steady_clock::now();
  const std::function<bool(const ServerState&)> is_decided = [&](const ServerState& /*state*/) {
    read_at = steady_clock::now();
    take_state();
    return !is_usable() || channel() == nullptr || condition(*channel());
  };
  const auto decided = co_await operations::await_state(context_.engine, server_, is_decided, deadline);
  if (!decided) {
    take_outcome(decided.error(), read_at);
  }
  co_return is_usable() && channel() != nullptr&& condition(*channel());
}

asio::awaitable<void> ReplicaConnection::find_partial_transaction() {
  if (!is_usable() || channel() == nullptr || has_countable_gtids(*channel()) ||
      channel()->exec_coordinates == channel()->read_coordinates) {
    co_return;
  }
  if (co_await operations::ends_in_partial_transaction(context_.engine, server_, before_.channel)) {
    partial_end_ = channel()->read_coordinates;
    take_state();
  }
}

void ReplicaConnection::take_outcome(const Result<void>& outcome, steady_clock::time_point begun) {
  if (outcome || (server_.is_read() && server_.is_connected())) {
    take_state();
    return;
  }
  take_error(outcome.error());
  // On a silent host the statement ends early, after a second login has timed out.
  if (steady_clock::now() >= begun + options_.statement_timeout && options_.statement_timeout > 2 * login_timeout_) {
    unreachable_ = UnreachableServer::alive;
  }
}

void ReplicaConnection::take_state() {
  candidate_.state = server_.state;
  const bool has_restarted = server_.has_restarted() || candidate_.state.uptime < candidate_.instance->uptime;
  candidate_.was_read_only = candidate_.state.read_only || (candidate_.was_read_only && !has_restarted);
  candidate_.state.purged = candidate_.state.purged.united(purged_);
  if (touched_.semi_sync) {
    const auto prior = operations::semi_sync_of(before_);
    candidate_.state.semi_sync.master_enabled = prior.enabled;
    candidate_.state.semi_sync.master_wait_for_replica_count = prior.wait_for_replica_count;
  }
  for (auto& each : candidate_.state.channels) {
    // Starting it again would drop the condition, so it is treated as stopped by an operator.
    if (each.name == before_.channel && each.has_until_condition) {
      each.sql_thread = ThreadState::stopped;
    }
    if (each.name == before_.channel && each.read_coordinates == partial_end_ && !is_started(each.io_thread)) {
      each.read_coordinates = each.exec_coordinates;
    }
  }
  if (const auto* now = channel(); stalled_at_ && now != nullptr && now->exec_coordinates != *stalled_at_) {
    end_stall();
    candidate_.is_slow = true;
  }
  const auto& state = candidate_.state;
  candidate_.is_slow = candidate_.is_slow && is_applying() &&
                       (state.received.empty() ? channel()->exec_coordinates != channel()->read_coordinates
                                               : !state.executed.contains(state.received));
}

std::chrono::sys_seconds ReplicaConnection::server_start() const {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) - candidate_.state.uptime;
}

// A successor is stored before it is made writable, so its privilege for that must be known earlier. On MySQL, the
// semi-sync variables need the same one.
bool ReplicaConnection::reads_grants() const {
  return candidate_.instance->version.is_mariadb() ||
         !plan_semi_sync(lost_, observed_state(*candidate_.instance), 1).wanted;
}

std::vector<std::string> ReplicaConnection::first_queries() const {
  const auto& measured = *candidate_.instance;
  std::vector<std::string> queries(reads_grants() ? 1 : 0, "SHOW GRANTS");
  if (measured.version.is_mariadb() && !may_wait_for_replicas(measured)) {
    queries.push_back(mysql::binary_logs_statement().text);
  }
  if (checks_account_ && !options_.credentials_query.empty()) {
    queries.push_back(options_.credentials_query);
  }
  return queries;
}

void ReplicaConnection::renew(const std::function<void(Contender&)>& renew) {
  renew(candidate_);
  if (login_error_.code) {
    candidate_.veto = "it accepts no new login: " + login_error_.message();
    candidate_.blocked_by = accepts_no_connection() ? candidate_.veto : candidate_.blocked_by;
  }
}

// A login that is only slow gets slow_login_timeout before the detector's connection is used.
asio::awaitable<Result<operations::Server::Turn>> ReplicaConnection::log_in() {
  server_.use_held_session(nullptr);
  auto turn = co_await server_.take_turn();
  if (std::exchange(login_error_, {}).code) {
    candidate_.veto.clear();
    candidate_.blocked_by.clear();
    options_.renew(candidate_);
  }
  if (turn || !options_.held_session || turn.error().code == Errc::wrong_server) {
    co_return turn;
  }
  const bool may_be_slow = turn.error().code == Errc::timeout && login_timeout_ < slow_login_timeout &&
                           !(options_.has_hanging_logins && options_.has_hanging_logins(key()));
  auto held = may_be_slow ? nullptr : options_.held_session(key());
  if (!held) {
    co_return turn;
  }
  server_.use_held_session(std::move(held));
  server_.login_timeout = options_.connect_timeout;
  auto borrowed = co_await server_.take_turn();
  if (!borrowed) {
    co_return turn;
  }
  login_error_ = turn.error();
  renew([](Contender&) {});
  co_return borrowed;
}

asio::awaitable<void> ReplicaConnection::open() {
  constexpr std::chrono::milliseconds silent_limit{300};
  candidate_.trouble.clear();
  server_.login_timeout = candidate_.is_silent ? std::min(silent_limit, login_timeout_) : login_timeout_;
  server_.renew_session();
  server_.ask_at_login(first_queries());
  trial_login_.reset();
  const auto begun = steady_clock::now();
  {
    const auto turn = co_await log_in();
    if (!turn) {
      take_error(turn.error());
      co_return;
    }
  }
  candidate_.is_silent = false;
  server_.login_timeout = login_timeout_;
  const bool is_mariadb = candidate_.instance->version.is_mariadb();
  if (reads_grants()) {
    const auto missing = co_await server_.ask(&mysql::ServerControl::missing_grants);
    may_lack_grants_ = !missing || !missing->empty();
  }
  // A login that is late has given up on the credentials query, which would hang again.
  if (checks_account_ && !login_error_.code &&
      (options_.credentials_query.empty() || steady_clock::now() - begun < login_timeout_)) {
    mysql::SourceChange known;
    const auto found = co_await ask_for_account(context_.engine, server_, known);
    trial_login_ = found ? TrialLogin::start(executor_, server_, *known.credentials) : nullptr;
  }
  if (is_mariadb && may_wait_for_replicas(*candidate_.instance)) {
    if (co_await server_.read()) {
      co_await server_.read_log_start();  // which asks only while it has a semi-sync replica
    }
  } else if (is_mariadb) {
    // Without an answer a gap in its binary log shows only when a replica is moved.
    const auto files = co_await server_.ask(&mysql::ServerControl::read_binary_logs);
    if (files && !files->empty()) {
      server_.read_ahead({.state = true});
      const auto purged = co_await server_.ask(&mysql::ServerControl::read_logged_before, files->front());
      purged_ = purged ? *purged : purged_;
    }
  }
  co_await refresh();
  if (is_usable() && (is_resumed_ || is_changed())) {
    find_changes();
  } else if (is_usable()) {
    remember_state();
  }
}

asio::awaitable<void> ReplicaConnection::open_after_hooks() {
  is_resumed_ = was_told_to_stop_ = false;
  touched_ = {};
  const auto prior = before_;
  co_await open();
  const auto* const now = channel();
  if (!is_usable() || now == nullptr || server_.has_restarted()) {
    co_return;
  }
  // A stopped receiver keeps its last error, and would be taken for one that has given up.
  const bool is_stopped_by_hook =
      is_started(prior.sql_thread) && !is_started(now->sql_thread) && now->last_sql_errno == 0;
  if (!is_started(now->io_thread) && (is_stopped_by_hook || prior.io_thread == ThreadState::stopped)) {
    before_.io_thread = ThreadState::stopped;
  }
  if (now->source.is_detached() && prior.source.is_valid() && !prior.source.is_detached()) {
    other_source_ = now->source;
  }
}

asio::awaitable<void> ReplicaConnection::open_slowly() {
  candidate_.is_silent = false;
  login_timeout_ = std::max(login_timeout_, slow_login_timeout);
  co_await open();
}

void ReplicaConnection::remember_state() {
  const auto* from = source_channel(candidate_.state, lost_);
  const bool is_from_lost = from != nullptr && is_from(*from, lost_);
  const auto* measured = candidate_.instance->primary_channel();
  if (is_from_lost) {
    before_.channel = from->name;
  } else if (measured != nullptr) {
    before_.channel = measured->name;
  }
  take_state();
  const auto* now = channel();
  before_.source = now == nullptr ? lost_.key : now->source;
  before_.io_thread = now == nullptr ? ThreadState::none : now->io_thread;
  before_.sql_thread = now == nullptr ? ThreadState::none : now->sql_thread;
  before_.tls = now == nullptr ? std::nullopt : std::optional(now->tls);
  // A stopped receiver is started again if it has used all its retries (ten on MySQL 8.4), or if an interrupted
  // operation has stopped it.
  const bool is_interrupted = is_from_lost && is_started(before_.sql_thread) &&
                              was_left_stopped(candidate_.state, lost_, context_.engine.terms());
  if (before_.io_thread == ThreadState::stopped && (now->last_io_errno != 0 || is_interrupted)) {
    before_.io_thread = ThreadState::other;
  }
  before_.semi_sync_source = candidate_.state.semi_sync.master_enabled;
  before_.semi_sync_wait_count = candidate_.state.semi_sync.master_wait_for_replica_count;
  was_read_only_ = candidate_.state.read_only;
  other_source_ = is_from_lost ? std::nullopt : find_other_source();
}

// The server ids decide, because discovery may know the source by another name than the replica does.
std::optional<InstanceKey> ReplicaConnection::find_other_source() const {
  const auto* measured = candidate_.instance->primary_channel();
  const auto* now = channel();
  if (measured == nullptr || (now != nullptr && now->source == measured->source)) {
    return std::nullopt;
  }
  if (now == nullptr) {
    return InstanceKey();
  }
  const bool is_other_number = now->source_server_id != 0 && now->source_server_id != measured->source_server_id;
  const bool is_other_uuid = !now->source_uuid.empty() && now->source_uuid != measured->source_uuid;
  return is_other_number || is_other_uuid ? std::optional(now->source) : std::nullopt;
}

// Journals of earlier releases lack the semi-sync role.
void ReplicaConnection::find_changes() {
  const auto& role = server_.state.semi_sync;
  before_.semi_sync_source = before_.semi_sync_source.value_or(role.master_enabled);
  before_.semi_sync_wait_count = before_.semi_sync_wait_count.value_or(role.master_wait_for_replica_count);
  touched_ = operations::differences(before_, server_.state);
  touched_.applier = touched_.applier && (channel() == nullptr || !channel()->has_until_condition);
  was_told_to_stop_ = touched_.receiver;
  take_state();
}

InstanceKey ReplicaConnection::name_for(const InstanceKey& source) const {
  return source.is_valid() ? context_.engine.server(source).connect_options().source_name() : source;
}

bool ReplicaConnection::names_source(const InstanceKey& source) const {
  const auto* now = channel();
  return now != nullptr && (now->source == source || now->source == name_for(source));
}

std::optional<InstanceKey> ReplicaConnection::given_source() const {
  const auto* now = channel();
  return touched_.source && now != nullptr ? std::optional(now->source) : std::nullopt;
}

bool ReplicaConnection::is_applying() const noexcept {
  const auto* now = channel();
  return now != nullptr && now->sql_thread == ThreadState::running && now->sql_delay.count() == 0;
}

bool ReplicaConnection::is_master() const noexcept {
  const auto* now = channel();
  const bool replicates = now != nullptr && (is_started(now->io_thread) || now->sql_thread == ThreadState::running);
  return is_usable() && !candidate_.state.read_only && !replicates;
}

// A restart makes a replica writable, too, unless its option file has read_only.
bool ReplicaConnection::is_promoted_by_others() const noexcept {
  const bool has_lost_source = channel() == nullptr && before_.io_thread != ThreadState::none;
  return is_usable() && !is_being_promoted_ && !candidate_.state.read_only &&
         (has_lost_source || (was_read_only_ && !server_.has_restarted()));
}

void ReplicaConnection::add_evidence(JournalEntry& entry) const {
  auto& facts = entry.facts;
  const auto name = key().to_string();
  if (!is_usable()) {
    facts.emplace_back(name + "/trouble", candidate_.trouble);
    return;
  }
  facts.emplace_back(name + "/read_only", candidate_.state.read_only ? "1" : "0");
  facts.emplace_back(name + "/received", candidate_.state.received.to_string());
  if (const auto* now = channel()) {
    facts.emplace_back(name + "/sql_delay", std::to_string(now->sql_delay.count()));
    facts.emplace_back(name + "/relay_log", now->relay_coordinates.to_string());
    facts.emplace_back(name + "/using_gtid", now->auto_position ? "auto_position" : now->mariadb_using_gtid);
  }
}

}  // namespace topology::recovery
