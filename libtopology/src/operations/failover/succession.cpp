// Chooses the successor and brings it up to date. The order of steps and its reasons: docs/develop/failover.md.
#include "operations/failover/succession.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/this_coro.hpp>
#include <limits>
#include <utility>

#include "core/pause.hpp"
#include "engine/run_all.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"
#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// How old the last look at the master may be when another server is opened.
constexpr std::chrono::seconds look_interval{1};
// After a longer wait an operator may have promoted a replica by hand.
constexpr std::chrono::seconds state_lifetime{2};
constexpr auto give_way = ReplicaSession::OnStall::give_way_if_slow;

// What the replica has once Succession::apply() is done with it.
const TransactionSet& applied_by(const ReplicaSession& replica, const LostMaster& lost) {
  const auto& contender = replica.contender();
  return why_cannot_apply(contender, lost).empty() ? contender.state.received : contender.state.executed;
}

}  // namespace

safety::Objections Succession::lasting_risks(const Contender& candidate, std::span<const Contender> replicas) const {
  const auto errant = errant_in(candidate, lost_, replicas);
  auto objections = safety::may_succeed(candidate, {lost_, {}, nullptr},
                                        errant.empty() ? "" : "has errant transactions: " + brief(errant));
  std::erase_if(objections, [](const safety::Objection& each) {
    constexpr std::array lasting{Refusal::errant_transactions, Refusal::outside_channel, Refusal::binlog_filters,
                                 Refusal::locked, Refusal::replica_left_behind};
    return std::ranges::count(lasting, each.refusal) == 0;
  });
  return objections;
}

// A master that returns read-only without transactions that its replicas have can never take writes again.
asio::awaitable<std::string> Succession::why_master_is_unfit() {
  auto& master = context_.engine.server(lost_.key);
  const auto read = co_await master.read();
  if (!read || !master.state.read_only) {
    co_return std::string();
  }
  std::vector<const ServerState*> states;
  for (const auto& replica : replicas_.all()) {
    if (replica->is_usable()) {
      [[maybe_unused]] const auto fresh = co_await replica->server().read();
      states.push_back(&replica->server().state);
    }
  }
  co_return describe_lost_history(master.state, states, {});
}

asio::awaitable<void> Succession::look_again() {
  auto looking = context_.is_still_dead([this] { return why_master_is_unfit(); });
  is_dead_ = co_await std::move(looking);
  looked_at_ = steady_clock::now();
}

// Relay logs may take long, and the master may be back meanwhile.
asio::awaitable<void> Succession::keep_looking() {
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer applied(executor);
  applied_ = &applied;
  do {
    if (!std::exchange(has_just_looked_, false)) {
      co_await look_again();
    }
    if (is_dead_ && applying_ > 0) {
      applied.expires_after(look_interval);
      co_await wait_on(applied);
    }
  } while (is_dead_ && applying_ > 0);
  applied_ = nullptr;
  if (!is_dead_) {
    for (const auto& replica : replicas_.all()) {
      replica->stop_waiting();
    }
    if (options_.cancel_donor) {
      options_.cancel_donor();
    }
  }
}

Choice Succession::choose_before_fence() const {
  auto known = replicas_.contenders();
  for (auto& contender : known) {
    contender.staleness.clear();
  }
  auto policy = policy_;
  policy.fail_if_applier_behind = false;
  auto living = lost_;
  living.durability = Durability::undeclared;
  return choose_successor(living, known, policy);
}

// A slow replica gives way once, as it would after the fence. If it is chosen again, it gets the whole timeout.
asio::awaitable<Result<void>> Succession::await_first_choice() {
  std::vector<const ReplicaSession*> failed;
  auto done = Result<void>();
  do {
    const auto choice = choose_before_fence();
    auto* const candidate = replicas_.find(policy_.requested ? policy_.requested : choice.successor);
    if (candidate == nullptr) {
      break;
    }
    // A candidate that does not receive depends on another replica's applier.
    const bool receives = candidate->channel() == nullptr || candidate->channel()->io_thread == ThreadState::running;
    const std::array needed{candidate, receives ? nullptr : replicas_.find(choice.catch_up_from)};
    const auto earlier = std::exchange(done, {});
    for (auto* replica : needed) {
      const bool is_retry = std::ranges::count(failed, replica) > 0;
      if (is_retry && !replica->is_stalled() && !replica->is_applying()) {
        co_return earlier;
      }
      // The applier of a semi-sync source may stand still until the recovery suspends that role.
      if (!done || replica == nullptr || !replica->is_applying() ||
          replica->contender().state.semi_sync.master_status) {
        continue;
      }
      const auto running = context_.show_running(Step::apply, replica->key(), "applying its relay log");
      auto received = replica->contender().state.received;
      const auto on_stall = is_retry ? ReplicaSession::OnStall::keep_waiting : give_way;
      done = co_await replica->wait_until_applied(std::move(received), on_stall);
      if (!done && is_retry) {
        co_return done;
      }
      if (!done) {
        failed.push_back(replica);
      }
    }
  } while (!done);
  co_return done;
}

