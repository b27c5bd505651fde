// The session with one replica, and what is known of it.
#include "operations/failover/replica_session.hpp"

#include <algorithm>
#include <chrono>

#include "recovery/following.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

mysql::ThreadsAfterChange running_threads(const JournaledReplica& before) noexcept {
  using Threads = mysql::ThreadsAfterChange;
  const bool applies = before.sql_thread == ThreadState::running;
  if (is_started(before.io_thread)) {
    return applies ? Threads::both : Threads::receiver;
  }
  return applies ? Threads::applier : Threads::none;
}

}  // namespace

ReplicaSession::ReplicaSession(asio::any_io_executor executor, Contender contender, const LostMaster& lost,
                               const RecoveryOptions& options, RecoveryContext& context)
    : executor_(std::move(executor)),
      contender_(std::move(contender)),
      lost_(lost),
      options_(options),
      context_(context),
      server_(context.engine.server(key())) {
  before_.key = key();
  if (contender_.instance->server_id != 0) {
    before_.identity = identity_of(*contender_.instance);
    server_.expect(*before_.identity);
  }
  contender_.state.key = key();
}

void ReplicaSession::resume(JournaledReplica before) {
  before.identity = before.identity ? before.identity : before_.identity;
  before_ = std::move(before);
  if (before_.identity) {
    server_.expect(*before_.identity);
  }
  server_.journaled.sessions = before_.sessions;
  server_.journaled.started = before_.started;
  is_resumed_ = before_.source.is_valid();
  contender_.is_silent = contender_.is_silent || !is_resumed_;  // the other program has waited for it in vain
}

void ReplicaSession::set_trouble(const Error& error) {
  constexpr unsigned shutting_down = 1053;
  contender_.trouble = error.message();
  const bool refuses = is_from_server(error) && error.number != shutting_down && error.code != Errc::connection_lost;
  unread_ = refuses ? Unread::alive : error.code == Errc::timeout ? Unread::silent : Unread::gone;
}

void ReplicaSession::end_stall() noexcept {
  if (std::exchange(stalled_at_, std::nullopt)) {
    contender_.blocked_by.clear();
  }
}

asio::awaitable<void> ReplicaSession::fail(std::string reason) {
  contender_.failure = std::move(reason);
  co_await refresh();
}

mysql::Deadline ReplicaSession::statement_deadline() const {
  return steady_clock::now() + options_.statement_timeout;
}

// A receiver that looks up the name of its source cannot be interrupted, and a silent name server keeps it for long.
std::chrono::milliseconds ReplicaSession::stop_timeout() const {
  constexpr std::chrono::milliseconds look_up_limit{30'000};
  const auto* now = channel();
  const bool is_connecting = now != nullptr && now->io_thread == ThreadState::other;
  return is_connecting ? std::max(options_.statement_timeout, look_up_limit) : options_.statement_timeout;
}

const ReplicationChannel* ReplicaSession::channel() const noexcept {
  return contender_.state.channel(before_.channel);
}

mysql::SourceChange ReplicaSession::change_to(InstanceKey source) const {
  mysql::SourceChange change;
  change.channel = before_.channel;
  change.source = std::move(source);
  change.threads = running_threads(before_);
  return change;
}

// ---- Session and state ---------------------------------------------------------------------------------------------

ReplicaSession::Done ReplicaSession::change(mysql::Change change, std::optional<std::chrono::milliseconds> timeout) {
  // A slow login must not use up the time of the statement.
  if (!server_.is_connected()) {
    const auto turn = co_await server_.take_turn();
    if (!turn) {
      co_return turn.error();
    }
  }
  const auto deadline = steady_clock::now() + timeout.value_or(options_.statement_timeout);
  const auto done = co_await context_.engine.attempt(server_, std::move(change), deadline);
  co_return done;
}

asio::awaitable<void> ReplicaSession::refresh() {
  const auto deadline = statement_deadline();
  const auto read = co_await server_.read();
  if (read) {
    take_state();
    co_return;
  }
  set_trouble(read.error());
  // On a silent host the statement ends early, after a second login has timed out.
  if (steady_clock::now() >= deadline && options_.statement_timeout > 2 * login_timeout_) {
    unread_ = Unread::alive;
  }
}

void ReplicaSession::take_state() {
  contender_.state = server_.state;
  contender_.state.purged = contender_.state.purged.united(purged_);
  if (semi_sync_changed_) {
    contender_.state.semi_sync.master_enabled = before_.semi_sync_source.value_or(false);
    contender_.state.semi_sync.master_wait_for_replica_count = wait_count_before_;
  }
  for (auto& each : contender_.state.channels) {
    if (each.name == before_.channel && each.read_coordinates == partial_end_ && !is_started(each.io_thread)) {
      each.read_coordinates = each.exec_coordinates;
    }
  }
  if (const auto* now = channel(); stalled_at_ && now != nullptr && now->exec_coordinates != *stalled_at_) {
    end_stall();
  }
}

std::chrono::sys_seconds ReplicaSession::server_start() const {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) - contender_.state.uptime;
}

