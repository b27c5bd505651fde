// Connects to an old master until it answers, fences it, and then monitors it in one session.
#include "supervisor/fence/old_master_watch.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/error_numbers.hpp"
#include "core/pause.hpp"
#include "detection/refusal_check.hpp"
#include "engine/write_terms.hpp"
#include "operations/events.hpp"
#include "policy/fleet_evidence.hpp"
#include "supervisor/fence/evidence.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/fence/rejoin_options.hpp"
#include "supervisor/state/job_list.hpp"
#include "supervisor/state/lease.hpp"
#include "supervisor/state/record_keeper.hpp"
#include "topology/recovery/fence.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using mysql::ServerControl;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

namespace {

constexpr milliseconds after_rejection{1000};
constexpr milliseconds after_failed_fence{100};
constexpr milliseconds reading_interval{1000};
constexpr milliseconds reading_timeout{2000};
constexpr milliseconds peers_timeout{300};  // for all of them: the server takes writes meanwhile
constexpr std::size_t most_peers = 3;

bool is_rejection(const Error& error) {
  return is_from_server(error) || error.code == Errc::access_denied || error.code == Errc::tls_failed ||
         error.code == Errc::unsupported;
}

}  // namespace

OldMasterWatch::OldMasterWatch(Context& context, DeposedMaster master, CertificateSettlement::Watched watched)
    : context_(context),
      master_(std::move(master)),
      timer_(context_.tasks.executor()),
      certificate_(std::make_shared<CertificateSettlement>(context_.tasks, context_.store, context_.log,
                                                           master_.recovery_uid, watched)) {
  if (!master_.was_master || over_) {
    certificate_->stop();
  }
}

void OldMasterWatch::start() {
  running_ = true;
  context_.tasks.spawn_loop("fencing", [self = shared_from_this()] { return run(self); });
}

void OldMasterWatch::follow(const DeposedMaster& latest) {
  master_.follow(latest);
  certificate_->wake();
}

void OldMasterWatch::retire() {
  over_ = true;
  timer_.cancel();
  certificate_->stop();
}

asio::awaitable<void> OldMasterWatch::release(std::shared_ptr<OldMasterWatch> self, std::string reason) {
  co_await self->settle(Settlement::released, std::move(reason));
}

void OldMasterWatch::end_note() {
  auto& notes = context_.keeper->notes();
  if (const auto note = notes.find(master_.key);
      note != notes.end() && note->second.deposed && note->second.deposed->recovery_uid == master_.recovery_uid) {
    note->second.deposed.reset();
  }
}

bool OldMasterWatch::is_finished() const {
  return over_ && !running_ && !master_.second_writer_since && !certificate_->is_writing() &&
         (context_.is_stopped || !context_.activities.must_wait(Work::old_master_check, master_.cluster_id));
}

// Discovery is asked last, because it may be destroyed once the watches are stopped.
bool OldMasterWatch::may_watch() const {
  return !over_ && !context_.is_stopped && context_.store.leads() &&
         context_.discovery.observation(master_.key) != nullptr;
}

std::optional<Hold> OldMasterWatch::find_hold(Activity activity) const {
  const auto view = context_.view();
  return hold_on(activity, master_.key, intent_at(master_.successor, view, context_.policy));
}

// While its cluster has no new master, a recovery may be promoting this very candidate again.
bool OldMasterWatch::may_change() const {
  return may_watch() && !find_hold(Activity::fence) &&
         (master_.is_replaced || !context_.activities.must_wait(Work::old_master_check, master_.cluster_id));
}

recovery::RejoinOptions OldMasterWatch::options() const {
  return expecting(recovery::RejoinOptions(context_.policy.operations), master_.identities());
}

asio::awaitable<void> OldMasterWatch::pause(milliseconds time) {
  timer_.expires_after(time);
  co_await wait_on(timer_);
}

