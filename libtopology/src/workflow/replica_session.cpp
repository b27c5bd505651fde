// Statements in the order that keeps relay logs (tried on real servers: docs/explanation/failover.md).
#include "workflow/replica_session.hpp"

#include <algorithm>
#include <chrono>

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
                               const RecoveryOptions& options)
    : executor_(std::move(executor)), contender_(std::move(contender)), lost_(lost), options_(options) {
  before_.key = key();
  if (contender_.instance->server_id != 0) {
    before_.identity = identity_of(*contender_.instance);
  }
  contender_.state.key = key();
}

void ReplicaSession::resume(JournaledReplica before) {
  before_ = std::move(before);
  is_resumed_ = before_.source.is_valid();
}

void ReplicaSession::exclude(std::string reason) {
  contender_.trouble = std::move(reason);
  is_excluded_ = true;
}

mysql::Deadline ReplicaSession::statement_deadline() const {
  return steady_clock::now() + options_.statement_timeout;
}

// A receiver that looks up the name of its source cannot be interrupted, and a silent name server keeps it for long.
mysql::Deadline ReplicaSession::stop_deadline() const {
  constexpr std::chrono::seconds look_up_limit{30};
  const auto* now = channel();
  const bool is_connecting = now != nullptr && now->io_thread == ThreadState::other;
  return is_connecting ? std::max(statement_deadline(), steady_clock::now() + look_up_limit) : statement_deadline();
}

const ReplicationChannel* ReplicaSession::channel() const noexcept {
  const auto& channels = contender_.state.channels;
  const auto found = std::ranges::find(channels, before_.channel, &ReplicationChannel::name);
  return found == channels.end() ? nullptr : &*found;
}

mysql::SourceChange ReplicaSession::change_to(InstanceKey source) const {
  mysql::SourceChange change;
  change.channel = before_.channel;
  change.source = std::move(source);
  change.threads = running_threads(before_);
  return change;
}

// ---- Session and state ---------------------------------------------------------------------------------------------

ReplicaSession::Done ReplicaSession::connect() {
  auto options = options_.connect_options(key());
  const auto deadline = steady_clock::now() + options_.connect_timeout;
  auto connected = co_await mysql::ServerControl::connect(executor_, std::move(options), deadline);
  if (!connected) {
    co_return connected.error();
  }
  control_ = std::move(*connected);
  control_->set_liveness_interval(options_.connect_timeout);
  co_return Result<void>();
}

ReplicaSession::Done ReplicaSession::reconnect() {
  if (control_ != nullptr && control_->is_alive()) {
    co_return Result<void>();
  }
  const auto connected = co_await connect();
  if (!connected) {
    co_return connected;
  }
  const auto ended = co_await end_earlier_sessions();
  co_return ended;
}

asio::awaitable<void> ReplicaSession::refresh() {
  const auto deadline = statement_deadline();
  auto state = co_await control_->read_state(deadline);
  if (state) {
    contender_.state = std::move(*state);
    contender_.state.semi_sync.master_enabled |= semi_sync_off_;  // by its own settings
  } else if (!is_excluded_) {
    contender_.trouble = state.error().message();
  }
}

std::chrono::sys_seconds ReplicaSession::server_start() const {
  return std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now()) - contender_.state.uptime;
}

// A statement of theirs may still be under way. After a restart of the server their numbers belong to others.
ReplicaSession::Done ReplicaSession::end_earlier_sessions() {
  constexpr std::chrono::seconds tolerance{5};
  const auto sessions = std::exchange(before_.sessions, {control_->connection_id()});
  const auto restarted = server_start() > before_.started + tolerance;
  const auto deadline = statement_deadline();
  for (const auto session : sessions) {
    if (restarted || session == control_->connection_id()) {
      continue;
    }
    const auto ended = co_await control_->end_session(session, deadline);
    if (!ended) {
      co_return ended;
    }
  }
  co_return Result<void>();
}

asio::awaitable<void> ReplicaSession::open() {
  if (!is_excluded_) {
    contender_.trouble.clear();
  }
  auto done = co_await connect();
  if (done) {
    co_await refresh();
  }
  if (done && is_usable()) {
    const bool has_earlier = !before_.sessions.empty();
    done = co_await end_earlier_sessions();
    before_.started = server_start();
    if (done && has_earlier) {
      co_await refresh();
    }
  }
  if (!done) {
    contender_.trouble = done.error().message();
  } else if (is_usable() && (is_resumed_ || is_changed())) {
    find_changes();
  } else if (is_usable()) {
    remember_state();
  }
}