// Risks only lower a rank in an outage. There is none yet, so those that outlast the promotion are refused.
asio::awaitable<Result<void>> Succession::check_requested(ReplicaSession& requested) {
  auto risks = lasting_risks(requested.contender(), replicas_.contenders());
  // Such an applier is not waited for, so chance would decide whether the fence was in vain.
  if (requested.channel() != nullptr && requested.channel()->has_until_condition) {
    risks.push_back({Refusal::until_condition, "its applier runs with an UNTIL condition"});
  }
  const auto allowed = enforce(risks, policy_.overrides());
  if (!allowed) {
    co_return allowed;
  }
  co_await requested.check_locks();
  checked_.push_back(requested.key());
  if (policy_.overrides().allows(Refusal::replication_account)) {
    co_return allowed;
  }
  const auto name = requested.key().to_string();
  if (requested.is_full()) {
    co_return safety::refused(Refusal::replication_account,
                              name + " has no free connection for clients or replicas; raise its max_connections");
  }
  const auto accepted = co_await replicas_.await_account_check(requested);
  co_return accepted ? accepted
                     : safety::refused(Refusal::replication_account,
                                       "the other replicas could not follow " + name + ": " + accepted.error().context);
}

asio::awaitable<bool> Succession::check_before_fence() {
  const auto begun = steady_clock::now();
  const auto choice = choose_before_fence();
  const auto is_possible = [&](const InstanceVerdict& each) {
    return each.verdict != Verdict::excluded && each.key == policy_.requested.value_or(each.key);
  };
  auto done = std::ranges::any_of(choice.verdicts, is_possible) ? Result<void>()
                                                                : make_error(Errc::unsupported, choice.refusal);
  auto* const requested = replicas_.find(policy_.requested);
  if (done && requested != nullptr) {
    done = co_await check_requested(*requested);
  }
  if (done && (requested != nullptr || !policy_.accept_any_loss)) {
    done = co_await await_first_choice();
  }
  if (!done) {
    report_.choice = {};
    report_.choice.refusal = done.error().context;
    for (const auto& each : choice.verdicts) {
      report_.choice.verdicts.push_back(
          is_possible(each) ? InstanceVerdict{each.key, Verdict::excluded, done.error().context} : each);
    }
    context_.failed(Step::choose, begun, choice.successor.value_or(InstanceKey()), done.error().context);
    report_.end = RecoveryEnd::no_successor;
  }
  co_return done.has_value();
}

void Succession::keep_all(TransactionSet transactions) {
  lost_.last_seen = std::move(transactions);
  lost_.durability = Durability::undeclared;  // the master itself is the proof
  policy_.acceptable_loss = 0;
  master_lives_ = true;
}

// One that cannot apply its relay log was chosen for what it has applied.
asio::awaitable<void> Succession::apply(ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  if (why_cannot_apply(replica.contender(), lost_).empty()) {
    const auto running = context_.show_running(Step::apply, replica.key(), "applying its relay log");
    const auto applied = co_await replica.apply_received(give_way);
    if (applied) {
      context_.done(Step::apply, begun, replica.key(), "all that was received is applied");
      if (const auto* now = replica.channel(); now != nullptr && now->exec_coordinates != now->read_coordinates) {
        co_await replica.refresh();  // spares has_partial_transaction() a round trip after the master's last check
      }
    } else if (is_dead_ && !replica.is_stalled()) {
      auto reason = applied.error().message();
      context_.failed(Step::apply, begun, replica.key(), reason);
      co_await replica.fail(std::move(reason));
    }
  }
  if (--applying_ == 0 && applied_ != nullptr) {
    applied_->cancel();
  }
}

// What a replica without a GTID position has received can be compared only once it is applied.
asio::awaitable<void> Succession::apply_uncounted() {
  const auto is_ahead = [this](const ReplicaSession& replica) {
    return std::ranges::none_of(replicas_.all(), [&](const auto& other) {
      const auto& state = other->contender().state;
      return other->is_usable() && other->channel() != nullptr && !has_uncounted_relay_log(state, lost_) &&
             other->channel()->read_coordinates >= replica.channel()->read_coordinates;
    });
  };
  for (const auto& replica : replicas_.all()) {
    const auto& contender = replica->contender();
    while (is_dead_ && replica->is_usable() && has_uncounted_relay_log(contender.state, lost_) &&
           why_cannot_apply(contender, lost_).empty() && is_ahead(*replica)) {
      applying_ = 1;
      std::vector<Task> tasks;
      tasks.push_back(keep_looking());
      tasks.push_back(apply(*replica));
      co_await run_all(std::move(tasks));
    }
  }
}