asio::awaitable<void> OldMasterWatch::run(std::shared_ptr<OldMasterWatch> self) {
  while (self->may_watch()) {
    const auto control = co_await self->connect();
    if (!control) {
      self->set_reading({});
      continue;
    }
    if (co_await self->fence(*control)) {
      self->set_reading({});
      co_await self->monitor(*control);
      self->set_reading({});
    } else if (self->may_watch()) {
      self->certificate_->may_be_running();
      const auto time = self->may_change() ? after_failed_fence : self->attempt_interval_;
      co_await self->pause(time);
    }
  }
  self->running_ = false;
}

asio::awaitable<OldMasterWatch::Control> OldMasterWatch::connect() {
  auto connect_options = options().connect_options(master_.key);
  const auto begun = steady_clock::now();
  const auto deadline = begun + context_.policy.operations.connect_timeout;
  auto connected = co_await ServerControl::connect(context_.tasks.executor(), std::move(connect_options), deadline);
  if (connected) {
    has_lost_address_ = has_stopped_events_ = false;
    login_time_ = std::chrono::ceil<milliseconds>(steady_clock::now() - begun);
    co_return std::move(*connected);
  }
  const auto& error = connected.error();
  const bool is_other_server = error.code == Errc::wrong_server;
  bool is_refused = false;
  if (is_other_server) {
    auto message = error.message();
    co_await handle_other_server(std::move(message));
  } else if (is_rejection(error)) {
    report_error(error.message());
  } else if (error.code == Errc::connection_failed && certificate_->counts_refusals()) {
    is_refused = co_await refuses_connections(master_.key, deadline);
  }
  if (is_refused) {
    certificate_->refused();
  } else {
    certificate_->may_be_running();
  }
  const auto interval =
      is_other_server || is_rejection(error) ? std::max(after_rejection, attempt_interval_) : attempt_interval_;
  const auto time = std::chrono::ceil<milliseconds>(begun + interval - steady_clock::now());
  if (may_watch()) {
    co_await pause(time);
  }
  co_return nullptr;
}

// The old master may still come back under its name, unless a rebuilt server has taken that name in the cluster.
asio::awaitable<void> OldMasterWatch::handle_other_server(std::string error) {
  const auto name = master_.key.to_string();
  certificate_->lost_address();
  if (!std::exchange(has_lost_address_, true)) {
    context_.log.warning({.instance = name}, "not fencing {}: {}; waiting for the old master", name, error);
  }
  const auto observation = may_watch() ? context_.discovery.observation(master_.key) : nullptr;
  const bool is_measured = observation && observation->instance && observation->check.last_check_valid;
  if (is_measured && follows_its_cluster(observation->instance->channels)) {
    auto reason = name + " was rebuilt and replicates from its cluster again";
    co_await settle(Settlement::rejoined, std::move(reason));
  }
}

