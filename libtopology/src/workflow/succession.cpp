// The order of steps and its reasons: docs/explanation/failover.md.
#include "workflow/succession.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "recovery/following.hpp"
#include "recovery/master_history.hpp"
#include "recovery/semi_sync.hpp"
#include "topology/instance.hpp"
#include "workflow/run_all.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// How old the last look at the master may be when another server is opened.
constexpr std::chrono::seconds look_interval{1};
// How long a server that was being opened for writes may be away before another one is.
constexpr std::chrono::seconds absence_limit{3};
constexpr std::chrono::milliseconds retry_pause{250};

}  // namespace

// ---- Choosing ------------------------------------------------------------------------------------------------------

asio::awaitable<void> Succession::look_again() {
  is_dead_ = co_await context_.is_still_dead();
  looked_at_ = steady_clock::now();
}

// Relay logs may take long, and the master may be back meanwhile.
asio::awaitable<void> Succession::keep_looking() {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto executor = co_await asio::this_coro::executor;
  asio::steady_timer applied(executor);
  applied_ = &applied;
  do {
    co_await look_again();
    if (is_dead_ && applying_ > 0) {
      applied.expires_after(look_interval);
      [[maybe_unused]] const auto [code] = co_await applied.async_wait(token);
    }
  } while (is_dead_ && applying_ > 0);
  applied_ = nullptr;
  if (!is_dead_) {
    for (const auto& replica : replicas_.all()) {
      replica->stop_waiting();
    }
  }
}

asio::awaitable<void> Succession::apply(ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::apply, replica.key(), "applying its relay log");
  const auto applied = co_await replica.apply_received();
  if (applied) {
    context_.done(Step::apply, begun, replica.key(), "all that was received is applied");
  } else if (is_dead_) {
    context_.failed(Step::apply, begun, replica.key(), applied.error().message());
    gives_up_rest_ = policy_.accept_any_loss && replica.is_usable();
    if (!gives_up_rest_) {
      replica.exclude(applied.error().message());
    }
  }
  if (--applying_ == 0 && applied_ != nullptr) {
    applied_->cancel();
  }
}

asio::awaitable<bool> Succession::catch_up(ReplicaSession& source) {
  const auto begun = steady_clock::now();
  const auto wanted = has_.united(source.contender().state.received);
  const auto from = source.key();
  const auto running = context_.show_running(Step::catch_up, successor_->key(), "replicating from " + from.to_string());
  const auto caught_up = co_await successor_->catch_up(from, wanted);
  if (!caught_up) {
    context_.failed(Step::catch_up, begun, successor_->key(), caught_up.error().message());
    co_await source.refresh();  // it may be the source that is gone
    if (source.is_usable()) {
      successor_->exclude(caught_up.error().message());
    }
    co_return false;
  }
  has_ = wanted;
  co_await successor_->refresh();  // its binary log has what the others may need
  context_.done(Step::catch_up, begun, successor_->key(), "has what only " + from.to_string() + " had");
  co_return true;
}

// The successor and whoever has what it lacks apply their relay logs while the master is looked at.
asio::awaitable<bool> Succession::bring_up_to_date() {
  auto* const source = replicas_.find(report_.choice.catch_up_from);
  applying_ = source == nullptr ? 1 : 2;
  gives_up_rest_ = false;
  std::vector<Task> tasks;
  tasks.push_back(keep_looking());
  tasks.push_back(apply(*successor_));
  if (source != nullptr) {
    tasks.push_back(apply(*source));
  }
  co_await run_all(std::move(tasks));
  if (!is_dead_ || !successor_->is_usable() || (source != nullptr && !source->is_usable())) {
    co_return false;
  }
  const auto& state = successor_->contender().state;
  has_ = gives_up_rest_ ? state.executed : state.received;
  if (source != nullptr) {
    const bool caught_up = co_await catch_up(*source);
    if (!caught_up) {
      co_return false;
    }
  }
  if (steady_clock::now() - looked_at_ > look_interval) {
    co_await look_again();
  }
  co_return is_dead_;
}