// A source may be known to the replica by another name than to us; its number or UUID tells.
bool ReplicaSession::is_from_lost(const ReplicationChannel& channel) const {
  if (channel.source == lost_.key) {
    return true;
  }
  const auto* master = lost_.instance.get();
  return master != nullptr && ((channel.source_server_id != 0 && channel.source_server_id == master->server_id) ||
                               (!channel.source_uuid.empty() && channel.source_uuid == master->server_uuid));
}

void ReplicaSession::remember_state() {
  const auto& channels = contender_.state.channels;
  const auto from_lost = std::ranges::find_if(channels, [&](const auto& each) { return is_from_lost(each); });
  const auto* measured = contender_.instance->primary_channel();
  if (from_lost != channels.end()) {
    before_.channel = from_lost->name;
  } else if (measured != nullptr) {
    before_.channel = measured->name;
  }
  const auto* now = channel();
  before_.source = now == nullptr ? lost_.key : now->source;
  before_.io_thread = now == nullptr ? ThreadState::none : now->io_thread;
  before_.sql_thread = now == nullptr ? ThreadState::none : now->sql_thread;
  before_.tls = now == nullptr ? std::nullopt : std::optional(now->tls);
  other_source_ = from_lost == channels.end() ? find_other_source() : std::nullopt;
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
  auto facts = journal_facts(before_);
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

// ---- Threads -------------------------------------------------------------------------------------------------------

// MariaDB deletes unapplied relay logs when a thread starts while both are stopped.
std::string ReplicaSession::loss_by_starting() const {
  const auto* now = channel();
  const auto& state = contender_.state;
  const bool both_stopped = now != nullptr && !is_started(now->io_thread) && now->sql_thread != ThreadState::running;
  if (!state.version.is_mariadb() || !both_stopped || state.executed.contains(state.received)) {
    return {};
  }
  return "both replication threads are stopped, and starting one would delete what it has received and not applied";
}

ReplicaSession::Done ReplicaSession::start_applier() {
  const auto loss = loss_by_starting();
  if (!loss.empty()) {
    co_return make_error(Errc::canceled, key().to_string() + ": " + loss);
  }
  const auto deadline = statement_deadline();
  const auto started = co_await control_->start_applier(before_.channel, deadline);
  if (started) {
    applier_ = before_.sql_thread == ThreadState::running ? Applier::as_before : Applier::started;
  }
  co_return started;
}

ReplicaSession::Done ReplicaSession::stop_receiver() {
  frozen_ = is_started(before_.io_thread);  // also when the answer does not come: the server may have stopped it
  const auto deadline = stop_deadline();
  const auto stopped = co_await control_->stop_receiver(before_.channel, deadline);
  if (stopped) {
    co_await refresh();
  }
  co_return stopped;
}

ReplicaSession::Done ReplicaSession::start_receiver() {
  const auto loss = loss_by_starting();
  if (!loss.empty()) {
    co_return make_error(Errc::canceled, key().to_string() + ": " + loss);
  }
  const auto deadline = statement_deadline();
  const auto started = co_await control_->start_receiver(before_.channel, deadline);
  frozen_ = frozen_ && !started;
  co_return started;
}

asio::awaitable<void> ReplicaSession::freeze() {
  const auto* now = channel();
  if (!is_usable() || !is_applying() || !is_started(now->io_thread)) {
    co_return;
  }
  const auto stopped = co_await stop_receiver();
  if (!stopped) {
    contender_.trouble = stopped.error().message();
  }
}

ReplicaSession::Done ReplicaSession::thaw() {
  auto done = co_await reconnect();
  if (!done) {
    co_return done;
  }
  co_await refresh();
  const auto restored = co_await restore_semi_sync();
  if (moved_) {
    auto back = change_to(before_.source);
    const auto deadline = statement_deadline();
    done = co_await control_->change_source(std::move(back), deadline);
    moved_ = moved_ && !done;
    frozen_ = frozen_ && !done;
    co_return done ? restored : done;
  }
  if (applier_ == Applier::stopped) {
    done = co_await start_applier();
    co_await refresh();
  }
  if (done && frozen_) {
    done = co_await start_receiver();
  }
  if (done && applier_ == Applier::started) {
    const auto deadline = statement_deadline();
    done = co_await control_->stop_applier(before_.channel, deadline);
    applier_ = done ? Applier::as_before : applier_;
  }
  co_return done ? restored : done;
}

ReplicaSession::Done ReplicaSession::stop_replication() {
  const auto deadline = stop_deadline();
  const auto stopped = co_await control_->stop_replication(before_.channel, deadline);
  frozen_ = is_started(before_.io_thread);
  applier_ = before_.sql_thread == ThreadState::running ? Applier::stopped : Applier::as_before;
  co_return stopped;
}

}  // namespace topology::recovery
