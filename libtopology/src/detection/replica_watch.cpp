// Asks a replica again and again, at the pace that the suspicion sets.
#include "detection/replica_watch.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "detection/contact.hpp"
#include "mysql/decode.hpp"
#include "mysql/dialect.hpp"

namespace topology {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::milliseconds usual_interval{5000};
// A replica without its master is back any moment, and its next loss counts only when that was seen.
constexpr std::chrono::milliseconds idle_interval{1000};
constexpr std::chrono::milliseconds answer_limit{1000};
constexpr std::chrono::milliseconds shortest_connect_limit{300};
// For a replica that still answers a second connection.
constexpr std::chrono::milliseconds restart_limit{5000};

}  // namespace

ReplicaWatch::ReplicaWatch(std::shared_ptr<DetectionContext> context, InstanceKey key, InstanceKey master,
                           std::function<void()> on_answer)
    : context_(std::move(context)),
      key_(std::move(key)),
      master_(std::move(master)),
      on_answer_(std::move(on_answer)),
      turn_(context_->executor),
      interval_(usual_interval) {}

void ReplicaWatch::start() {
  context_->tasks.spawn_loop("replica watch", [self = shared_from_this()] { return run(self); });
}

void ReplicaWatch::retire() {
  retired_ = true;
  turn_.cancel();
}

void ReplicaWatch::know_master(std::uint32_t server_id, const std::vector<InstanceKey>& other_names,
                               Clock::duration connect_time) {
  master_connect_time_ = connect_time;
  if (server_id != server_id_ || other_names != other_names_) {
    other_names_ = other_names;
    server_id_ = server_id;
    look_now();
  }
}

void ReplicaWatch::look_now() {
  wanted_again_ = true;
  turn_.cancel();
}

ReplicaWatch::Clock::duration ReplicaWatch::age() const noexcept {
  return suspected_ ? Clock::now() - *suspected_ : Clock::duration(0);
}

// The way from the replica to its master is no longer than that by way of this node.
ReplicaWatch::Clock::duration ReplicaWatch::connect_limit() const noexcept {
  return std::max<Clock::duration>(shortest_connect_limit, 2 * (master_connect_time_ + connect_time_));
}

void ReplicaWatch::begin_suspicion(Clock::time_point began) {
  suspected_ = began;
  fresh_since_ = Clock::now();
  reconnected_.reset();
  reconnect_wanted_.reset();
  reconnect_if_waiting_ = false;
  has_missed_verdict_ = false;
  memory_.begin_suspicion(connect_limit());
  look_now();
}

void ReplicaWatch::end_suspicion(ReplicaReconnect reconnect) {
  suspected_.reset();
  is_receiver_stuck_ = false;
  interval_ = usual_interval;
  reconnect_wanted_.reset();
  reconnect_if_waiting_ = reconnect == ReplicaReconnect::when_in_doubt;
  look_now();
}

void ReplicaWatch::ask_anew() {
  fresh_since_ = Clock::now();
  memory_.ask_anew();
  look_now();
}

// Nothing is decided while its IO thread is being restarted: a recovery would stop the thread at the same time. Nor
// until the attempt that follows has ended, which would otherwise count as a connection to the master.
ReplicaTestimony ReplicaWatch::testimony() const {
  return {
      .key = key_,
      .word = restarting_ || is_reconnecting() ? ReplicaTestimony::Word::not_asked : memory_.word(),
      .tried_again = memory_.tried_again(),
      .cannot_reconnect = channel_ && (is_receiver_stuck_ || !can_restart_receiver(version_, *channel_) || is_held())};
}

bool ReplicaWatch::is_held() const {
  return context_->may_restart &&
         !context_->may_restart(master_, key_, suspected_ ? RestartPurpose::test : RestartPurpose::reconnection);
}

bool ReplicaWatch::can_reconnect() const {
  return !reconnected_ && !reconnect_wanted_ && channel_ && session_ && can_restart_receiver(version_, *channel_) &&
         !is_held();
}

