// The order of steps and its reasons: docs/develop/failover.md.
#include "topology/recovery/master_recovery.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <iterator>
#include <string_view>
#include <utility>

#include "core/pause.hpp"
#include "engine/forgotten_channel.hpp"
#include "engine/run_all.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/living_master.hpp"
#include "operations/failover/recovery_context.hpp"
#include "operations/failover/replica_sessions.hpp"
#include "operations/failover/succession.hpp"
#include "recovery/assessment.hpp"
#include "recovery/following.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

using Task = asio::awaitable<void>;
using Consent = RecoveryContext::Consent;

// How long the clients of the new master wait for a semi-sync replica that is slow to follow.
constexpr std::chrono::seconds acker_limit{2};

constexpr std::string_view allow_fact = "request.allow.";

// A resumed recovery does what was asked of the one that it continues.
MasterFailure with_journaled_request(MasterFailure failure) {
  const auto request = read_journal(failure.journal).request;
  auto& policy = failure.policy;
  policy.requested = request.candidate ? request.candidate : policy.requested;
  policy.accept_any_loss = policy.accept_any_loss || request.accept_any_loss;
  policy.force = policy.force || request.force;
  for (const auto& entry : failure.journal) {
    for (const auto& [name, value] : entry.facts) {
      if (name.starts_with(allow_fact) && std::ranges::count(policy.allow, value) == 0) {
        policy.allow.push_back(value);
      }
    }
  }
  failure.may_live = failure.may_live || request.may_live;
  return failure;
}

class MasterRecovery {
 public:
  MasterRecovery(const asio::any_io_executor& executor, MasterFailure failure, RecoveryOptions options, Ports ports);

  asio::awaitable<RecoveryReport> run();

 private:
  asio::awaitable<bool> claim();
  asio::awaitable<bool> prepare();
  asio::awaitable<bool> ask_hooks();
  [[nodiscard]] bool is_dispensable(const ReplicaSession& moved) const;
  void renew_candidates();
  asio::awaitable<bool> fence();
  asio::awaitable<bool> freeze();
  asio::awaitable<bool> find_successor();
  Task hand_over();
  Task put_in_service();
  [[nodiscard]] bool has_writable_successor() const;
  Task repoint_all();
  Task settle_successor();
  Task save_channel_options();
  Task forget_source();

  [[nodiscard]] JournalEntry evidence() const;
  void draw_certificate();
  void report_followers();
  [[nodiscard]] bool has_stored_writer();

  MasterFailure failure_;
  RecoveryOptions options_;
  InterruptedRecovery interrupted_;
  RecoveryContext context_;
  RecoveryReport& report_;
  ReplicaSessions replicas_;
  Succession succession_;
  LivingMaster master_;
  CertificateEvidence certified_;
  asio::steady_timer repointed_;  // expires when all replicas are moved, or have had their time
  bool is_promoted_ = false;
};

MasterRecovery::MasterRecovery(const asio::any_io_executor& executor, MasterFailure failure, RecoveryOptions options,
                               Ports ports)
    : failure_(with_journaled_request(std::move(failure))),
      options_(std::move(options)),
      interrupted_(read_journal(failure_.journal)),
      context_(executor, ports, options_),
      report_(context_.report),
      replicas_(executor, std::move(failure_.replicas), failure_.lost, options_, context_),
      succession_(failure_, options_, replicas_, context_),
      master_(failure_, options_, context_, interrupted_.has_closed_master),
      repointed_(executor) {
  options_.is_apply_timeout_total = options_.is_apply_timeout_total || failure_.policy.accept_any_loss;
  report_.uid = failure_.uid;
  report_.failed = failure_.lost.key;
  replicas_.resume(failure_.journal);
  replicas_.check_account_when_opened();
  certified_.judged_at = std::chrono::system_clock::now();
}

// ---- Before anything is changed ------------------------------------------------------------------------------------