asio::awaitable<bool> OldMasterWatch::fence(ServerControl& control) {
  auto deadline = steady_clock::now() + reading_timeout;
  FenceEvidence evidence(control);
  if (!certificate_->is_over()) {
    co_await evidence.begin(deadline);
  }
  auto state = co_await control.read_state(deadline);
  if (state && state->read_only && must_end_earlier_sessions()) {
    co_await end_earlier_sessions(control);
    if (must_end_earlier_sessions()) {
      co_return false;
    }
    deadline = steady_clock::now() + reading_timeout;
    state = co_await control.read_state(deadline);
  }
  if (state && state->read_only && must_stop_events(*state)) {
    co_await stop_events();
    deadline = steady_clock::now() + reading_timeout;
    state = co_await control.read_state(deadline);
  }
  if (!state || !may_watch()) {
    co_return false;
  }
  const auto name = master_.key.to_string();
  if (recovery::refuses_writes(*state) || (state->read_only && is_copy())) {  // super_read_only would fail a CLONE
    context_.log.info({.instance = name}, "old master {} answers and is read-only", name);
    FencedMaster found{
        .state = *state, .read_at = std::chrono::system_clock::now(), .bypass_count = state->semi_sync.bypass_count()};
    co_await settle_certificate(control, std::move(found));
    co_return true;
  }
  if (!state->read_only) {
    reading_ = {Need::fence};
    certificate_->may_be_running();
  }
  if (!may_change()) {
    co_return false;
  }
  const auto lease = std::make_shared<Lease>(context_.store);
  const bool leads = co_await lease->may_act();
  control.hold_lease([lease] { return lease->may_act(); });
  const bool restored = co_await is_master_again(*state);
  if (!leads || !may_change()) {
    co_return false;
  }
  if (restored) {
    auto reason = name + " was made the master again: " + master_.successor.to_string() +
                  ", or a server that followed that one, replicates from it";
    co_await settle(Settlement::released, std::move(reason));
    co_return false;
  }
  auto limit = steady_clock::now() + reading_timeout;
  co_await evidence.before_fence(*state, limit);
  auto connect_options = options().connect_options(master_.key);
  const auto fenced = co_await recovery::fence(control, std::move(connect_options));
  if (!fenced) {
    report_error(fenced.error().message());
    co_return false;
  }
  if (!fenced->trouble.empty()) {
    context_.log.warning({.instance = name}, "cannot end all client sessions on {}: {}", name, fenced->trouble);
  }
  context_.log.warning({.instance = name}, "old master {} answers and is read-only now; {} client sessions were ended",
                       name, fenced->ended_sessions);
  last_error_.clear();
  if (must_stop_events(*state)) {
    co_await stop_events();
  }
  limit = steady_clock::now() + context_.policy.operations.statement_timeout;
  auto fenced_master = co_await evidence.after_fence(*state, *fenced, limit);
  co_await settle_certificate(control, std::move(fenced_master));
  co_return true;
}

// The sessions of a running operation or copy are still needed.
bool OldMasterWatch::must_end_earlier_sessions() const {
  return !has_ended_earlier_sessions_ && may_change() && !is_copy() && !context_.jobs->changes(master_.key);
}

// A server that was lost during its promotion may still execute the read_only = 0 that was sent to it, and monitor()
// would take that for the decision of an operator. Each ServerControl holds a named lock, which tells its session from
// those of other programs with the same account. A killed session may finish its statement while it is listed.
asio::awaitable<void> OldMasterWatch::end_earlier_sessions(ServerControl& control) {
  const std::string question =
      "SELECT ID FROM information_schema.processlist WHERE ID < CONNECTION_ID() "
      "AND IS_USED_LOCK(CONCAT('orchestrator-', ID)) = ID "
      "AND USER = LEFT(USER(), CHAR_LENGTH(USER()) - LOCATE('@', REVERSE(USER())))";
  const auto sessions = co_await control.select(question, question, steady_clock::now() + reading_timeout);
  auto ended = sessions ? Result<void>() : sessions.error();
  for (std::size_t at = 0; ended && at < sessions->size() && must_end_earlier_sessions(); ++at) {
    const auto id = sessions->row(at).number<std::uint64_t>("ID").value_or(0);
    const auto deadline = steady_clock::now() + reading_timeout;
    ended = co_await control.end_session(id, deadline);
    while (ended) {
      const auto is_listed = co_await control.has_session(id, deadline);
      if (is_listed && !*is_listed) {
        break;
      }
      ended = is_listed ? ended : is_listed.error();
      co_await pause_for(milliseconds(2));
    }
  }
  has_ended_earlier_sessions_ = ended && must_end_earlier_sessions();
  if (!ended) {
    report_error(ended.error().message());
  }
}

// MySQL's super_read_only stops events. Until the server is replaced, a recovery may make it the master again.
bool OldMasterWatch::must_stop_events(const ServerState& state) const {
  return state.version.is_mariadb() && state.event_scheduler && !has_stopped_events_ && master_.is_replaced &&
         may_change() && !context_.jobs->changes(master_.key);
}