// Ends, because each round that leads nowhere excludes a replica.
asio::awaitable<bool> Succession::run() {
  for (;;) {
    const auto begun = steady_clock::now();
    const auto known = replicas_.contenders();
    report_.choice = choose_successor(lost_, known, policy_);
    successor_ = replicas_.find(report_.choice.successor);
    if (successor_ == nullptr) {
      context_.failed(Step::choose, begun, {}, report_.choice.refusal);
      report_.end = RecoveryEnd::no_successor;
      co_return false;
    }
    context_.done(Step::choose, begun, successor_->key(), "takes the master's place");
    const bool ready = co_await bring_up_to_date();
    if (!is_dead_) {
      co_return false;
    }
    if (!ready) {
      continue;
    }
    const auto attempt = co_await open();
    if (attempt != Attempt::try_another) {
      co_return attempt == Attempt::succeeded;
    }
  }
}

// ---- Opening -------------------------------------------------------------------------------------------------------

asio::awaitable<Succession::Attempt> Succession::open() {
  JournalEntry entry{.step = Step::promote, .instance = successor_->key(), .message = "opening it for writes"};
  entry.facts.emplace_back("received", has_.to_string());
  const bool recorded = co_await context_.begin(std::move(entry));
  if (!recorded) {
    co_return Attempt::give_up;
  }
  const auto begun = steady_clock::now();
  const auto running = context_.show_running(Step::promote, successor_->key(), "making it the master");
  auto attempt = Attempt::try_another;
  const auto done = co_await stop_and_open(attempt);
  if (!done) {
    context_.failed(Step::promote, begun, successor_->key(), done.error().message());
    successor_->exclude(done.error().message());
  } else if (attempt == Attempt::succeeded) {
    succeed(begun, options_.promotion == Promotion::writable ? "takes writes" : "is left read-only");
  }
  co_return attempt;
}

void Succession::succeed(RecoveryContext::Clock::time_point begun, std::string message) {
  report_.successor = successor_->key();
  report_.end = RecoveryEnd::recovered;
  context_.done(Step::promote, begun, successor_->key(), std::move(message));
}

asio::awaitable<Result<void>> Succession::stop_and_open(Attempt& attempt) {
  auto done = co_await successor_->stop_replication();
  if (!done) {
    co_return done;
  }
  if (options_.promotion == Promotion::chosen) {
    attempt = Attempt::succeeded;
    co_return done;
  }
  co_await set_semi_sync();
  // This program may have been frozen since it recorded the step.
  bool allowed = false;
  std::vector<Task> tasks;
  tasks.push_back(ask_leave(allowed));
  tasks.push_back(note_log_position());
  co_await run_all(std::move(tasks));
  if (!allowed) {
    attempt = Attempt::give_up;
    co_return done;
  }
  done = co_await make_writable();
  if (done) {
    attempt = Attempt::succeeded;
  } else {
    co_await confirm_read_only(*successor_);
  }
  co_return done;
}

asio::awaitable<void> Succession::ask_leave(bool& allowed) {
  allowed = co_await context_.may_act();
}

asio::awaitable<void> Succession::note_log_position() {
  const auto position = co_await successor_->log_position();
  report_.successor_coordinates = position.empty() ? "" : position.to_string();
}

// When the answer is lost, the server itself tells whether it takes writes.
asio::awaitable<Result<void>> Succession::make_writable() {
  auto done = co_await successor_->make_writable();
  if (!done && is_outcome_unknown(done.error())) {
    co_await successor_->open();
    co_await wait_for(*successor_);
    if (successor_->is_opened()) {
      done = Result<void>();
    }
  }
  co_return done;
}

// The first write must be protected already, and must not wait for replicas that are not there.
asio::awaitable<void> Succession::set_semi_sync() {
  const auto known = replicas_.contenders();
  const auto plan = plan_semi_sync(lost_, successor_->contender().state, known);
  if (plan.reason.empty()) {
    co_return;
  }
  const auto begun = steady_clock::now();
  auto set = Result<void>();
  if (plan.wanted) {
    const auto wanted = *plan.wanted;
    set = co_await successor_->set_semi_sync(wanted);
  }
  if (set) {
    context_.done(Step::promote, begun, successor_->key(), plan.reason);
  } else {
    context_.failed(Step::promote, begun, successor_->key(), set.error().message());
  }
}