// What the next steps destroy: the status of semi-sync goes off with the receivers.
JournalEntry MasterRecovery::evidence() const {
  JournalEntry entry{.step = Step::save_evidence, .instance = failure_.lost.key, .message = failure_.evidence};
  auto& facts = entry.facts;
  facts.emplace_back("last_seen", failure_.lost.last_seen.to_string());
  if (const auto& master = failure_.lost.instance) {
    const auto& semi_sync = master->semi_sync;
    facts.emplace_back("server_uuid", master->server_uuid);
    facts.emplace_back("has_source", master->channels.empty() ? "0" : "1");
    facts.emplace_back("semi_sync.enabled", semi_sync.master_enabled ? "1" : "0");
    facts.emplace_back("semi_sync.status", semi_sync.master_status ? "1" : "0");
    facts.emplace_back("semi_sync.clients", std::to_string(semi_sync.master_clients));
    facts.emplace_back("semi_sync.wait_count", std::to_string(semi_sync.master_wait_for_replica_count));
    facts.emplace_back("semi_sync.timeout_ms", std::to_string(semi_sync.master_timeout.count()));
    facts.emplace_back("semi_sync.wait_point", semi_sync.wait_point);
    std::ranges::move(journal_facts(identity_of(*master)), std::back_inserter(facts));
  }
  const auto& policy = failure_.policy;
  const JournaledRequest request{policy.requested, policy.accept_any_loss, policy.force, failure_.may_live};
  std::ranges::move(journal_facts(request), std::back_inserter(facts));
  for (const auto& name : policy.allow) {
    facts.emplace_back(std::string(allow_fact) + name, name);
  }
  return entry;
}

asio::awaitable<bool> MasterRecovery::prepare() {
  // A moved replica does not undo a stored term. A writable one may have been promoted by hand, and ends the recovery.
  for (const auto& replica : replicas_.all()) {
    if (has_stored_writer() && replica->is_usable() && replica->other_source() &&
        replica->contender().state.read_only && replica->key() != interrupted_.promoted.back()) {
      replica->exclude("its source was changed outside this recovery");
    }
  }
  if (replicas_.refuse_interference() || replicas_.yield_to_other_master()) {
    co_return false;
  }
  auto entry = evidence();
  const bool saved = co_await replicas_.save_evidence(std::move(entry));
  if (!saved || interrupted_.has_begun) {
    co_return saved;
  }
  const bool agreed = co_await ask_hooks();
  co_return agreed;
}

// It is no master, follows no unknown one, and has nothing that would be lost without it.
bool MasterRecovery::is_dispensable(const ReplicaSession& moved) const {
  const auto& state = moved.contender().state;
  const auto* const channel = moved.channel();
  const bool has_source = channel != nullptr && !channel->source.is_detached();
  const auto has_as_much = [&](const auto& other) {
    const auto& its = other->contender().state;
    return other->is_usable() && !other->other_source() && its.received.contains(state.received) &&
           (!has_source || channel->source == other->key() || channel->source_server_id == its.server_id);
  };
  const bool is_comparable = has_source || !lacks_gtids(moved.contender());
  return (state.read_only || has_source) && !moved.contender().is_made_writable() && is_comparable &&
         std::ranges::any_of(replicas_.all(), has_as_much);
}

void MasterRecovery::renew_candidates() {
  replicas_.release_moved([this](const ReplicaSession& replica) { return is_dispensable(replica); });
  replicas_.renew([this](Contender& contender) {
    const auto* const probed = contender.instance->primary_channel();
    const bool was_stopped = probed != nullptr && !is_started(probed->io_thread);
    options_.renew(contender);
    if (contender.second_choice.empty() && !replicas_.find(contender.instance->key)->will_receive() &&
        !(was_stopped && contender.rule == PromotionRule::prefer)) {
      contender.second_choice = "its replication is stopped after the hooks";
    }
  });
}

// A hook may take an hour, after which the master may be back and the replicas may be others.
asio::awaitable<bool> MasterRecovery::ask_hooks() {
  for (const auto step : {Step::detection_hooks, Step::pre_hooks}) {
    const auto consent = co_await context_.ask_hooks(step);
    if (consent == Consent::refused) {
      co_return false;
    }
    if (consent != Consent::given_after_a_while) {
      continue;
    }
    co_await replicas_.open_after_hooks();
    renew_candidates();
    const bool is_dead = co_await context_.is_still_dead();
    if (!is_dead || replicas_.refuse_interference()) {
      co_return false;
    }
    auto entry = evidence();  // with the new sessions
    const bool saved = co_await replicas_.save_evidence(std::move(entry));
    if (!saved) {
      co_return false;
    }
  }
  co_return true;
}

