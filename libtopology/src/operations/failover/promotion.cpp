// The part of a succession that makes the chosen replica the master, also after another program began to.
#include <algorithm>
#include <utility>

#include "core/format.hpp"
#include "core/pause.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/succession.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "recovery/semi_sync.hpp"
#include "recovery/transactions.hpp"
#include "safety/rules.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// How long a server that was being opened for writes may be away before another one is.
constexpr std::chrono::seconds absence_limit{3};
constexpr std::chrono::milliseconds retry_pause{250};

}  // namespace

// ---- Opening -------------------------------------------------------------------------------------------------------

asio::awaitable<Succession::Attempt> Succession::open() {
  promoted_ = successor_->contender();
  contenders_ = replicas_.contenders();
  JournalEntry entry{.step = Step::promote, .instance = successor_->key(), .message = "opening it for writes"};
  entry.facts.emplace_back("received", has_.to_string());
  const bool recorded = co_await context_.begin(std::move(entry));
  if (!recorded) {
    co_return Attempt::give_up;
  }
  promotion_begun_ = steady_clock::now();
  const auto running = context_.show_running(Step::promote, successor_->key(), "making it the master");
  auto done = co_await prepare_promotion();
  if (done && options_.promotion == Promotion::writable) {
    if (is_final() && is_writer()) {
      is_promotion_pending_ = true;
      co_return Attempt::succeeded;
    }
    done = co_await allow_writes();
  }
  const bool is_master = co_await report_promotion(std::move(done));
  co_return is_master ? Attempt::succeeded : Attempt::try_another;
}

asio::awaitable<bool> Succession::finish_promotion() {
  if (!std::exchange(is_promotion_pending_, false)) {
    co_return true;
  }
  const auto running = context_.show_running(Step::promote, successor_->key(), "making it the master");
  auto done = co_await allow_writes();
  const bool is_master = co_await report_promotion(std::move(done));
  co_return is_master;
}

asio::awaitable<bool> Succession::report_promotion(Result<void> done) {
  const auto begun = promotion_begun_;
  if (!done && is_writer() && !context_.is_left()) {
    keep_lost_successor(begun, done.error().message());
    co_return true;
  }
  if (!done) {
    auto reason = done.error().message();
    context_.failed(Step::promote, begun, successor_->key(), reason);
    tried_.push_back(successor_->key());
    co_await successor_->fail(std::move(reason));
  } else {
    succeed(begun, options_.promotion == Promotion::writable ? "takes writes" : "is left read-only");
    report_risks(contenders_);
  }
  co_return done.has_value();
}

// An outage is harm too, so such a replica is promoted as a last resort. Somebody must then check the data.
void Succession::report_risks(std::span<const Contender> replicas) {
  const auto& successor =
      *std::ranges::find(replicas, successor_->key(), [](const Contender& each) { return each.state.key; });
  if (const auto doubt = doubt_about_filters(successor, lost_);
      !doubt.empty() && !policy_.overrides().allows(Refusal::replication_filters)) {
    context_.failed(Step::choose, steady_clock::now(), successor_->key(), doubt + "; check the data of the cluster");
  }
  for (const auto& risk : lasting_risks(successor, replicas)) {
    if (!policy_.overrides().allows(risk.refusal)) {
      const auto* const advice = risk.refusal == Refusal::locked ? "" : "; check the data of the cluster";
      context_.failed(Step::choose, steady_clock::now(), successor_->key(),
                      "was promoted as a last resort, and " + risk.reason + advice);
    }
  }
}

// A sole replica is not checked before its promotion, since the answer would change nothing.
asio::awaitable<void> Succession::report_connections() {
  if (std::ranges::count(checked_, successor_->key()) == 0) {
    co_await successor_->check_locks();
  }
  if (successor_->is_full()) {
    context_.failed(Step::choose, steady_clock::now(), successor_->key(),
                    "was promoted without a free connection; raise its max_connections");
  }
}

void Succession::succeed(RecoveryContext::Clock::time_point begun, std::string message) {
  report_.successor = successor_->key();
  report_.end = RecoveryEnd::recovered;
  context_.done(Step::promote, begun, successor_->key(), std::move(message));
}

