// The order of steps and its reasons: docs/explanation/failover.md.
#include "topology/recovery/master_recovery.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>
#include <iterator>
#include <utility>

#include "topology/recovery/journal.hpp"
#include "workflow/living_master.hpp"
#include "workflow/recovery_context.hpp"
#include "workflow/replica_sessions.hpp"
#include "workflow/run_all.hpp"
#include "workflow/succession.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

using Task = asio::awaitable<void>;
using Consent = RecoveryContext::Consent;

// What a closed master still has for its replicas is on its way to them, or they are far behind.
constexpr std::chrono::seconds patience_for_rest{1};

class MasterRecovery {
 public:
  MasterRecovery(const asio::any_io_executor& executor, MasterFailure failure, RecoveryOptions options, Ports ports);

  asio::awaitable<RecoveryReport> run();

 private:
  asio::awaitable<bool> claim();
  asio::awaitable<bool> prepare();
  asio::awaitable<bool> ask_hooks();
  asio::awaitable<bool> fence();
  asio::awaitable<bool> freeze();
  asio::awaitable<bool> find_successor();
  Task hand_over();
  Task publish();
  Task repoint(ReplicaSession& replica);
  Task lose(ReplicaSession& replica, steady_clock::time_point begun, std::string reason);
  Task forget_source();

  [[nodiscard]] JournalEntry evidence() const;
  void draw_certificate();

  MasterFailure failure_;
  RecoveryOptions options_;
  Ports ports_;
  InterruptedRecovery interrupted_;
  RecoveryContext context_;
  RecoveryReport& report_;
  ReplicaSessions replicas_;
  Succession succession_;
  LivingMaster master_;
  CertificateEvidence certified_;
};

MasterRecovery::MasterRecovery(const asio::any_io_executor& executor, MasterFailure failure, RecoveryOptions options,
                               Ports ports)
    : failure_(std::move(failure)),
      options_(std::move(options)),
      ports_(ports),
      interrupted_(read_journal(failure_.journal)),
      context_(ports, failure_.uid, failure_.lost.key, options_.look_timeout),
      report_(context_.report),
      replicas_(executor, std::move(failure_.replicas), failure_.lost, options_, context_),
      succession_(failure_, options_, replicas_, context_),
      master_(executor, failure_.lost.key, options_, context_, interrupted_.has_closed_master) {
  replicas_.resume(interrupted_.replicas);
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
    facts.emplace_back("semi_sync.enabled", semi_sync.master_enabled ? "1" : "0");
    facts.emplace_back("semi_sync.status", semi_sync.master_status ? "1" : "0");
    facts.emplace_back("semi_sync.clients", std::to_string(semi_sync.master_clients));
    facts.emplace_back("semi_sync.wait_count", std::to_string(semi_sync.master_wait_for_replica_count));
    facts.emplace_back("semi_sync.timeout_ms", std::to_string(semi_sync.master_timeout.count()));
    facts.emplace_back("semi_sync.wait_point", semi_sync.wait_point);
    std::ranges::move(journal_facts(identity_of(*master)), std::back_inserter(facts));
  }
  std::ranges::move(replicas_.facts(), std::back_inserter(facts));
  return entry;
}

asio::awaitable<bool> MasterRecovery::prepare() {
  if (replicas_.refuse_interference()) {
    co_return false;
  }
  auto entry = evidence();
  const bool saved = co_await context_.begin(std::move(entry));
  if (!saved || interrupted_.has_begun) {
    co_return saved;
  }
  const bool agreed = co_await ask_hooks();
  co_return agreed;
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
    co_await replicas_.open();
    replicas_.renew(options_.renew);
    const bool is_dead = co_await context_.is_still_dead();
    if (!is_dead || replicas_.refuse_interference()) {
      co_return false;
    }
    auto entry = evidence();  // with the new sessions
    const bool saved = co_await context_.begin(std::move(entry));
    if (!saved) {
      co_return false;
    }
  }
  co_return true;
}

// ---- Until there is no way back ------------------------------------------------------------------------------------