asio::awaitable<void> ReplicaSession::open() {
  constexpr std::chrono::milliseconds silent_limit{300};
  contender_.trouble.clear();
  server_.login_timeout = contender_.is_silent ? std::min(silent_limit, login_timeout_) : login_timeout_;
  server_.renew_session();
  bool is_mariadb = false;
  {
    const auto turn = co_await server_.take_turn();
    if (!turn) {
      set_trouble(turn.error());
      co_return;
    }
    is_mariadb = (*turn)->version().is_mariadb();
  }
  contender_.is_silent = false;
  server_.login_timeout = login_timeout_;
  if (is_mariadb) {
    // Without an answer a gap in its binary log shows only when a replica is moved.
    const auto purged = co_await server_.ask(&mysql::ServerControl::read_purged);
    purged_ = purged ? *purged : purged_;
  }
  co_await refresh();
  if (is_usable() && (is_resumed_ || is_changed())) {
    find_changes();
  } else if (is_usable()) {
    remember_state();
  }
}

asio::awaitable<void> ReplicaSession::open_slowly() {
  contender_.is_silent = false;
  login_timeout_ = std::max(login_timeout_, slow_login_timeout);
  co_await open();
}

void ReplicaSession::remember_state() {
  const auto* from = source_channel(contender_.state, lost_);
  const bool is_from_lost = from != nullptr && is_from(*from, lost_);
  const auto* measured = contender_.instance->primary_channel();
  if (is_from_lost) {
    before_.channel = from->name;
  } else if (measured != nullptr) {
    before_.channel = measured->name;
  }
  const auto* now = channel();
  before_.source = now == nullptr ? lost_.key : now->source;
  before_.io_thread = now == nullptr ? ThreadState::none : now->io_thread;
  before_.sql_thread = now == nullptr ? ThreadState::none : now->sql_thread;
  before_.tls = now == nullptr ? std::nullopt : std::optional(now->tls);
  // Nobody chose to stop a receiver that has given up, as that of MySQL 8.4 does after ten attempts.
  if (before_.io_thread == ThreadState::stopped && now->last_io_errno != 0) {
    before_.io_thread = ThreadState::other;
  }
  before_.semi_sync_source = contender_.state.semi_sync.master_enabled;
  wait_count_before_ = contender_.state.semi_sync.master_wait_for_replica_count;
  other_source_ = is_from_lost ? std::nullopt : find_other_source();
}

// The numbers decide: discovery may have given the measured source another name than the replica does.
std::optional<InstanceKey> ReplicaSession::find_other_source() const {
  const auto* measured = contender_.instance->primary_channel();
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

// What the replica was at first, compared with what it is now.
void ReplicaSession::find_changes() {
  const auto* now = channel();
  const bool applies_now = now != nullptr && now->sql_thread == ThreadState::running;
  const bool applied = before_.sql_thread == ThreadState::running;
  frozen_ = is_started(before_.io_thread) && !(now != nullptr && is_started(now->io_thread));
  applier_ = applied == applies_now ? Applier::as_before : applied ? Applier::stopped : Applier::started;
  moved_ = now == nullptr || now->source != before_.source;
  auto& role = contender_.state.semi_sync;
  if (!semi_sync_changed_) {
    before_.semi_sync_source = before_.semi_sync_source.value_or(role.master_enabled);
    wait_count_before_ = role.master_wait_for_replica_count;
    semi_sync_changed_ = role.master_enabled != *before_.semi_sync_source;
    role.master_enabled = *before_.semi_sync_source;
  }
}

bool ReplicaSession::names_source(const InstanceKey& source) const noexcept {
  const auto* now = channel();
  return now != nullptr && now->source == source;
}

std::optional<InstanceKey> ReplicaSession::given_source() const {
  const auto* now = channel();
  return moved_ && now != nullptr ? std::optional(now->source) : std::nullopt;
}

bool ReplicaSession::is_applying() const noexcept {
  const auto* now = channel();
  return now != nullptr && now->sql_thread == ThreadState::running && now->sql_delay.count() == 0;
}

bool ReplicaSession::is_opened() const noexcept {
  const auto* now = channel();
  const bool replicates = now != nullptr && (is_started(now->io_thread) || now->sql_thread == ThreadState::running);
  return is_usable() && !contender_.state.read_only && !replicates;
}

std::vector<std::pair<std::string, std::string>> ReplicaSession::facts() const {
  auto journaled = before_;
  journaled.sessions = server_.journaled.sessions;
  journaled.started = server_.journaled.started;
  auto facts = journal_facts(journaled);
  const auto name = key().to_string();
  if (!is_usable()) {
    facts.emplace_back(name + "/trouble", contender_.trouble);
    return facts;
  }
  facts.emplace_back(name + "/read_only", contender_.state.read_only ? "1" : "0");
  facts.emplace_back(name + "/received", contender_.state.received.to_string());
  if (const auto* now = channel()) {
    facts.emplace_back(name + "/sql_delay", std::to_string(now->sql_delay.count()));
    facts.emplace_back(name + "/relay_log", now->relay_coordinates.to_string());
    facts.emplace_back(name + "/using_gtid", now->auto_position ? "auto_position" : now->mariadb_using_gtid);
  }
  return facts;
}

}  // namespace topology::recovery
