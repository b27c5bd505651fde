// The last phase of a failover: puts the new master into service, and moves the replicas below it.
//
// The successor is settled, so nothing here is undone. Its first commit waits for a semi-sync replica, so the replicas
// are moved while it is made writable and published, not afterwards. Housekeeping on the new master comes last.
#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <chrono>
#include <utility>

#include "core/pause.hpp"
#include "engine/forgotten_channel.hpp"
#include "engine/run_all.hpp"
#include "operations/failover/promotion.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

class HandOver {
 public:
  HandOver(const asio::any_io_executor& executor, Failover& failover, NewMaster& master)
      : failover_(failover), master_(master), repointed_(executor) {}

  asio::awaitable<bool> run();

 private:
  using Task = asio::awaitable<void>;

  [[nodiscard]] bool is_writable() const {
    return failover_.options.promotion == Promotion::writable && !failover_.report.has_lost_successor;
  }
  Task put_in_service();
  Task repoint_all();
  Task settle_successor();
  Task forget_source();
  Task save_channel_options();
  Task report_connections();

  Failover& failover_;
  NewMaster& master_;
  RecoveryContext& context_ = failover_.context;
  ReplicaSession& successor_ = *master_.replica;
  asio::steady_timer repointed_;  // expires when all replicas are moved, or have had their time
  bool is_promoted_ = false;
};

asio::awaitable<bool> HandOver::run() {
  // The clients of the new master wait this long for a semi-sync replica that is slow to follow.
  std::chrono::milliseconds timeout = std::chrono::seconds(2);
  for (const auto& replica : failover_.replicas.all()) {
    timeout = replica->is_usable() ? std::max(timeout, replica->server().network_time(Exchange::receiver)) : timeout;
  }
  repointed_.expires_after(timeout);
  std::vector<Task> tasks;
  tasks.push_back(put_in_service());
  tasks.push_back(repoint_all());
  co_await run_all(std::move(tasks));
  if (!is_promoted_) {
    co_return false;
  }
  if (is_writable()) {
    co_await match_semi_sync_to_followers(failover_, master_);
    co_await save_channel_options();
  }
  // With a lingering applier, the successor's session may be busy for a minute.
  if (!failover_.report.has_lost_successor && !successor_.threads.applier_lingers()) {
    co_await report_connections();
  }
  std::ranges::sort(failover_.report.followers);
  std::ranges::sort(failover_.report.lost);
  co_return true;
}

HandOver::Task HandOver::put_in_service() {
  // The fence of the old master must not wait for a successor that has stopped answering.
  if (failover_.options.on_promoted) {
    auto report = failover_.report;
    report.successor = successor_.key();
    report.end = RecoveryEnd::recovered;
    failover_.options.on_promoted(report);
  }
  is_promoted_ = co_await finish_promotion(failover_, master_);
  if (!is_promoted_) {
    co_return;
  }
  std::vector<Task> tasks;
  if (is_writable()) {
    tasks.push_back(context_.publish(successor_.key()));
  }
  tasks.push_back(settle_successor());
  co_await run_all(std::move(tasks));
}

HandOver::Task HandOver::repoint_all() {
  std::vector<Task> tasks;
  for (const auto& replica : failover_.replicas.all()) {
    if (replica.get() != &successor_) {
      tasks.push_back(repoint_replica(failover_, master_, *replica));
    }
  }
  co_await run_all(std::move(tasks));
  repointed_.expires_at(steady_clock::time_point::min());
}

// These steps share the successor's session, so they run one after the other.
HandOver::Task HandOver::settle_successor() {
  co_await forget_source();
  if (!is_writable()) {
    co_return;
  }
  const auto begun = steady_clock::now();
  const auto persisted = co_await successor_.role.persist();
  if (!persisted) {
    context_.failed(Step::promote, begun, successor_.key(),
                    "may be read-only after a restart: " + persisted.error().message());
  }
  // Where a proof is needed, commits go on waiting for a replica that is only slow.
  if (!failover_.failure.lost.rules.needs_proof) {
    co_await wait_on(repointed_);
    co_await match_semi_sync_to_followers(failover_, master_);
  }
}

HandOver::Task HandOver::forget_source() {
  const auto begun = steady_clock::now();
  const bool forgets = failover_.options.promotion != Promotion::chosen;
  if (!forgets && !failover_.options.detach_successor) {
    co_return;
  }
  const auto running =
      context_.show_running(Step::forget_source, successor_.key(), "disconnecting it from the old master");
  auto forgotten = Result<void>();
  if (forgets) {
    forgotten = co_await forget_old_master(master_);
  } else {
    forgotten = co_await successor_.role.detach();
  }
  const auto lost = failover_.lost.key.to_string();
  if (forgotten) {
    context_.done(Step::forget_source, begun, successor_.key(),
                  (forgets ? "has forgotten " : "is detached from ") + lost);
  } else if (successor_.threads.applier_lingers()) {
    context_.failed(
        Step::forget_source, begun, successor_.key(),
        "its applier waits up to a minute for the rest of a transaction; it forgets " + lost + " after that");
  } else {
    context_.failed(Step::forget_source, begun, successor_.key(), forgotten.error().message());
  }
}

// A rejoin copies the options from another replica. If none follows, it takes them from the journal.
HandOver::Task HandOver::save_channel_options() {
  const auto is_following = [](const auto& replica) { return replica->role.is_following(); };
  if (master_.channel_options.connect_retry && std::ranges::none_of(failover_.replicas.all(), is_following)) {
    auto recording = context_.engine.record(forgotten_channel_entry(successor_.key(), master_.channel_options), {});
    [[maybe_unused]] const auto recorded = co_await std::move(recording);
  }
}

// A sole replica is not checked before its promotion, because the answer would change nothing.
HandOver::Task HandOver::report_connections() {
  if (!successor_.role.are_locks_checked()) {
    co_await successor_.role.check_locks();
  }
  if (successor_.role.is_full()) {
    context_.failed(Step::choose, steady_clock::now(), successor_.key(),
                    "was promoted without a free connection; raise its max_connections");
  }
}

}  // namespace

asio::awaitable<bool> hand_over(Failover& failover, NewMaster& master) {
  const auto executor = co_await asio::this_coro::executor;
  HandOver phase(executor, failover, master);
  co_return co_await phase.run();
}

}  // namespace topology::recovery