asio::awaitable<bool> MasterRecovery::fence() {
  const bool allowed = co_await master_.close();
  if (allowed && master_.end()) {
    const auto deadline = steady_clock::now() + patience_for_rest;
    const auto running =
        context_.show_running(Step::fence, {}, "waiting for a replica to receive the last transactions");
    co_await replicas_.receive(master_.end()->transactions, deadline);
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
  co_await replicas_.freeze();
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
  const bool frozen = co_await freeze();
  if (!frozen) {
    co_return false;
  }
  const bool found = co_await succession_.run();
  co_return found;
}

// ---- After it ------------------------------------------------------------------------------------------------------

asio::awaitable<void> MasterRecovery::publish() {
  const auto begun = steady_clock::now();
  const auto successor = succession_.successor().key();
  const auto running = context_.show_running(Step::publish, successor, "writing it to the key-value stores");
  const auto published = co_await ports_.publication.publish(successor, report_.epoch);
  if (published) {
    context_.done(Step::publish, begun, successor, "is published");
  } else {
    context_.failed(Step::publish, begun, successor, published.error().message());
  }
}

asio::awaitable<void> MasterRecovery::repoint(ReplicaSession& replica) {
  const auto begun = steady_clock::now();
  const auto successor = succession_.successor().key();
  const auto running = context_.show_running(Step::repoint, replica.key(), "moving it below " + successor.to_string());
  if (replica.can_follow() && !replica.is_frozen()) {
    co_await replica.refresh();  // what it had received was not final
  }
  auto obstacle = replica.can_follow() && !replica.names_source(successor) ? succession_.obstacle_to(replica) : "";
  if (!obstacle.empty()) {
    co_await lose(replica, begun, std::move(obstacle));
    co_return;
  }
  const bool allowed = co_await context_.may_act();
  if (!allowed) {
    co_return;
  }
  const auto moved = co_await replica.follow(successor);
  if (moved) {
    replicas_.report_follower(replica, successor, begun);
  } else {
    auto reason = moved.error().message();
    co_await lose(replica, begun, std::move(reason));
  }
}

asio::awaitable<void> MasterRecovery::lose(ReplicaSession& replica, steady_clock::time_point begun,
                                           std::string reason) {
  report_.lost.push_back(replica.key());
  context_.failed(Step::repoint, begun, replica.key(), std::move(reason));
  if (options_.lost_replicas != LostReplicas::detach || !replica.can_follow()) {
    co_return;
  }
  const bool allowed = co_await context_.may_act();
  if (!allowed) {
    co_return;
  }
  const auto detached = co_await replica.detach();
  if (detached) {
    context_.done(Step::repoint, begun, replica.key(), "is detached: it will not follow the old master");
  } else {
    context_.failed(Step::repoint, begun, replica.key(), "is not detached: " + detached.error().message());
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
    forgotten = co_await successor.forget_source();
  } else {
    forgotten = co_await successor.detach();
  }
  const auto lost = failure_.lost.key.to_string();
  if (forgotten) {
    context_.done(Step::forget_source, begun, successor.key(),
                  (opened ? "has forgotten " : "is detached from ") + lost);
  } else {
    context_.failed(Step::forget_source, begun, successor.key(), forgotten.error().message());
  }
}

void MasterRecovery::draw_certificate() {
  certified_.lost = failure_.lost;
  certified_.successor = succession_.successor().key();
  certified_.successor_set = succession_.transactions();
  certified_.ended = master_.end();
  report_.certificate = certify(certified_);
}

// The successor's session does one thing at a time, and clients come first.
asio::awaitable<void> MasterRecovery::hand_over() {
  std::vector<Task> tasks;
  if (options_.promotion == Promotion::writable) {
    tasks.push_back(publish());
  }
  tasks.push_back(forget_source());
  for (const auto& replica : replicas_.all()) {
    if (replica.get() != &succession_.successor()) {
      tasks.push_back(repoint(*replica));
    }
  }
  co_await run_all(std::move(tasks));
  std::ranges::sort(report_.followers);
  std::ranges::sort(report_.lost);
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
    if (options_.on_promoted) {
      options_.on_promoted(report_);
    }
    co_await hand_over();
    draw_certificate();
  } else {
    co_await replicas_.thaw();
    co_await master_.reopen();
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