// A catch-up, a rescue and an undo delete relay logs. The next choice, also one of another leader, needs to know what
// they held.
void Succession::note_relay_logs() {
  std::vector<const ServerState*> states;
  for (const auto& replica : replicas_.all()) {
    if (replica->is_usable()) {
      states.push_back(&replica->contender().state);
      note_relay_log(lost_, replica->contender());
    }
  }
  if (options_.on_servers_read) {
    options_.on_servers_read(states);
  }
}

asio::awaitable<bool> Succession::catch_up(ReplicaSession& source) {
  const auto from = source.key();
  JournalEntry entry{
      .step = Step::catch_up, .instance = successor_->key(), .message = "replicating from " + from.to_string()};
  const auto running = context_.show_running(Step::catch_up, entry.instance, entry.message);
  if (!successor_->names_source(from)) {
    const bool recorded = co_await context_.begin(std::move(entry));
    if (!recorded) {
      tried_.push_back(successor_->key());
      co_return false;
    }
  }
  const auto begun = steady_clock::now();
  const auto wanted = has_.united(missing_from(applied_by(source, lost_), source));
  const auto done = co_await successor_->catch_up(from, wanted);
  if (!done && !successor_->is_stalled()) {
    auto reason = done.error().message();
    context_.failed(Step::catch_up, begun, successor_->key(), reason);
    co_await source.refresh();  // it may be the source that is gone
    if (source.is_usable()) {
      co_await successor_->fail(std::move(reason));
    }
  }
  if (!done) {
    co_return false;
  }
  has_ = wanted;
  context_.done(Step::catch_up, begun, successor_->key(), "has what only " + from.to_string() + " had");
  co_return true;
}

asio::awaitable<void> Succession::roll_back_partial_transaction() {
  const auto begun = steady_clock::now();
  const bool is_partial = co_await successor_->has_partial_transaction();
  const auto& state = successor_->contender().state;
  if (!is_partial || !state.executed.contains(state.received) ||
      successor_->names_source(report_.choice.catch_up_from.value_or(InstanceKey()))) {
    co_return;
  }
  InstanceKey helper;
  for (const auto& replica : replicas_.all()) {
    const auto& other = replica->contender().state;
    if (replica.get() != successor_ && replica->is_usable() && other.log_bin && other.channels.size() == 1 &&
        state.executed.contains(other.received)) {
      helper = replica->key();
    }
  }
  const auto running =
      context_.show_running(Step::apply, successor_->key(), "rolling back a half-received transaction");
  const auto rolled_back = co_await successor_->roll_back_partial_transaction(helper);
  constexpr std::uint32_t fatal_error = 1593;  // with which an applier says that it could not roll back
  const auto* channel = successor_->channel();
  if (!rolled_back) {
    context_.failed(Step::apply, begun, successor_->key(),
                    "the rows of a half-received transaction stay locked for up to a minute: " +
                        (rolled_back.error().code == Errc::access_denied && !state.version.is_mariadb()
                             ? "with the SYSTEM_USER privilege it would be rolled back at once"
                             : rolled_back.error().message()));
  } else if (channel != nullptr && channel->last_sql_errno == fatal_error) {
    context_.failed(Step::apply, begun, successor_->key(),
                    "a half-received transaction has changed non-transactional tables; check them on all servers");
  } else if (!state.version.is_mariadb()) {
    context_.done(Step::apply, begun, successor_->key(),
                  "a half-received transaction is rolled back, except for changes to non-transactional tables");
  }
}

// The successor and whoever has what it lacks apply their relay logs while the master is looked at. False when the
// choice must be made again.
asio::awaitable<bool> Succession::bring_up_to_date() {
  auto* const source = replicas_.find(report_.choice.catch_up_from);
  const auto failure_of = [](const ReplicaSession* replica) {
    return replica == nullptr ? "" : replica->contender().failure;
  };
  const auto earlier = std::pair(failure_of(successor_), failure_of(source));
  applying_ = source == nullptr ? 1 : 2;
  std::vector<Task> tasks;
  tasks.push_back(keep_looking());
  tasks.push_back(apply(*successor_));
  if (source != nullptr) {
    tasks.push_back(apply(*source));
  }
  co_await run_all(std::move(tasks));
  note_relay_logs();
  const auto is_ready = [](const ReplicaSession* replica) {
    return replica == nullptr || (replica->is_usable() && !replica->is_stalled());
  };
  if (!is_dead_ || !is_ready(successor_) || !is_ready(source) ||
      earlier != std::pair(failure_of(successor_), failure_of(source))) {
    co_return false;
  }
  has_ = applied_by(*successor_, lost_);
  if (source != nullptr) {
    const bool done = co_await catch_up(*source);
    if (!done) {
      co_return false;
    }
  }
  co_await roll_back_partial_transaction();
  if (steady_clock::now() - looked_at_ > look_interval) {
    co_await look_again();
  }
  co_return is_dead_ && successor_->is_usable();
}