// Before another one is opened: nobody may write to two servers.
asio::awaitable<void> Succession::confirm_read_only(ReplicaSession& server) {
  const auto begun = steady_clock::now();
  const auto closed = co_await server.make_read_only();
  if (!closed) {
    report_.may_be_writable.push_back(server.key());
    context_.failed(Step::promote, begun, server.key(), "may take writes when it is back: " + closed.error().message());
  }
}

// Own writes of a replica, and what it has from other sources, are no obstacle.
std::string Succession::obstacle_to(const ReplicaSession& replica) const {
  const auto all = replicas_.contenders();
  std::vector<const Contender*> readable;
  for (const auto& each : all) {
    if (each.trouble.empty()) {
      readable.push_back(&each);
    }
  }
  const auto history = MasterHistory::make(lost_, readable);
  const auto& state = replica.contender().state;
  const auto own = history->part_of(state.received, replica.contender()).subtracted(has_);
  const auto successor = successor_->key().to_string();
  if (!own.empty()) {
    return "has transactions that " + successor + " lacks: " + own.to_string();
  }
  const bool keeps_relay_logs = !state.version.is_mariadb() && replica.is_applying();
  const auto gap = find_gap_in_log(successor_->contender().state, keeps_relay_logs ? state.received : state.executed);
  return gap.empty() ? "" : successor + " cannot continue its replication: it " + gap;
}

// ---- After another program -----------------------------------------------------------------------------------------

asio::awaitable<void> Succession::wait_for(ReplicaSession& server) {
  constexpr auto token = asio::as_tuple(asio::use_awaitable);
  const auto executor = co_await asio::this_coro::executor;
  const auto running = context_.show_running(Step::promote, server.key(), "waiting for it to answer");
  const auto deadline = steady_clock::now() + absence_limit;
  while (!server.is_usable() && steady_clock::now() < deadline) {
    asio::steady_timer pause(executor, retry_pause);
    [[maybe_unused]] const auto [code] = co_await pause.async_wait(token);
    co_await server.open();
  }
}

const ReplicaSession* Succession::follower_of(const InstanceKey& source) const {
  for (const auto& replica : replicas_.all()) {
    const auto& channels = replica->contender().state.channels;
    const bool follows = std::ranges::any_of(channels, [&](const ReplicationChannel& channel) {
      return channel.source == source && channel.io_thread == ThreadState::running;
    });
    if (replica->is_usable() && follows) {
      return replica.get();
    }
  }
  return nullptr;
}

// It may have taken writes, which some of the replicas have: they are no reproach to these.
asio::awaitable<bool> Succession::replace_lost_successor() {
  const auto gone = successor_->key();
  if (const auto* follower = follower_of(gone)) {
    context_.leave_unfinished(gone.to_string() + " was being opened for writes and cannot be reached, but " +
                              follower->key().to_string() + " replicates from it");
    co_return false;
  }
  context_.failed(Step::promote, steady_clock::now(), gone,
                  "was being opened for writes, and is gone: another one takes its place");
  lost_.former_master_uuids.push_back(successor_->contender().instance->server_uuid);
  report_.may_be_writable.push_back(gone);
  const bool replaced = co_await run();
  co_return replaced;
}

asio::awaitable<bool> Succession::resume(const std::vector<InstanceKey>& promoted) {
  const auto begun = steady_clock::now();
  for (const auto& key : promoted) {
    successor_ = replicas_.find(key);
    if (successor_ != nullptr && key != promoted.back()) {
      co_await confirm_read_only(*successor_);  // the other program had given it up
    }
  }
  if (successor_ == nullptr) {
    context_.leave_unfinished(promoted.back().to_string() + " was being opened for writes, and is not known any more");
    co_return false;
  }
  co_await wait_for(*successor_);
  if (!successor_->is_usable()) {
    const bool replaced = co_await replace_lost_successor();
    co_return replaced;
  }
  has_ = successor_->contender().state.received;
  if (successor_->is_opened()) {
    succeed(begun, "takes writes already");
    co_return true;
  }
  co_await look_again();
  if (!is_dead_) {
    co_return false;
  }
  const auto attempt = co_await open();
  if (attempt != Attempt::try_another) {
    co_return attempt == Attempt::succeeded;
  }
  const bool replaced = co_await run();
  co_return replaced;
}

}  // namespace topology::recovery
