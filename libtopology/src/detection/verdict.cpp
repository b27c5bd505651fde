// Judges a suspected master whenever something new is known, and tells what has changed.
#include <algorithm>
#include <utility>

#include "detection/master_watch.hpp"
#include "topology/durability.hpp"

namespace topology {

using std::chrono::milliseconds;

namespace {

// No receiver is restarted earlier.
constexpr milliseconds reconnect_after{1000};
// Of a master that does not answer its ping: the other replicas follow the first when that had no answer for so long.
constexpr milliseconds short_trial{100};
// Between two looks when there is a verdict that may still change.
constexpr milliseconds slow_pace{500};
// Too short for a master to restart, be made writable by an operator, and fail again.
constexpr milliseconds longest_blind_time{10'000};

}  // namespace

FailureEvidence MasterWatch::evidence() const {
  FailureEvidence evidence{.suspected_for = suspicion_->age(),
                           .connection_ended = suspicion_->connection_ended,
                           .attempts = suspicion_->attempts,
                           .replicas = {},
                           .voters = suspicion_->voters,
                           .patience = master_.patience,
                           .silence_limit = silence_limit()};
  for (const auto& replica : replicas_) {
    evidence.replicas.push_back(replica->testimony());
    evidence.replicas.back().is_semi_sync = std::ranges::count(master_.semi_sync_replicas, replica->key()) > 0;
  }
  if (master_.prefers_consistency && !(last_seen_ && last_seen_->read_only)) {
    evidence.prefer_consistency = acknowledgement_rule();
  }
  return evidence;
}

// By its latest ping. MariaDB always waits for one replica.
AcknowledgementRule MasterWatch::acknowledgement_rule() const noexcept {
  if (!last_seen_ || !waits_indefinitely(last_seen_->semi_sync) || !last_seen_->waits_without_replicas) {
    return {};
  }
  const std::size_t clients = last_seen_->semi_sync.master_clients;
  return {.required = std::max<std::size_t>(1, last_seen_->semi_sync.master_wait_for_replica_count),
          .unknown_replicas = clients - std::min(clients, master_.semi_sync_replicas.size())};
}

// Of a master that only this node has lost. A distant replica's attempt to connect is not begun again before it ends.
// Also of one with a replica that has not been tested, because it was moved there later or this node did not lead.
bool MasterWatch::is_evidence_stale() const {
  const auto is_untested = [](const auto& replica) {
    return replica->testimony().word == ReplicaTestimony::Word::lost_before && replica->can_reconnect();
  };
  const bool lacks_test = suspicion_->reported == FailureVerdict::cannot_judge && !suspicion_->attempts.empty() &&
                          !is_sign_of_life(suspicion_->attempts.back().contact) &&
                          std::ranges::any_of(replicas_, is_untested);
  return std::ranges::none_of(replicas_, &ReplicaWatch::is_reconnecting) &&
         (suspicion_->reported == FailureVerdict::only_for_us || lacks_test) && !suspicion_->was_dead &&
         context_->policy.replica_reconnect == ReplicaReconnect::when_in_doubt &&
         suspicion_->age() >= suspicion_->evidence_lifetime;
}

void MasterWatch::note_contact(const FailureEvidence& evidence) {
  using Word = ReplicaTestimony::Word;
  const auto has_answered = [](const auto& each) { return each.word != Word::not_asked && each.word != Word::silent; };
  const auto now = Clock::now();
  has_missed_failure_ =
      has_missed_failure_ || now - last_contact_ > longest_blind_time + context_->policy.ping_interval;
  if (suspicion_->is_newest_attempt(Contact::refused) || std::ranges::any_of(evidence.replicas, has_answered)) {
    last_contact_ = now;
  }
}

void MasterWatch::judge() {
  if (!suspicion_) {
    return;
  }
  const auto suspicion = suspicion_;
  const auto held = std::ranges::count_if(replicas_, &ReplicaWatch::is_held);
  const bool has_hold_ended =
      std::exchange(suspicion->held_replicas, held) > held && suspicion->reported && !suspicion->was_dead;
  if (has_hold_ended || is_evidence_stale()) {
    renew_suspicion();
    return;
  }
  const auto seen = evidence();
  note_contact(seen);
  const bool is_received_from =
      std::ranges::count(seen.replicas, ReplicaTestimony::Word::receives, &ReplicaTestimony::word) > 0;
  if (is_received_from && suspicion->cause == Suspicion::Cause::ping_unanswered) {
    suspicion->cause = Suspicion::Cause::no_connection;
  }
  suspicion->judgement = judge_failure(seen);
  // It has returned where only its replicas see it, so its next failure needs new tests.
  if (is_received_from && suspicion->reported == FailureVerdict::only_for_us && keeps_confirmations_.expired()) {
    suspicion->was_dead = suspicion->tried_after_return = false;
  }
  const bool undecided = suspicion->judgement.verdict == FailureVerdict::wait;
  const auto pace = undecided ? suspicion->judgement.look_again : slow_pace;
  for (const auto& replica : replicas_) {
    replica->look_every(pace);
  }
  if (undecided) {
    let_replicas_reconnect();
  }
  test_returned_replicas(seen);
  judge_after(pace);
  report(seen);
}

// Time alone may change the verdict.
void MasterWatch::judge_after(milliseconds time) {
  next_judgement_.expires_after(time);
  next_judgement_.async_wait([weak = weak_from_this()](boost::system::error_code error) {
    const auto self = weak.lock();
    if (!error && self) {
      self->judge();
    }
  });
}

bool MasterWatch::may_reconnect_replicas() const {
  const bool is_ping_unanswered = suspicion_->cause == Suspicion::Cause::ping_unanswered;
  const auto earliest = is_ping_unanswered ? std::max(reconnect_after, context_->policy.ping_timeout) : reconnect_after;
  return context_->policy.replica_reconnect == ReplicaReconnect::when_in_doubt && !suspicion_->was_dead &&
         suspicion_->age() >= earliest && !suspicion_->attempts.empty() &&
         std::ranges::none_of(replicas_, [](const auto& replica) { return replica->has_just_received(); });
}

// A frozen master keeps its connections: only a new one shows that it is gone. One replica tries first, so that a
// living master, which only this node has lost, loses no more than one receiver for a moment.
void MasterWatch::let_replicas_reconnect() {
  using Word = ReplicaTestimony::Word;
  if (!may_reconnect_replicas()) {
    return;
  }
  const bool is_ping_unanswered = suspicion_->cause == Suspicion::Cause::ping_unanswered;
  const auto trial_time = is_ping_unanswered ? short_trial : context_->settings->connect_timeout;
  const auto trial = std::ranges::find_if(replicas_, [](const auto& r) { return r->reconnecting_for().has_value(); });
  const bool is_first = trial == replicas_.end();
  if (!is_first && (*trial)->reconnecting_for() < trial_time && (*trial)->testimony().word != Word::lost_newly) {
    return;
  }
  // Logins are slow on a host that has just responded: a receiver that is ended might not get back in.
  const bool keeps_connections =
      suspicion_->cause == Suspicion::Cause::host_responded && suspicion_->is_newest_attempt(Contact::timed_out);
  const Reconnect how{.connect_limit = is_first ? trial_time : milliseconds(0),
                      .is_source_suspected = true,
                      .precedes_recovery = is_ping_unanswered && master_.patience <= silence_limit()};
  for (const auto& replica : replicas_) {
    const auto word = replica->testimony().word;
    const bool in_doubt = (word == Word::connected && !keeps_connections) || word == Word::lost_before;
    if (in_doubt && replica->can_reconnect()) {
      replica->reconnect(how);
      if (is_first) {
        return;
      }
    }
  }
}

// A replica may return, or its hold may end, after the verdict. Its old connection would make the master seem alive
// until replica_net_timeout, so it is tested as the others were.
void MasterWatch::test_returned_replicas(const FailureEvidence& evidence) {
  using Word = ReplicaTestimony::Word;
  const auto says = [&](Word word) { return std::ranges::count(evidence.replicas, word, &ReplicaTestimony::word) > 0; };
  const bool is_recovering = !keeps_confirmations_.expired();
  if (context_->policy.replica_reconnect != ReplicaReconnect::when_in_doubt || is_recovering ||
      !says(Word::lost_newly) || says(Word::receives)) {
    return;
  }
  for (const auto& replica : replicas_) {
    if (replica->has_missed_verdict() && replica->testimony().word == Word::connected && replica->can_reconnect()) {
      replica->reconnect({.is_source_suspected = true, .precedes_recovery = true});
    }
  }
}

// MySQL counts a replica that is cut off as a client, and a shutdown releases the commits that wait for it. Its last
// ping may have come too early to show them.
void MasterWatch::discount_cut_off_clients() {
  if (!last_seen_ || !last_seen_->precedes_shutdown || !last_seen_->gtid_binlog_state.empty()) {
    return;
  }
  const auto& clients = master_.semi_sync_replicas;
  std::uint32_t remaining = 0;
  bool is_any_cut_off = false;
  for (const auto& replica : replicas_) {
    if (std::ranges::count(clients, replica->key()) > 0) {
      is_any_cut_off = is_any_cut_off || replica->is_cut_off();
      remaining += replica->was_connected() && !replica->is_cut_off() ? 1 : 0;  // others were attached too late
    }
  }
  if (auto& role = last_seen_->semi_sync; is_any_cut_off && remaining < role.master_wait_for_replica_count) {
    role.master_clients = remaining;
    history_.amend(*last_seen_);
  }
}

void MasterWatch::report(const FailureEvidence& evidence) {
  const auto suspicion = suspicion_;
  const auto verdict = suspicion->judgement.verdict;
  if (verdict == FailureVerdict::alive) {
    end_suspicion();
    return;
  }
  // A failover may be waiting for a silent master to refuse connections.
  const bool is_newly_refused = suspicion->judgement.is_refused && !suspicion->was_refused;
  if (suspicion->reported == verdict && suspicion->judgement.is_proven &&
      (!suspicion->was_proven || is_newly_refused)) {
    suspicion->was_proven = true;
    suspicion->was_refused = suspicion->judgement.is_refused;
    context_->events.on_proven({master_.key, suspicion->judgement, evidence});
    return;
  }
  // The login that follows a greeting may still complete.
  const bool is_logging_in = suspicion->is_newest_attempt(Contact::greeted) && !suspicion->was_dead &&
                             Clock::now() - suspicion->opened < context_->settings->connect_timeout;
  const bool is_unreached = suspicion->judgement.is_reached_by_no_node;
  const bool is_known =
      suspicion->reported == verdict && (verdict == FailureVerdict::dead || suspicion->was_unreached == is_unreached);
  if (verdict == FailureVerdict::wait || is_known || is_logging_in) {
    return;
  }
  // Replicas are often the first to notice that a master is back.
  if (verdict == FailureVerdict::only_for_us && !suspicion->tried_after_return && suspicion->was_dead) {
    suspicion->tried_after_return = true;
    look_anew();
    return;
  }
  // After a failover its replicas are no longer its own, which is no news of it.
  const bool runs = !evidence.attempts.empty() && is_sign_of_life(evidence.attempts.back().contact);
  if (verdict == FailureVerdict::cannot_judge && suspicion->was_dead && !runs) {
    return;
  }
  suspicion->reported = verdict;
  suspicion->was_unreached = is_unreached;
  if (verdict == FailureVerdict::dead) {
    suspicion->was_dead = true;
    suspicion->was_proven = suspicion->judgement.is_proven;
    suspicion->was_refused = suspicion->judgement.is_refused;
    discount_cut_off_clients();
    for (const auto& replica : replicas_) {
      replica->leave_alone();
    }
    const auto judged_in = std::chrono::duration_cast<std::chrono::microseconds>(Clock::now() - suspicion->began);
    context_->events.on_dead({master_.key, suspicion->judgement, evidence, suspicion->began_at, judged_in, last_seen_});
  } else {
    context_->events.on_undecided({master_.key, suspicion->judgement, evidence});
  }
}

void MasterWatch::reconnect_replicas() {
  for (const auto& replica : replicas_) {
    if (!suspicion_) {
      replica->reconnect_if_waiting();
    }
  }
}

void MasterWatch::end_suspicion() {
  const auto suspicion = std::exchange(suspicion_, nullptr);
  suspicion->end();
  next_judgement_.cancel();
  // Replicas that were about to be promoted or moved are left to the recovery; a late ping has cost none its
  // connection.
  const bool was_outage = suspicion->connection_ended || suspicion->attempts.size() > 1 || suspicion->reported;
  const auto reconnect =
      suspicion->was_dead || !was_outage ? ReplicaReconnect::never : context_->policy.replica_reconnect;
  for (const auto& replica : replicas_) {
    replica->end_suspicion(reconnect);
  }
  turn_.cancel();
  if (suspicion->reported) {
    context_->events.on_alive(master_.key);
  }
}

}  // namespace topology