asio::awaitable<Result<void>> Succession::prepare_promotion() {
  // MariaDB does not show the position while commits wait for a semi-sync replica, and the stop must not wait for that.
  successor_->server().reads_back_position = !successor_->server().state.semi_sync.master_status;
  auto done = co_await successor_->stop_replication();
  successor_->server().reads_back_position = false;
  if (!done) {
    co_return done;
  }
  start_ = {};
  if (!successor_->server().state.semi_sync.master_status || options_.promotion == Promotion::chosen) {
    start_ = co_await successor_->log_position();
  }
  const auto updated = co_await successor_->update_slave_position();
  if (!updated) {
    context_.failed(Step::promote, steady_clock::now(), successor_->key(), updated.error().message());
  }
  if (options_.promotion == Promotion::chosen) {
    co_return done;
  }
  if (const auto missing = has_.subtracted(transactions_of(successor_->server()));
      is_final() && !missing.empty() && !policy_.accept_any_loss) {
    co_return make_error(Errc::query_failed, format("{} has not applied {}", successor_->key(), brief(missing)));
  }
  // Shows that the account may change read_only. On MySQL, the semi-sync variables need the same privilege.
  if (is_final() && promoted_.state.version.is_mariadb()) {
    done = co_await successor_->make_read_only();
  }
  if (!done) {
    co_return done;
  }
  auto ackers = plan_ackers();
  const auto count = static_cast<std::uint32_t>(ackers.size());
  ackers_.reset();
  co_await set_semi_sync(count);
  if (const auto is_protected = check_semi_sync(); !is_protected) {
    co_return is_protected;
  }
  if (start_.empty()) {
    start_ = co_await successor_->log_position();
  }
  if (is_writer() && is_final() && !successor_->server().is_connected()) {  // each further step would have to time out
    co_return make_error(Errc::connection_lost, successor_->key().to_string());
  }
  report_.successor_coordinates = start_.empty() ? "" : start_.to_string();
  done = co_await store_term(std::move(ackers));
  co_return done;
}

asio::awaitable<Result<void>> Succession::allow_writes() {
  // After a crash the channel would start again, and apply the old master's unacknowledged transactions on top of newer
  // ones. A failure is reported by the second attempt, after the promotion.
  if (is_final() && !successor_->applier_lingers()) {
    [[maybe_unused]] const auto forgotten = co_await forget_source();
  }
  const auto done = co_await make_writable();
  if (!done && !context_.is_left() && !is_writer()) {
    co_await confirm_read_only(*successor_);
  }
  co_return done;
}

asio::awaitable<Result<void>> Succession::forget_source() {
  if (has_forgotten_source_) {
    co_return Result<void>();
  }
  if (successor_->channel() != nullptr) {
    const auto name = successor_->channel()->name;
    const auto options = co_await successor_->server().ask(&mysql::ServerControl::read_channel_options, name);
    if (!options && !successor_->server().is_connected()) {
      co_return options.error();
    }
    channel_options_ = options ? *options : channel_options_;
  }
  const auto forgotten = co_await successor_->forget_source();
  has_forgotten_source_ = forgotten.has_value();
  co_return forgotten;
}

// ---- The write term ------------------------------------------------------------------------------------------------

bool Succession::is_writer() const {
  const auto term = term_of(context_.engine, successor_->server());
  return term && term->writer == successor_->key();
}

// Once its write term is stored, no other replica is tried.
bool Succession::is_final() const {
  return promoted_.state.read_only && term_of(context_.engine, successor_->server());
}

bool Succession::is_listed(const ReplicaSession& replica) const {
  const auto term = term_of(context_.engine, successor_->server());
  const auto& holders = is_writer() ? term->holders : report_.holders;  // a dry run stores nothing
  return term && std::ranges::count(holders.replicas, replica.key(), &ReplicaProcess::key) > 0;
}

// The replicas that will follow with the semi-sync role. Those that lack it get it when they are moved.
std::vector<ServerState> Succession::plan_ackers() const {
  // A receiver that waits for disk space neither notices the end of its master nor stops (seen on MySQL 8.4).
  const auto is_stuck = [this](const ReplicaSession& replica) {
    return context_.is_refused() && !replica.contender().failure.empty() && replica.channel() != nullptr &&
           replica.channel()->io_thread == ThreadState::running;
  };
  std::vector<operations::Server*> followers;
  for (const auto& replica : replicas_.all()) {
    if (replica.get() != successor_ && replica->is_usable() && replica->will_receive() && !is_stuck(*replica) &&
        !replica->accepts_no_connection() && obstacle_to(*replica).empty()) {
      followers.push_back(&replica->server());
    }
  }
  const auto enlisted = replicas_to_enlist(context_.engine, successor_->server(), followers, lost_.recorded_wait_count);
  std::vector<ServerState> ackers;
  for (const auto* follower : followers) {
    if (follower->state.semi_sync.replica_enabled || std::ranges::count(enlisted, follower) > 0) {
      ackers.emplace_back(follower->state).semi_sync.replica_enabled = true;
    }
  }
  return ackers;
}