asio::awaitable<void> OldMasterWatch::stop_events() {
  has_stopped_events_ = true;
  operations::Options settings;
  static_cast<recovery::RejoinOptions&>(settings) = options();
  operations::Ports ports;
  ports.may_act = [lease = std::make_shared<Lease>(context_.store)] { return lease->may_act(); };
  operations::Operation operation(context_.tasks.executor(), {}, std::make_shared<const Topology>(),
                                  std::move(settings), std::move(ports));
  auto& server = operation.server(master_.key);
  auto done = co_await server.read();
  if (done) {
    done = co_await operations::stop_events(operation, server);
  }
  if (!done) {
    context_.log.error({.instance = master_.key.to_string()},
                       "cannot stop the scheduled events of old master {}: {}; they may write despite read_only",
                       master_.key, operations::text_of(done.error()));
  }
}

// Once it replicates from its cluster, its transactions no longer tell what it had.
asio::awaitable<void> OldMasterWatch::settle_certificate(ServerControl& control, FencedMaster master) {
  if (!may_watch() || is_copy() || follows_its_cluster(master.state.channels)) {
    co_return;
  }
  master.has_outside_source = context_.keeper->outside_source(master_.key).has_value();
  if (!master.was_writable && !certificate_->is_over()) {
    const auto deadline = steady_clock::now() + reading_timeout;
    auto login = options().connect_options(master_.key);
    master.crashed_log_start = co_await find_crashed_log(control, master.state, std::move(login), deadline);
    master.was_shut_down = co_await has_started_after_shutdown(control, deadline);
  }
  certificate_->fenced(std::move(master), options().connect_options(master_.key));
}

asio::awaitable<bool> OldMasterWatch::is_master_again(const ServerState& state) {
  // A writer that was lost during its promotion returns with its former source.
  const auto is_unfinished = [this](const ClusterRecord& record) {
    return record.last_writer() != master_.key && (record.successor || record.has_former_source);
  };
  if (may_watch() && context_.keeper->find(master_.successor) &&
      (state.read_only || is_unfinished(context_.view().record_of(master_.cluster_id)))) {
    co_return false;
  }
  auto peers = master_.followers;
  peers.insert(peers.begin(), master_.successor);
  peers.resize(std::min(peers.size(), most_peers));
  const auto deadline = steady_clock::now() + std::max(peers_timeout, 2 * login_time_);
  for (const auto& peer : peers) {
    auto connect_options = options().connect_options(peer);
    const auto connected =
        co_await ServerControl::connect(context_.tasks.executor(), std::move(connect_options), deadline);
    if (!connected) {
      continue;
    }
    const auto theirs = co_await (*connected)->read_state(deadline);
    if (!theirs) {
      continue;
    }
    // Co-masters replicate from each other whichever is the master.
    const auto is_from_peer = [&](const ReplicationChannel& channel) {
      return channel.source_server_id == theirs->server_id ||
             (may_watch() && context_.discovery.resolved(channel.source) == peer);
    };
    if (!theirs->read_only && std::ranges::any_of(state.channels, is_from_peer)) {
      co_return false;
    }
    co_return std::any_of(theirs->channels.begin(), theirs->channels.end(), [&](const ReplicationChannel& channel) {
      // Until a receiver has connected, the id that it shows may be that of its former source.
      return (is_started(channel.io_thread) && may_watch() &&
              context_.discovery.resolved(channel.source) == master_.key) ||
             (channel.io_thread == ThreadState::running && channel.source_server_id == state.server_id);
    });
  }
  co_return false;
}