// ---- Until there is no way back ------------------------------------------------------------------------------------

asio::awaitable<bool> MasterRecovery::fence() {
  auto closing = master_.close([this] { return succession_.check_before_fence(); });
  const bool allowed = co_await std::move(closing);
  if (allowed && master_.end()) {
    const auto running =
        context_.show_running(Step::fence, {}, "waiting for a replica to receive the last transactions");
    co_await replicas_.receive(master_.end()->transactions);
    succession_.keep_all(master_.committed());
  }
  co_return allowed;
}

asio::awaitable<bool> MasterRecovery::freeze() {
  JournalEntry entry{.step = Step::freeze, .message = "stopping the receivers of the replicas"};
  const bool recorded = co_await context_.begin(std::move(entry));
  if (!recorded) {
    co_return false;
  }
  certified_.before = replicas_.contenders();
  co_await replicas_.freeze(failure_.policy);
  certified_.after = replicas_.contenders();
  certified_.after_at = std::chrono::system_clock::now();
  for (const auto& replica : replicas_.all()) {
    if (replica->is_frozen()) {
      certified_.frozen.push_back(replica->key());
    }
  }
  co_return true;
}

asio::awaitable<bool> MasterRecovery::find_successor() {
  if (!interrupted_.promoted.empty()) {
    const bool resumed = co_await succession_.resume(interrupted_.promoted);
    co_return resumed;
  }
  if (failure_.may_live) {
    const bool closed = co_await fence();
    if (!closed) {
      co_return false;
    }
  }
  bool found = co_await freeze();
  if (found) {
    found = co_await succession_.run();
  }
  co_return found;
}

// ---- After it ------------------------------------------------------------------------------------------------------

asio::awaitable<void> MasterRecovery::repoint_all() {
  std::vector<Task> tasks;
  for (const auto& replica : replicas_.all()) {
    if (replica.get() != &succession_.successor()) {
      tasks.push_back(succession_.repoint(*replica));
    }
  }
  co_await run_all(std::move(tasks));
  repointed_.expires_at(steady_clock::time_point::min());
}

// A rejoin copies them from another replica, if one follows. The recovery does not depend on them.
asio::awaitable<void> MasterRecovery::save_channel_options() {
  const auto& options = succession_.channel_options();
  if (options.connect_retry && std::ranges::none_of(replicas_.all(), &ReplicaSession::is_following)) {
    auto recording = context_.engine.record(forgotten_channel_entry(succession_.successor().key(), options), {});
    [[maybe_unused]] const auto recorded = co_await std::move(recording);
  }
}

asio::awaitable<void> MasterRecovery::forget_source() {
  const auto begun = steady_clock::now();
  auto& successor = succession_.successor();
  const bool opened = options_.promotion == Promotion::writable;
  if (!opened && !options_.detach_successor) {
    co_return;
  }
  const auto running =
      context_.show_running(Step::forget_source, successor.key(), "disconnecting it from the old master");
  auto forgotten = Result<void>();
  if (opened) {
    forgotten = co_await succession_.forget_source();
  } else {
    forgotten = co_await successor.detach();
  }
  const auto lost = failure_.lost.key.to_string();
  if (forgotten) {
    context_.done(Step::forget_source, begun, successor.key(),
                  (opened ? "has forgotten " : "is detached from ") + lost);
  } else if (successor.applier_lingers()) {
    context_.failed(
        Step::forget_source, begun, successor.key(),
        "its applier waits up to a minute for the rest of a transaction; it forgets " + lost + " after that");
  } else {
    context_.failed(Step::forget_source, begun, successor.key(), forgotten.error().message());
  }
}

void MasterRecovery::draw_certificate() {
  for (const auto& late : succession_.frozen_late()) {
    certified_.frozen.push_back(late.instance->key);
    std::ranges::replace_if(
        certified_.after, [&](const Contender& each) { return each.instance->key == late.instance->key; }, late);
  }
  certified_.lost = failure_.lost;
  certified_.successor = succession_.successor().key();
  certified_.successor_set = succession_.transactions();
  certified_.ended = master_.end();
  report_.certificate = certify(certified_);
  report_.certificate->rescued = succession_.rescued();
}