asio::awaitable<Result<void>> Succession::store_term(std::vector<ServerState> ackers) {
  auto open = opening_of(successor_->server(), {});
  open.revoked = lost_.key;
  open.role = promoted_.state.read_only ? open.role : promoted_.state.semi_sync;
  open.baseline = has_;
  open.replicas = std::move(ackers);
  open.is_forced = policy_.accept_any_loss || lost_.durability != Durability::wait;
  TermEvent event = std::move(open);
  report_.holders = next({.writer = lost_.key}, event).value().holders;
  if (is_writer() && !promoted_.state.read_only) {  // it has lost only its standby
    co_return Result<void>();
  }
  const auto done = co_await change_term(context_.engine, successor_->server(), std::move(event));
  if (!done && is_writer()) {
    context_.leave_unfinished(done.error().message());
  }
  co_return done;
}

// It may have acknowledged commits, so the other replicas follow it. It is then recovered like any failed master.
void Succession::keep_lost_successor(RecoveryContext::Clock::time_point begun, const std::string& cause) {
  report_.successor = successor_->key();
  report_.end = RecoveryEnd::recovered;
  report_.has_lost_successor = true;
  context_.failed(Step::promote, begun, successor_->key(),
                  "failed while it was made writable, and needs a recovery of its own: " + cause);
}

// ---- Semi-sync -----------------------------------------------------------------------------------------------------

// Only a sole survivor may open without semi-sync in a cluster that waits.
Result<void> Succession::check_semi_sync() const {
  const bool is_required =
      lost_.holders.wait_count > 0 && ackers_ > 0U && !policy_.overrides().allows(Refusal::semi_sync);
  return !is_required || successor_->server().state.semi_sync.master_enabled
             ? Result<void>()
             : safety::refused(Refusal::semi_sync, "semi-sync cannot be enabled, and Durability is \"wait\"");
}

// The server itself tells whether it takes writes, also when the answer is lost.
asio::awaitable<Result<void>> Succession::make_writable() {
  const auto done = co_await successor_->make_writable();
  if (done || (successor_->is_usable() && !is_outcome_unknown(done.error()))) {
    co_return done;
  }
  co_await wait_for(*successor_);
  co_return successor_->is_usable() && !successor_->contender().state.read_only ? Result<void>() : done;
}

// The first write must be protected already, and must not wait for replicas that are not there.
asio::awaitable<void> Succession::set_semi_sync(std::uint32_t ackers) {
  const auto& state = successor_->contender().state;
  // A co-master that takes writes already keeps semi-sync while a replica reconnects.
  const auto own = successor_->contender().semi_sync_replicas;
  const bool is_serving = !promoted_.state.read_only && promoted_.state.semi_sync.master_status;
  ackers += is_serving ? own : std::min(own, promoted_.state.semi_sync.master_clients);
  if (ackers == 0 && is_final()) {  // commits wait until a repair has enabled their role
    const auto may_follow = [this](const InstanceKey& key) {
      const auto* const moved = replicas_.find(key);
      return moved == nullptr || moved->is_following() || !moved->is_usable();
    };
    ackers = static_cast<std::uint32_t>(
        std::ranges::count_if(options_.write_terms->possible_ackers(successor_->key()), may_follow));
  }
  if (has_lost_only_its_standby(lost_, promoted_.state)) {
    co_await keep_semi_sync(ackers);
    co_return;
  }
  const auto plan = plan_semi_sync(lost_, state, ackers);
  const auto earlier = std::exchange(ackers_, ackers);
  const auto before = plan_semi_sync(lost_, state, earlier.value_or(0)).wanted;
  const bool is_in_effect =
      earlier && (!before || before->wait_for_replica_count == plan.wanted->wait_for_replica_count);
  if (plan.reason.empty() || is_in_effect) {
    co_return;
  }
  const auto begun = steady_clock::now();
  auto set = Result<void>();
  if (plan.wanted) {
    const auto wanted = *plan.wanted;
    set = co_await successor_->set_semi_sync(wanted);
    if (set || is_outcome_unknown(set.error())) {
      report_.holders.wait_count = std::min(report_.holders.wait_count, wanted.wait_for_replica_count);
    }
  }
  if (!set) {
    context_.failed(Step::promote, begun, successor_->key(), set.error().message());
  } else if (!plan.wanted) {
    context_.failed(Step::promote, begun, successor_->key(), plan.reason + "; install the source plugin");
  } else if (earlier > ackers) {
    context_.failed(Step::promote, begun, successor_->key(),
                    "a semi-sync replica does not receive, so it " + plan.reason);
  } else {
    context_.done(Step::promote, begun, successor_->key(), plan.reason);
  }
}