void ReplicaWatch::reconnect(Reconnect how) {
  reconnect_wanted_ = how;
  reconnected_ = Clock::now();
  look_now();
}

void ReplicaWatch::reconnect_if_waiting() {
  reconnect_if_waiting_ = true;
  look_now();
}

void ReplicaWatch::leave_alone() noexcept {
  reconnect_wanted_.reset();
  start_owed_.clear();
  const bool is_silent = memory_.word() == ReplicaTestimony::Word::silent;
  has_missed_verdict_ = is_silent || memory_.word() == ReplicaTestimony::Word::connected;
  if (is_silent) {
    reconnected_.reset();
  }
}

bool ReplicaWatch::is_reconnecting() const noexcept {
  return reconnected_ && memory_.word() == ReplicaTestimony::Word::connected && channel_ &&
         channel_->io_thread == ThreadState::other && Clock::now() - *reconnected_ < restart_limit + connect_limit();
}

std::optional<ReplicaWatch::Clock::duration> ReplicaWatch::reconnecting_for() const noexcept {
  return reconnected_ ? std::optional(Clock::now() - *reconnected_) : std::nullopt;
}

asio::awaitable<void> ReplicaWatch::run(std::shared_ptr<ReplicaWatch> self) {
  while (!self->retired_) {
    self->wanted_again_ = false;
    if (self->reconnect_wanted_ && self->is_held()) {  // since it was wanted
      self->reconnect_wanted_.reset();
      self->reconnected_.reset();
    }
    if (self->reconnect_wanted_ && self->session_) {
      co_await self->restart_receiver();
    }
    co_await self->finish_restart();
    const auto loan = std::exchange(self->wanted_loan_, {}).lock();
    co_await self->look();
    if (loan) {
      *loan = {std::move(self->session_), true};
    }
    if (!self->retired_ && !self->wanted_again_) {
      const bool is_receiving = self->channel_ && self->channel_->io_thread == ThreadState::running;
      self->turn_.expires_at(
          next_routine_time(Clock::now(), is_receiving ? self->interval_ : std::min(self->interval_, idle_interval)));
      co_await wait_on(self->turn_);
    }
    if (!self->retired_ && !self->wanted_again_ && !self->suspected_) {
      co_await self->context_->replica_checks.pass(self->turn_);
    }
  }
  self->session_.reset();
}

asio::awaitable<std::shared_ptr<mysql::Session>> ReplicaWatch::lend_session(std::shared_ptr<ReplicaWatch> self) {
  if (!self->lent_.expired() || !self->wanted_loan_.expired()) {
    co_return nullptr;
  }
  const auto loan = std::make_shared<Loan>();
  self->wanted_loan_ = loan;
  self->look_now();
  while (!loan->is_answered && !self->retired_ && self->holds_session()) {
    co_await pause_for(std::chrono::milliseconds(1));
  }
  if (!loan->session) {
    co_return nullptr;
  }
  loan->session->set_lost_handler(nullptr);
  const auto give_back = [watch = std::weak_ptr(self)](mysql::Session* session) {
    std::unique_ptr<mysql::Session> owned(session);
    if (const auto owner = watch.lock(); owner && owned->is_alive()) {
      owner->returned_ = std::move(owned);
      owner->look_now();
    }
  };
  std::shared_ptr<mysql::Session> session(loan->session.release(), give_back);
  self->lent_ = session;
  co_return session;
}