// Their relay logs are needed from now on.
void MasterRecovery::report_followers() {
  std::vector<const ServerState*> states;
  for (const auto& replica : replicas_.all()) {
    if (replica->is_following()) {
      states.push_back(&replica->server().state);
      std::erase(report_.holders.in_baseline, replica->key());
    }
  }
  if (options_.on_servers_read) {
    options_.on_servers_read(states);
  }
}

// The successor's session does one thing at a time.
asio::awaitable<void> MasterRecovery::settle_successor() {
  co_await forget_source();
  if (!has_writable_successor()) {
    co_return;
  }
  const auto begun = steady_clock::now();
  const auto persisted = co_await succession_.successor().persist_role();
  if (!persisted) {
    context_.failed(Step::promote, begun, succession_.successor().key(),
                    "may be read-only after a restart: " + persisted.error().message());
  }
  if (failure_.lost.durability != Durability::wait) {  // there, commits wait for a replica that is only slow
    co_await wait_on(repointed_);
    co_await succession_.match_semi_sync_to_followers();
  }
}

bool MasterRecovery::has_writable_successor() const {
  return options_.promotion == Promotion::writable && !report_.has_lost_successor;
}

asio::awaitable<void> MasterRecovery::put_in_service() {
  is_promoted_ = co_await succession_.finish_promotion();
  if (!is_promoted_) {
    co_return;
  }
  if (options_.on_promoted) {
    options_.on_promoted(report_);
  }
  std::vector<Task> tasks;
  if (has_writable_successor()) {
    tasks.push_back(context_.publish(succession_.successor().key()));
  }
  tasks.push_back(settle_successor());
  co_await run_all(std::move(tasks));
}

asio::awaitable<void> MasterRecovery::hand_over() {
  std::chrono::milliseconds limit = acker_limit;
  for (const auto& replica : replicas_.all()) {
    limit = replica->is_usable() ? std::max(limit, replica->server().network_time(Exchange::receiver)) : limit;
  }
  repointed_.expires_after(limit);
  std::vector<Task> tasks;
  tasks.push_back(put_in_service());
  tasks.push_back(repoint_all());
  co_await run_all(std::move(tasks));
  if (!is_promoted_) {
    co_return;
  }
  if (has_writable_successor()) {
    co_await succession_.match_semi_sync_to_followers();
    co_await save_channel_options();
  }
  // With a lingering applier, its session may be busy for a minute.
  if (!report_.has_lost_successor && !succession_.successor().applier_lingers()) {
    co_await succession_.report_connections();
  }
  std::ranges::sort(report_.followers);
  std::ranges::sort(report_.lost);
}

// By the program that began this recovery.
bool MasterRecovery::has_stored_writer() {
  const auto term = term_of(context_.engine, context_.engine.server(failure_.lost.key));
  return term && std::ranges::count(interrupted_.promoted, term->writer) > 0;
}

asio::awaitable<bool> MasterRecovery::claim() {
  using Start = RecoveryContext::Start;
  return context_.claim(failure_.journal.empty() ? Start::anew : Start::resumed, [this] { return replicas_.open(); });
}

asio::awaitable<RecoveryReport> MasterRecovery::run() {
  const bool claimed = co_await claim();
  if (!claimed) {
    co_return std::move(report_);
  }
  bool goes_on = co_await prepare();
  if (goes_on) {
    goes_on = co_await find_successor();
  }
  if (goes_on) {
    co_await hand_over();
  }
  if (is_promoted_) {
    draw_certificate();
    report_followers();
  } else if (has_stored_writer() && report_.end == RecoveryEnd::failed) {
    context_.leave_unfinished("the successor may have taken writes, so nothing is undone");
  } else {
    co_await replicas_.thaw();
    const auto* const other = replicas_.other_master();
    auto writers = other == nullptr ? report_.may_be_writable : std::vector{other->key()};
    co_await master_.reopen(std::move(writers));
  }
  co_await context_.finish();
  co_return std::move(report_);
}

}  // namespace

asio::awaitable<RecoveryReport> detail::recover_master(MasterFailure failure, RecoveryOptions options, Ports ports) {
  const auto executor = co_await asio::this_coro::executor;
  MasterRecovery recovery(executor, std::move(failure), std::move(options), ports);
  auto report = co_await recovery.run();
  co_return report;
}

}  // namespace topology::recovery