std::string Succession::describe_passed_over() const {
  std::string text;
  for (const auto& each : report_.choice.verdicts) {
    if (successor_->contender().rule != PromotionRule::prefer && !policy_.requested &&
        replicas_.find(each.key)->contender().rule == PromotionRule::prefer) {
      text += "; the preferred " + each.key.to_string() + " does not: " + each.reason;
    }
  }
  return text;
}

asio::awaitable<bool> Succession::choose() {
  const auto begun = steady_clock::now();
  const auto* const earlier = successor_;
  has_just_looked_ = false;
  for (;;) {
    auto known = replicas_.contenders();
    for (auto& contender : known) {
      contender.staleness = master_lives_ ? "" : contender.staleness;
    }
    auto policy = policy_;
    if (is_rescue_pending()) {
      policy.acceptable_loss = std::numeric_limits<std::uint64_t>::max();
    }
    report_.choice = choose_successor(lost_, known, policy);
    successor_ = replicas_.find(report_.choice.successor);
    if (successor_ == nullptr || std::ranges::count(checked_, successor_->key()) > 0 || known.size() == 1) {
      break;
    }
    checked_.push_back(successor_->key());
    std::vector<Task> tasks;
    tasks.push_back(successor_->check_locks());
    tasks.push_back(look_again());
    co_await run_all(std::move(tasks));
    if (!is_dead_) {
      co_return false;
    }
    has_just_looked_ = true;
  }
  if (successor_ == nullptr || std::ranges::count(tried_, successor_->key()) > 0) {
    const auto reason = successor_ == nullptr ? report_.choice.refusal : "no other replica can take its place";
    context_.failed(Step::choose, begun, successor_ == nullptr ? InstanceKey() : successor_->key(), reason);
    report_.end = RecoveryEnd::no_successor;
    co_return false;
  }
  if (successor_ != earlier) {
    context_.done(Step::choose, begun, successor_->key(), "takes the master's place" + describe_passed_over());
  }
  co_return true;
}

// Ends, because a round that leads nowhere either rules a replica out or brings one closer to its deadline or to the
// end of its relay log.
asio::awaitable<bool> Succession::run() {
  // A replica that has restarted has lost its relay log, so the others may hold what only it had acknowledged.
  auto& pings = lost_.pings.answered;
  for (const auto& replica : replicas_.all()) {
    if (lost_.durability != Durability::wait && !pings.empty() && replica->is_usable() &&
        replica->server_start() + std::chrono::seconds(1) > pings.back().at) {
      pings.back().semi_sync.master_status = false;
    }
  }
  const auto is_newly_silent = [](const auto& replica) {
    return replica->is_unread(ReplicaSession::Unread::silent) && !replica->contender().is_silent;
  };
  if (std::ranges::any_of(replicas_.all(), is_newly_silent)) {
    co_await look_again();
  }
  co_await apply_uncounted();
  while (is_dead_ && !context_.is_left()) {
    const auto begun = steady_clock::now();
    const bool are_read = co_await read_slow_replicas();
    if (!are_read || refuse_for_unread_replica()) {
      break;
    }
    note_relay_logs();
    const bool chosen = co_await choose();
    if (!chosen) {
      break;
    }
    const auto rank = successor_->contender().second_choice;
    const bool ready = co_await bring_up_to_date();
    [[maybe_unused]] const auto accepted = co_await replicas_.await_account_check(*successor_);
    if (successor_->contender().second_choice != rank) {
      continue;
    }
    if (ready && is_rescue_pending()) {
      co_await rescue();
      continue;
    }
    auto remaining = ready ? find_remaining() : std::vector<const ReplicaSession*>();
    if (ready && steady_clock::now() - begun > state_lifetime) {
      co_await replicas_.refresh();
    }
    if (replicas_.yield_to_other_master()) {
      break;
    }
    auto attempt = Attempt::try_another;
    const auto is_unread = [this](const auto& replica) { return is_slow(*replica) || may_hold_more(*replica); };
    if (ready && std::ranges::none_of(replicas_.all(), is_unread)) {
      const bool is_frozen = co_await freeze_remaining(std::move(remaining));
      if (is_frozen) {
        attempt = co_await open();
      }
    }
    if (attempt != Attempt::try_another) {
      co_return attempt == Attempt::succeeded;
    }
    co_await replicas_.refresh();
  }
  co_return false;
}

}  // namespace topology::recovery