asio::awaitable<void> ReplicaWatch::connect() {
  const bool in_haste = suspected_.has_value();
  if (!in_haste) {
    co_await context_->connecting.take();
  }
  settings_ = context_->settings;
  auto options = connect_options(key_, *settings_);
  const auto began = Clock::now();
  // A judgement waits for it only until it is silent; after that a slow login gets all of its time.
  const bool is_awaited = in_haste && memory_.word() != ReplicaTestimony::Word::silent;
  const auto deadline =
      began + (is_awaited ? std::min(settings_->connect_timeout, answer_limit) : settings_->connect_timeout);
  auto contact = co_await try_contact(context_->executor, std::move(options), deadline);
  if (!in_haste) {
    context_->connecting.give_back();
  }
  if (!contact.session) {
    co_return;
  }
  const auto took = Clock::now() - began;
  const auto answer_deadline = Clock::now() + answer_limit;
  const auto found = co_await read_identity(*contact.session, answer_deadline);
  // A rebuilt replica is accepted like any other, but not in the middle of a suspicion or at the address of a lost
  // name.
  const bool must_be_known = identity_ && (suspected_ || contact.session->uses_old_address());
  if (found && (!must_be_known || is_same_server(*identity_, *found))) {
    identity_ = found;
    connect_time_ = took;
    session_ = std::move(contact.session);
    version_ = parse_server_version(session_->server_version(), "");
    session_->set_lost_handler([this] { session_.reset(); });
  }
}

asio::awaitable<void> ReplicaWatch::look() {
  const auto asked = Clock::now();
  if (!lent_.expired()) {
    if (suspected_) {
      fell_silent();
    }
    co_return;
  }
  if (returned_) {
    session_ = std::move(returned_);
    session_->set_liveness_interval(std::chrono::milliseconds(0));
    session_->set_lost_handler([this] { session_.reset(); });
  }
  if (session_ && !settings_->has_same_login(*context_->settings, key_)) {
    session_.reset();
  }
  if (!session_) {
    co_await connect();
  }
  std::optional<std::vector<ReplicationChannel>> channels;
  if (session_ && !retired_) {
    std::string statement(mysql::dialect_for(version_).channels);
    const auto deadline = Clock::now() + answer_limit;
    const auto answer = co_await session_->query(std::move(statement), deadline);
    if (!answer) {
      session_.reset();
    } else if (!answer->failure && !answer->results.empty()) {
      channels = mysql::decode_channels(answer->results.front());
    }
  }
  // A failure that took its time is news even to a question that was asked since.
  if (!channels && (asked >= fresh_since_ || Clock::now() - asked >= answer_limit)) {
    fell_silent();
  } else if (channels && asked >= fresh_since_ && !retired_) {
    take(*channels, asked);
    if (suspected_) {
      on_answer_();
    }
  }
}

void ReplicaWatch::fell_silent() {
  memory_.unreachable();
  if (suspected_ && !retired_) {
    on_answer_();
  }
}

void ReplicaWatch::take(const std::vector<ReplicationChannel>& channels, Clock::time_point asked) {
  const auto named = std::ranges::find_first_of(channels, other_names_, {}, &ReplicationChannel::source);
  const auto* channel =
      named != channels.end() ? &*named : channel_from(channels, master_, server_id_, name_of_master_);
  if (channel != nullptr) {
    name_of_master_ = channel->source;
  }
  channel_ = channel == nullptr ? std::nullopt : std::optional(*channel);
  memory_.answered(channel, suspected_ ? asked - *suspected_ : Clock::duration(0));
  if (std::exchange(reconnect_if_waiting_, false) && channel_ && channel_->io_thread != ThreadState::running) {
    reconnected_.reset();
    if (can_reconnect()) {
      reconnect({});
    } else {  // until the hold ends or MariaDB's applier is started, unless this node has ceased to lead
      reconnect_if_waiting_ =
          is_started(channel_->io_thread) && context_->policy.replica_reconnect == ReplicaReconnect::when_in_doubt;
    }
  }
}

// The START of a deposed leader would undo the freeze of its successor's failover.
asio::awaitable<bool> ReplicaWatch::has_lease() const {
  bool is_valid = true;
  if (const auto check = context_->check_lease) {
    is_valid = co_await check();
  }
  const bool is_follower =
      context_->has_required_lease && context_->policy.replica_reconnect == ReplicaReconnect::never;
  co_return is_valid && !is_follower;
}

