// Pings a master over a held connection whose end is noticed at once.
#include "detection/master_watch.hpp"

#include <algorithm>
#include <utility>

#include "core/pause.hpp"
#include "detection/contact.hpp"
#include "mysql/decode.hpp"
#include "mysql/server_error.hpp"
#include "topology/durability.hpp"

namespace topology {

namespace asio = boost::asio;

MasterWatch::MasterWatch(std::shared_ptr<DetectionContext> context, WatchedMaster master)
    : context_(std::move(context)),
      master_(std::move(master)),
      turn_(context_->executor),
      next_judgement_(context_->executor),
      ping_overdue_(context_->executor) {}

void MasterWatch::start() {
  follow_replicas();
  context_->tasks.spawn_loop("master watch", [self = shared_from_this()] { return run(self); });
}

void MasterWatch::retire() {
  retired_ = true;
  if (suspicion_) {
    suspicion_->end();
    suspicion_.reset();
  }
  for (const auto& replica : replicas_) {
    replica->retire();
  }
  replicas_.clear();
  turn_.cancel();
  next_judgement_.cancel();
  ping_overdue_.cancel();
}

void MasterWatch::update(WatchedMaster master) {
  if (master.is_intermediate != master_.is_intermediate) {
    history_.forget_lost_commits();
    if (master.is_intermediate) {  // its last writable ping says nothing about its next time as a master
      history_.forget_earlier_pings();
    }
  }
  if (master != master_ || replicas_.size() > master.replicas.size()) {
    master_ = std::move(master);
    follow_replicas();
  }
}

std::shared_ptr<const void> MasterWatch::keep_confirmations() {
  keeps_confirmations_.reset();
  follow_replicas();  // without those that an earlier recovery has kept
  auto token = std::make_shared<const bool>();
  keeps_confirmations_ = token;
  return token;
}

// Lets go of replicas that are no longer its own, and takes up new ones.
void MasterWatch::follow_replicas() {
  const auto is_wanted = [&](const auto& replica) {
    return std::ranges::count(master_.replicas, replica->key()) > 0 ||
           (suspicion_ && suspicion_->was_dead && !keeps_confirmations_.expired() && replica->testimony().tried_again);
  };
  const auto gone = std::ranges::partition(replicas_, is_wanted);
  for (const auto& replica : gone) {
    replica->retire();
  }
  replicas_.erase(gone.begin(), gone.end());
  for (const auto& key : master_.replicas) {
    if (std::ranges::find(replicas_, key, [](const auto& replica) { return replica->key(); }) != replicas_.end()) {
      continue;
    }
    auto on_answer = [weak = weak_from_this()] {
      if (const auto self = weak.lock()) {
        self->judge();
      }
    };
    replicas_.push_back(std::make_shared<ReplicaWatch>(context_, key, master_.key, std::move(on_answer)));
    replicas_.back()->start();
    if (suspicion_) {
      replicas_.back()->begin_suspicion(suspicion_->began);
      if (suspicion_->was_dead) {
        replicas_.back()->note_missed_verdict();
      }
    }
  }
  const auto server_id = master_.server_id == 0 && last_seen_ ? last_seen_->server_id : master_.server_id;
  for (const auto& replica : replicas_) {
    replica->know_master(server_id, master_.other_names, connect_time_);
  }
}

std::map<InstanceKey, VoterView::Word> MasterWatch::sees_replicas() const {
  std::map<InstanceKey, VoterView::Word> views;
  for (const auto& replica : replicas_) {
    if (!suspicion_ || replica->testimony().word != ReplicaTestimony::Word::not_asked) {
      views[replica->key()] = replica->is_reachable() ? VoterView::Word::master_answers : VoterView::Word::master_lost;
    }
  }
  return views;
}

VoterView::Word MasterWatch::sees() const noexcept {
  // A master that only its own site reaches cannot commit, and must not keep the other sites from replacing it.
  constexpr std::chrono::seconds longest_wait{3};
  if (master_.needs_acknowledgements && last_seen_ && waits_indefinitely(last_seen_->semi_sync) &&
      last_seen_->unacknowledged_for >= longest_wait && !has_released_commits_) {
    return VoterView::Word::master_lost;
  }
  if (!suspicion_) {
    return last_seen_ ? VoterView::Word::master_answers : VoterView::Word::unknown;
  }
  if (suspicion_->attempts.empty()) {
    return VoterView::Word::unknown;
  }
  const bool answers = is_sign_of_life(suspicion_->attempts.back().contact);
  return answers ? VoterView::Word::master_answers : VoterView::Word::master_lost;
}

MasterPings MasterWatch::pings() const {
  MasterPings pings{.answered = history_.pings(), .receivers = {}, .lost_commits = history_.lost_commits()};
  pings.has_missed_failure = has_missed_failure_;
  for (const auto& replica : replicas_) {
    if (replica->was_connected()) {
      pings.receivers.push_back(replica->key());
    }
    if (suspicion_ && replica->testimony().word == ReplicaTestimony::Word::silent) {
      pings.silent_replicas.push_back(replica->key());
    }
  }
  return pings;
}

asio::awaitable<void> MasterWatch::run(std::shared_ptr<MasterWatch> self) {
  while (!self->retired_) {
    if (self->session_ && !self->ping_sent_ && self->settings_ != self->context_->settings &&
        !self->settings_->has_same_login(*self->context_->settings, self->master_.key)) {
      self->session_.reset();
    }
    const bool can_ping = self->session_ && !self->ping_sent_;
    if (!self->session_ && !self->suspicion_) {
      co_await self->connect();
    } else if (can_ping && (Clock::now() >= self->next_ping_ || !self->query_.expired())) {
      if (!self->suspicion_) {
        co_await self->context_->pings.pass(self->turn_);
      }
      if (self->session_ && !self->retired_) {
        self->send_ping();
      }
    } else {
      self->turn_.expires_at(can_ping ? self->next_ping_ : Clock::time_point::max());
      co_await wait_on(self->turn_);
    }
  }
  self->session_.reset();
}

mysql::ConnectOptions MasterWatch::options_with(const mysql::ProbeSettings& settings) const {
  auto options = connect_options(master_.key, settings);
  options.expected_identity = identity_;
  return options;
}

// The first connection, or one with new settings.
asio::awaitable<void> MasterWatch::connect() {
  co_await context_->connecting.take();
  const PlaceGuard place(context_->connecting);
  if (retired_ || suspicion_) {
    co_return;
  }
  const auto began = Clock::now();
  settings_ = context_->settings;
  auto options = options_with(*settings_);
  const auto deadline = began + settings_->connect_timeout;
  auto outcome = co_await try_contact(context_->executor, std::move(options), deadline);
  if (retired_) {
    co_return;
  }
  if (outcome.session) {
    connect_time_ = Clock::now() - began;
    adopt(std::move(outcome.session));
  } else {
    // Counted from now: the replicas have not been asked yet what they receive.
    suspect(Clock::now(), Suspicion::Cause::no_connection);
    add_attempt(std::move(outcome.attempt));
  }
}

void MasterWatch::adopt(std::unique_ptr<mysql::Session> session) {
  session_ = std::move(session);
  round_trip_ = session_->round_trip();
  session_->set_lost_handler([this] {
    session_.reset();
    suspect(Clock::now(), Suspicion::Cause::host_responded);
  });
  learned_ = false;
  // A server whose statements hang gets no more than one of them per timeout.
  next_ping_ = ping_sent_ ? *ping_sent_ + context_->policy.ping_timeout : Clock::now();
  ping_sent_.reset();
  ping_overdue_.cancel();
  turn_.cancel();
}

// The investigation begins before the ping times out, which gives slow logins and replicas time to show life. Nothing
// is changed or decided before the timeout.
void MasterWatch::send_ping() {
  constexpr std::chrono::milliseconds head_start{750};
  const Clock::duration timeout = context_->policy.ping_timeout;
  const auto sent = Clock::now();
  ping_sent_ = sent;
  ping_overdue_.expires_at(sent + std::min(timeout, std::max({timeout - head_start, timeout / 4, 2 * connect_time_})));
  ping_overdue_.async_wait([weak = weak_from_this(), sent](boost::system::error_code error) {
    const auto self = weak.lock();
    if (!error && self && self->ping_sent_ == sent) {
      self->suspect(sent, Suspicion::Cause::ping_unanswered);
    }
  });
  context_->tasks.spawn("ping", ping(shared_from_this(), session_));
}

// Waits beyond the timeout: a late answer is a sign of life, too.
asio::awaitable<void> MasterWatch::ping(std::shared_ptr<MasterWatch> self, std::shared_ptr<mysql::Session> session) {
  const auto asked = Clock::now();
  const auto asked_at = std::chrono::system_clock::now();
  const auto deadline = asked + self->context_->policy.ping_timeout + self->settings_->connect_timeout;
  const auto query = std::exchange(self->query_, {}).lock();
  auto statement = query ? query->statement : self->learned_ ? self->ping_.statement() : MasterPing::first_statement();
  const auto answer = co_await session->query(std::move(statement), deadline);
  if (self->retired_ || session != self->session_) {
    co_return;
  }
  self->ping_sent_.reset();
  self->ping_overdue_.cancel();
  self->turn_.cancel();
  if (answer && query) {
    query->answer = answer;
    query->answered.cancel();
  } else if (answer) {
    self->ping_times_ = {self->ping_times_[1], Clock::now() - asked};
    self->next_ping_ = next_routine_time(asked, self->context_->policy.ping_interval);
    self->pinged(*answer, asked_at);
  } else {
    if (answer.error().number == mysql::server_errno::shutdown_in_progress && self->last_seen_) {
      self->last_seen_->precedes_shutdown = true;
      self->history_.amend(*self->last_seen_);
    }
    const bool ended = answer.error().code == Errc::connection_lost;
    self->session_.reset();
    self->suspect(asked, ended ? Suspicion::Cause::host_responded : Suspicion::Cause::ping_unanswered);
  }
}

asio::awaitable<Result<mysql::ResultSet>> MasterWatch::query(std::shared_ptr<MasterWatch> self, std::string statement) {
  const auto name = self->master_.key.to_string();
  if (!self->session_ || !self->query_.expired()) {
    co_return make_error(Errc::connection_failed, name);
  }
  const auto pending = std::make_shared<Query>(
      Query{std::move(statement), asio::steady_timer(self->context_->executor, 2 * self->context_->policy.ping_timeout),
            make_error(Errc::timeout, name)});
  self->query_ = pending;
  self->turn_.cancel();
  co_await wait_on(pending->answered);
  auto& answer = pending->answer;
  if (!answer || answer->failure) {
    co_return answer ? answer->failure->error : answer.error();
  }
  co_return answer->results.empty() ? mysql::ResultSet() : std::move(answer->results.front());
}

void MasterWatch::remember(MasterLastSeen ping) {
  const auto now = Clock::now();
  if (last_seen_ && last_seen_->semi_sync.master_enabled) {  // otherwise its counters were not read
    const bool releases =
        last_seen_->waiting_sessions > 0U && ping.semi_sync.bypass_count() > last_seen_->semi_sync.bypass_count();
    has_released_commits_ = ping.acknowledged == last_seen_->acknowledged && (has_released_commits_ || releases);
  }
  // Turning semi-sync off, even between two pings, completes the commits that wait.
  const bool is_unacknowledged = last_seen_ && ping.semi_sync.master_status && ping.waiting_sessions > 0U &&
                                 ping.semi_sync.master_off_times == last_seen_->semi_sync.master_off_times &&
                                 ping.acknowledged == last_seen_->acknowledged;
  unacknowledged_since_ = is_unacknowledged ? std::optional(unacknowledged_since_.value_or(now)) : std::nullopt;
  ping.unacknowledged_for = std::chrono::ceil<std::chrono::milliseconds>(now - unacknowledged_since_.value_or(now));
  last_contact_ = now;
  has_missed_failure_ = false;
  last_seen_ = std::move(ping);
  history_.add(*last_seen_);
}

void MasterWatch::pinged(const mysql::StatementResults& answer, SystemTime asked_at) {
  if (answer.failure || answer.results.empty()) {
    learned_ = false;  // a plugin, and its variables with it, may have gone
  } else if (!learned_) {
    ping_.learn(answer.results.front());
    identity_ = mysql::decode_identity(answer.results.front());
    learned_ = true;
    next_ping_ = Clock::now();
  } else if (auto seen = ping_.decode(answer, asked_at)) {
    const auto server_id = last_seen_ ? last_seen_->server_id : 0;
    remember(std::move(*seen));
    if (last_seen_->server_id != server_id) {
      follow_replicas();
    }
    // The plugin may be installed while this session is open, as by setup.
    learned_ =
        last_seen_->semi_sync.available || (!master_.needs_acknowledgements && master_.semi_sync_replicas.empty());
  } else {
    next_ping_ = Clock::now();
  }
  if (suspicion_) {
    add_attempt({.contact = Contact::answered});
  }
}

}  // namespace topology