asio::awaitable<void> OldMasterWatch::monitor(ServerControl& control) {
  auto deadline = steady_clock::now() + reading_timeout;
  auto state = co_await control.read_state(deadline);
  while (state && may_watch()) {
    const auto name = master_.key.to_string();
    const bool is_final = !context_.jobs->changes(master_.key);  // a detachment that fails is undone
    has_left_ = has_left_ || (is_final && std::ranges::none_of(state->channels, [](const ReplicationChannel& channel) {
                                return is_started(channel.io_thread) && !channel.source.is_detached();
                              }));
    if (is_final && reading_.need == Need::detachment &&
        std::ranges::any_of(state->channels, &InstanceKey::is_detached, &ReplicationChannel::source)) {
      auto message =
          std::exchange(reading_, {}).reason + ". It is detached; reattach-replica-master-host accepts the difference";
      has_left_ = true;
      co_await report_divergence(std::move(message));
    }
    const bool is_back = co_await has_rejoined(*state);
    if (!may_watch()) {
      co_return;
    }
    if (is_back) {
      auto reason = name + " replicates from its cluster again";
      co_await settle(Settlement::rejoined, std::move(reason));
      co_return;
    }
    if (!state->read_only && !master_.is_replaced &&
        context_.activities.must_wait(Work::old_master_check, master_.cluster_id)) {
      co_return;  // the recovery may have promoted it
    }
    if (!state->read_only) {
      auto reason =
          name + " was made writable by somebody, although " + master_.successor.to_string() + " has taken its place";
      co_await settle(Settlement::released, std::move(reason));
      co_return;
    }
    if (must_stop_events(*state)) {
      co_await stop_events();
    }
    if (!may_watch()) {
      co_return;
    }
    const auto is_on_its_way = [this](const ReplicationChannel& channel) {
      return channel.io_thread == ThreadState::other && channel.sql_thread == ThreadState::running &&
             !proves_alive(channel.last_io_errno) && context_.discovery.resolved(channel.source) == master_.successor;
    };
    if (!follows_its_cluster(state->channels) && !context_.jobs->changes(master_.key)) {
      set_reading({.need = Need::rejoin, .is_connecting = std::ranges::any_of(state->channels, is_on_its_way)});
    }
    co_await pause(reading_interval);
    deadline = steady_clock::now() + reading_timeout;
    state = co_await control.read_state(deadline);
  }
}

void OldMasterWatch::set_reading(OldMasterReading reading) {
  const bool is_news = reading.need != reading_.need && reading.need != Need::nothing;
  reading_ = std::move(reading);
  if (is_news && may_watch()) {
    context_.wake();
  }
}

asio::awaitable<void> OldMasterWatch::settle(Settlement settlement, std::string message) {
  over_ = true;
  end_note();
  context_.fence_list->record_settlement(master_);
  auto step = settlement_remark(master_, settlement, message);
  co_await record(std::move(step));  // until then a restart or a new leader would fence it again
  if (settlement == Settlement::rejoined) {
    context_.log.info({.instance = master_.key.to_string()}, "{}", message);
  } else {
    context_.log.warning({.instance = master_.key.to_string()}, "{}; it is no longer watched", message);
  }
}

asio::awaitable<void> OldMasterWatch::record(RecoveryStep step) {
  while (!context_.is_stopped) {
    std::vector<Command> commands;
    commands.emplace_back(RecordRecoveryStep{step});
    const auto answers = co_await context_.store.apply(std::move(commands));
    if (answers) {
      co_return;
    }
    context_.log.warning({.instance = master_.key.to_string()},
                         "cannot record the state of old master {}: {}; retrying", master_.key.to_string(),
                         answers.error().message());
    co_await pause(reading_interval);
  }
}

void OldMasterWatch::report_error(const std::string& message) {
  if (message != last_error_) {
    context_.log.error({.instance = master_.key.to_string()},
                       "cannot fence old master {}: {}; it may still accept writes; retrying", master_.key.to_string(),
                       message);
    last_error_ = message;
  }
}

}  // namespace topology::supervisor