// As on any master that loses a replica, its own timeout decides when commits become asynchronous.
asio::awaitable<void> Succession::keep_semi_sync(std::uint32_t ackers) {
  const auto begun = steady_clock::now();
  const auto& role = promoted_.state.semi_sync;
  const auto needed = std::max(1U, role.master_wait_for_replica_count);
  const bool is_reported = std::exchange(ackers_, ackers).value_or(needed) < needed;
  const auto restored = co_await successor_->restore_semi_sync();
  if (!restored) {
    context_.failed(Step::promote, begun, successor_->key(), restored.error().message());
  } else if (role.master_enabled && ackers < needed && !is_reported) {
    context_.failed(Step::promote, begun, successor_->key(),
                    format("has {} of {} semi-sync replicas; its commits wait until the others connect or the "
                           "semi-sync timeout expires",
                           ackers, needed));
  }
}

// Commits wait for a listed replica whose move is still under way.
asio::awaitable<void> Succession::match_semi_sync_to_followers() {
  const auto ackers = std::ranges::count_if(replicas_.all(), [this](const auto& replica) {
    return replica->is_following() ? replica->contender().state.semi_sync.replica_status
                                   : replica->is_busy() && is_listed(*replica);
  });
  const auto count = static_cast<std::uint32_t>(ackers);
  // A lower count on record would keep a lost successor from being replaced.
  if ((!ackers_ || count < *ackers_) && is_writer()) {
    co_await successor_->refresh();
    if (!successor_->is_usable() || successor_->server().has_restarted()) {
      co_return;
    }
  }
  co_await set_semi_sync(count);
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

// ---- After another program -----------------------------------------------------------------------------------------

asio::awaitable<void> Succession::wait_for(ReplicaSession& server) {
  const auto running = context_.show_running(Step::promote, server.key(), "waiting for it to answer");
  const auto deadline = steady_clock::now() + absence_limit;
  while (!server.is_usable() && steady_clock::now() < deadline) {
    co_await pause_for(retry_pause);
    co_await server.open();
  }
}

const ReplicaSession* Succession::follower_of(const InstanceKey& source) const {
  for (const auto& replica : replicas_.all()) {
    if (replica->is_usable() && replica->names_source(source) &&
        replica->channel()->io_thread == ThreadState::running) {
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
  is_resumed_ = true;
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
  if (is_writer() && !successor_->is_usable()) {
    has_ = term_of(context_.engine, successor_->server())->holders.baseline;
    promoted_ = successor_->contender();
    promoted_.state = observed_state(*promoted_.instance);
    promoted_ = caught_up(promoted_, has_);
    keep_lost_successor(begun, successor_->contender().trouble);
    co_return true;
  }
  if (!successor_->is_usable()) {
    const bool replaced = co_await replace_lost_successor();
    co_return replaced;
  }
  has_ = successor_->contender().state.received;
  promoted_ = successor_->contender();
  if (successor_->is_opened()) {
    succeed(begun, "takes writes already");
    co_return true;
  }
  if (is_writer() && successor_->server().has_restarted()) {
    keep_lost_successor(begun, "it has restarted");
    co_return true;
  }
  if (!is_writer()) {
    co_await look_again();
  }
  if (!is_dead_) {
    co_return false;
  }
  // Without a stored term it has not taken writes, and the proof must be made again.
  const bool needs_proof = !is_writer() && lost_.durability == Durability::wait;
  if (needs_proof) {
    co_await replicas_.freeze(policy_);
    const bool replaced = co_await run();
    co_return replaced;
  }
  const auto attempt = co_await open();
  if (attempt != Attempt::try_another) {
    co_return attempt == Attempt::succeeded;
  }
  const bool replaced = co_await run();
  co_return replaced;
}

}  // namespace topology::recovery
