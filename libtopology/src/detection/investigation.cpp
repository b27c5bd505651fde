// Gathers evidence on a suspected master from all sides at once.
#include <algorithm>
#include <utility>

#include "core/network_time.hpp"
#include "core/pause.hpp"
#include "detection/contact.hpp"
#include "detection/master_watch.hpp"

namespace topology {

namespace asio = boost::asio;
using std::chrono::milliseconds;

namespace {

constexpr milliseconds shortest_contact_limit{500};
constexpr milliseconds longest_voters_timeout{1000};
constexpr std::size_t kept_attempts = 8;
// Each test ends a receiver of a living master for a moment.
constexpr milliseconds longest_evidence_lifetime{20'000};

// Longer than the two timeouts of 5 s after which a server gives up a reverse DNS lookup, which precedes its greeting.
constexpr milliseconds greeting_limit{15'000};

// From the start of one attempt to the next: a master that restarts is found soon, one that is down is not pestered.
// Abandoned handshakes count towards max_connect_errors, so attempts that time out slow down most.
milliseconds contact_interval(const Suspicion& suspicion, Contact outcome) noexcept {
  const auto open_for = Suspicion::Clock::now() - suspicion.opened;
  if (outcome == Contact::timed_out && (suspicion.reported || open_for > milliseconds(3000))) {
    return milliseconds(1500);
  }
  if (suspicion.reported) {
    return milliseconds(500);
  }
  return open_for < milliseconds(1000) ? milliseconds(50) : milliseconds(200);
}

asio::awaitable<void> pause(asio::any_io_executor executor, milliseconds time) {
  asio::steady_timer timer(executor, time);
  co_await wait_on(timer);
}

}  // namespace

// Far servers take several round trips to log in.
milliseconds MasterWatch::contact_limit() const noexcept {
  const auto usual = std::chrono::duration_cast<milliseconds>(connect_time_);
  return std::max(shortest_contact_limit, std::min(4 * usual, context_->settings->connect_timeout));
}

// Only an open connection that is silent rules out slow logins. Without one, a login gets all of its timeout.
milliseconds MasterWatch::silence_limit() const noexcept {
  const auto shortest = FailureEvidence{}.silence_limit;
  if (suspicion_->cause == Suspicion::Cause::ping_unanswered) {
    // The link may have become slow since the login. One slow ping says nothing about it.
    const auto round_trip = std::chrono::ceil<milliseconds>(std::ranges::min(ping_times_));
    return std::max(shortest, context_->policy.ping_timeout + std::max(contact_limit(), 4 * round_trip));
  }
  return suspicion_->is_newest_attempt(Contact::timed_out) ? std::max(shortest, context_->settings->connect_timeout)
                                                           : shortest;
}

void MasterWatch::suspect(Clock::time_point first_sign, Suspicion::Cause cause) {
  const bool connection_ended = cause == Suspicion::Cause::host_responded;
  if (retired_) {
    return;
  }
  if (suspicion_) {
    suspicion_->connection_ended = suspicion_->connection_ended || connection_ended;
    return;
  }
  suspicion_ = std::make_shared<Suspicion>();
  suspicion_->cause = cause;
  suspicion_->connection_ended = connection_ended;
  restart_clock(first_sign);
  begin_afresh();
  // It may end while the first attempts begin.
  const auto suspicion = suspicion_;
  gather(suspicion, Attempt::full_repeated);
  gather(suspicion, Attempt::short_repeated);
  ask(suspicion, Repeat::until_over);
  judge();
}

// The replicas of a master that was judged dead keep their testimony: a recovery may have stopped them since.
void MasterWatch::restart_clock(Clock::time_point first_sign) {
  suspicion_->began = first_sign;
  suspicion_->began_at =
      std::chrono::system_clock::now() - std::chrono::duration_cast<SystemTime::duration>(Clock::now() - first_sign);
  if (suspicion_->was_dead) {
    return;
  }
  for (const auto& replica : replicas_) {
    replica->begin_suspicion(first_sign);
  }
}

void MasterWatch::begin_afresh() {
  suspicion_->fresh_since = Clock::now();
  suspicion_->attempts.clear();
  if (context_->ask_voters) {
    suspicion_->voters.assign(1, VoterView{.voter = "the other nodes"});
  }
}

void MasterWatch::gather(const SuspicionPtr& suspicion, Attempt kind) {
  context_->tasks.spawn_loop("liveness check",
                             [self = shared_from_this(), suspicion, kind] { return contact(self, suspicion, kind); });
}

void MasterWatch::ask(const SuspicionPtr& suspicion, Repeat repeat) {
  if (context_->ask_voters) {
    context_->tasks.spawn_loop("query of the voters", [self = shared_from_this(), suspicion, repeat] {
      return ask_voters(self, suspicion, repeat);
    });
  }
}

asio::awaitable<void> MasterWatch::contact(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion, Attempt kind) {
  const auto executor = self->context_->executor;
  while (!suspicion->over) {
    const auto began = Clock::now();
    const auto settings = self->context_->settings;
    auto options = self->options_with(*settings);
    const bool is_full = kind == Attempt::full_repeated;
    const auto deadline = began + (is_full ? settings->connect_timeout : self->contact_limit() / 2);
    auto outcome = co_await try_contact(executor, std::move(options), deadline);
    if (suspicion->over) {
      break;
    }
    const auto contact = outcome.attempt.contact;
    if (outcome.session) {
      self->settings_ = settings;
      self->connect_time_ = Clock::now() - began;
      self->adopt(std::move(outcome.session));
    } else if (contact == Contact::timed_out) {
      suspicion->timed_out_attempt = std::max(suspicion->timed_out_attempt, began);
    }
    if (is_sign_of_life(contact) || began >= suspicion->fresh_since) {
      self->add_attempt(std::move(outcome.attempt));
    }
    if (kind == Attempt::short_once) {
      break;
    }
    if (contact == Contact::timed_out && !is_full) {
      self->context_->tasks.spawn("wait for a greeting", listen_for_greeting(self, suspicion));
    }
    const auto interval = is_full ? milliseconds(1000) : contact_interval(*suspicion, contact);
    const auto rest = std::chrono::ceil<milliseconds>(began + interval - Clock::now());
    co_await pause(executor, rest);
  }
}

// A greeting shows life where a login takes longer than its timeout. One at a time.
asio::awaitable<void> MasterWatch::listen_for_greeting(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion) {
  if (suspicion->over || suspicion->greeting_socket) {
    co_return;
  }
  suspicion->greeting_socket = std::make_shared<asio::ip::tcp::socket>(self->context_->executor);
  const auto deadline = Clock::now() + greeting_limit;
  const bool greeted = co_await await_greeting(suspicion->greeting_socket, self->master_.key, deadline);
  suspicion->greeting_socket.reset();
  if (greeted && !suspicion->over) {
    self->add_attempt({.contact = Contact::greeted});
  }
}

asio::awaitable<void> MasterWatch::ask_voters(std::shared_ptr<MasterWatch> self, SuspicionPtr suspicion,
                                              Repeat repeat) {
  while (!suspicion->over) {
    const auto began = Clock::now();
    const auto deadline = began + suspicion->voters_timeout;
    auto views = co_await self->context_->ask_voters(self->master_.key, deadline);
    if (suspicion->over) {
      break;
    }
    const auto is_unknown = [](const VoterView& view) { return view.word == VoterView::Word::unknown; };
    if (Clock::now() >= deadline && std::ranges::all_of(views, is_unknown)) {
      suspicion->voters_timeout = std::min(2 * suspicion->voters_timeout, longest_voters_timeout);
    }
    if (began >= suspicion->fresh_since) {
      suspicion->voters = std::move(views);
      self->judge();
    }
    if (repeat == Repeat::once) {
      break;
    }
    const auto interval = suspicion->reported ? milliseconds(500) : milliseconds(20);
    co_await pause(self->context_->executor, interval);
  }
}

void MasterWatch::add_attempt(ContactAttempt attempt) {
  if (!suspicion_) {
    return;
  }
  // It ran just now, so everything that spoke against it is void.
  if (is_sign_of_life(attempt.contact) && attempt.contact != Contact::answered) {
    suspicion_->cause = Suspicion::Cause::host_responded;
    restart_clock(Clock::now());
    begin_afresh();
  }
  auto& attempts = suspicion_->attempts;
  if (attempts.size() == kept_attempts) {
    attempts.erase(attempts.begin());
  }
  attempts.push_back(std::move(attempt));
  judge();
}

// Forgets all but losses, and asks everybody. An attempt that has just timed out is as recent as a new one would be
// when it timed out, so it is not repeated.
void MasterWatch::look_anew() {
  const auto suspicion = suspicion_;
  const bool is_recent = suspicion->was_dead && suspicion->is_newest_attempt(Contact::timed_out) &&
                         Clock::now() - suspicion->timed_out_attempt <= contact_limit();
  for (const auto& replica : replicas_) {
    replica->ask_anew();
  }
  if (!is_recent) {
    begin_afresh();
    gather(suspicion, Attempt::short_once);
    gather(suspicion, Attempt::short_once);
    ask(suspicion, Repeat::once);
  }
  judge();
}

// The master may have frozen since a replica connected to it, and an idle connection does not tell.
void MasterWatch::renew_suspicion() {
  const bool needs_test = std::ranges::none_of(replicas_, &ReplicaWatch::has_just_received);
  suspicion_->evidence_lifetime = needs_test ? std::min(2 * suspicion_->evidence_lifetime, longest_evidence_lifetime)
                                             : Suspicion::first_evidence_lifetime;
  suspicion_->connection_ended = false;
  if (suspicion_->cause == Suspicion::Cause::host_responded) {
    suspicion_->cause = Suspicion::Cause::no_connection;
  }
  restart_clock(Clock::now());
  look_anew();
}

asio::awaitable<Judgement> MasterWatch::investigate(std::shared_ptr<MasterWatch> self, mysql::Deadline deadline) {
  auto suspicion = self->suspicion_;
  if (suspicion) {
    self->look_anew();
  } else {
    const auto began = Clock::now();
    auto options = self->options_with(*self->context_->settings);
    const auto limit = std::min(deadline, began + self->contact_limit());
    auto outcome = co_await try_contact(self->context_->executor, std::move(options), limit);
    if (outcome.session) {
      co_return Judgement{FailureVerdict::alive, "it answers a new connection"};
    }
    if (!self->retired_) {
      self->suspect(began, Suspicion::Cause::no_connection);
      self->add_attempt(std::move(outcome.attempt));
      suspicion = self->suspicion_;
    }
  }
  while (suspicion && !suspicion->over && suspicion->judgement.verdict == FailureVerdict::wait &&
         Clock::now() - network_time(Exchange::login, self->round_trip_) < deadline) {
    const auto interval = suspicion->judgement.look_again;
    co_await pause(self->context_->executor, interval);
  }
  co_return suspicion ? suspicion->judgement : Judgement{FailureVerdict::wait, "it is not watched any more"};
}

}  // namespace topology