// An operator or an earlier leader may have stopped or moved the replica since it was last read.
asio::awaitable<bool> ReplicaWatch::confirm_restart() {
  if (!session_ || !channel_) {
    co_return false;
  }
  std::string statement(mysql::dialect_for(version_).channels);
  const auto deadline = Clock::now() + answer_limit;
  const auto answer = co_await session_->query(std::move(statement), deadline);
  if (!answer || answer->failure || answer->results.empty()) {
    fell_silent();
    co_return false;
  }
  const auto is_unchanged = [this](const ReplicationChannel& now) {
    return now.name == channel_->name && now.source == channel_->source && can_restart_receiver(version_, now);
  };
  if (std::ranges::none_of(mysql::decode_channels(answer->results.front()), is_unchanged)) {
    co_return false;
  }
  const bool may_act = co_await has_lease();
  co_return may_act && !is_held() && session_ != nullptr;  // a recovery may have begun meanwhile
}

// All statements go in one round trip, so that the server finishes them even if this process stops.
asio::awaitable<void> ReplicaWatch::restart_receiver() {
  const auto how = std::exchange(reconnect_wanted_, std::nullopt).value_or(Reconnect{});
  ReceiverRestart restart(version_, channel_ ? channel_->name : "", how);
  auto began = Clock::now();
  // A STOP that was given up would still take effect, in the middle of the recovery.
  const bool awaits_attempt =
      version_.has_uninterruptible_connect() && channel_ && channel_->io_thread == ThreadState::other;
  auto deadline = began + (awaits_attempt ? longest_connection_attempt : restart_limit);
  restarting_ = true;
  auto end_restart = net::on_release([this, entry = context_->restarting.insert(key_)] {
    restarting_ = false;
    context_->restarting.erase(entry);
  });
  // A host that freezes is silent after a second, whatever it was asked.
  session_->set_liveness_interval(
      std::chrono::ceil<std::chrono::milliseconds>(std::max<Clock::duration>(answer_limit / 2, 2 * connect_time_)));
  if (auto question = restart.lowering_check(); restore_owed_.empty() && !question.empty()) {
    const auto timeouts = co_await session_->query(std::move(question), deadline);
    if (timeouts) {
      restart.take_timeouts(*timeouts);
    }
  }
  const auto asked = Clock::now();
  if (!co_await confirm_restart()) {
    session_.reset();
    reconnected_.reset();
    co_return;
  }
  const auto confirmation_time = Clock::now() - asked;
  began += confirmation_time;
  deadline += confirmation_time;
  auto statements = restart.statements();
  const auto answer = co_await session_->query(std::move(statements), deadline);
  end_restart.reset();
  is_receiver_stuck_ = !answer && Clock::now() >= deadline;
  if (!answer || answer->failure) {
    const auto restore = restart.restore();
    const bool may_have_stopped = !answer || answer->results.size() > (restore.empty() ? 0U : 1U);
    start_owed_ = may_have_stopped ? restart.start() : "";
    restore_owed_ = restore.empty() ? restore_owed_ : restore;
  }
  if (!answer) {
    session_.reset();
    fell_silent();
    co_return;
  }
  session_->set_liveness_interval(std::chrono::milliseconds(0));
  if (!answer->failure) {
    const auto usual = std::max<Clock::duration>(connect_limit(), how.connect_limit);
    memory_.reconnecting(age(), restart.connect_limit(usual, Clock::now() - began));
  }
}

// Starts the receiver and restores the timeout; again at the next look until the server has done so.
asio::awaitable<void> ReplicaWatch::finish_restart() {
  for (auto* const owed : std::array{&restore_owed_, &start_owed_}) {
    if (owed == &start_owed_ && !owed->empty() && session_) {
      const bool may_act = co_await has_lease();
      start_owed_ = may_act ? start_owed_ : "";
    }
    if (owed->empty() || !session_ ||
        (owed == &start_owed_ && context_->may_restart &&
         !context_->may_restart(master_, key_, RestartPurpose::reconnection))) {
      continue;
    }
    auto statement = *owed;
    const auto deadline = Clock::now() + answer_limit;
    const auto answer = co_await session_->query(std::move(statement), deadline);
    if (!answer) {
      session_.reset();
      fell_silent();
    } else if (!answer->failure) {
      owed->clear();
    }
  }
}

}  // namespace topology
