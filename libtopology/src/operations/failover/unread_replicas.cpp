// Deals with replicas that are alive but cannot be read.
//
// Such a replica may hold the only copy of a transaction. One that is merely slow is waited for, once, before the
// choice. One that still cannot be read ends the failover, unless the operator accepts the loss.
#include <algorithm>
#include <utility>
#include <vector>

#include "core/server_start.hpp"
#include "engine/run_all.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/successor_search.hpp"
#include "recovery/following.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

namespace {

// The replica answers the detector, whose connection is older, and has not been waited for yet. Where a proof is
// needed, the same goes for a replica that has started during the recovery: without it, the successor might lack
// semi-sync.
bool is_slow_to_log_in(const Failover& failover, const ReplicaSession& replica) {
  if (replica.is_usable() || replica.was_waited_for) {
    return false;
  }
  const auto probed =
      failover.failure.lost.rules.needs_proof ? failover.context.engine.terms().last_probe(replica.key()) : nullptr;
  return (probed && !is_same_start(probed->started, replica.candidate().instance->started)) ||
         (replica.is_unreachable(ReplicaSession::UnreachableServer::silent) &&
          failover.context.is_answering(replica.key()));
}

// A replica that was unreadable before the failure does not count, because it would prevent every failover.
bool may_hold_more(const Failover& failover, const ReplicaSession& replica) {
  using UnreachableServer = ReplicaSession::UnreachableServer;
  const bool is_alive =
      replica.accepts_no_connection() || replica.is_unreachable(UnreachableServer::alive) ||
      (replica.is_unreachable(UnreachableServer::silent) && failover.context.is_answering(replica.key()));
  if (!is_alive || !replica.candidate().staleness.empty() || failover.is_master_fenced ||
      failover.policy.accept_any_loss) {
    return false;
  }
  // Its last state is final if it was read after its receiver had lost the master.
  const auto* channel = replica.channel();
  const auto& state = replica.candidate().state;
  const auto has_as_much = [&](const auto& other) {
    return other->is_usable() && !other->accepts_no_connection() &&
           other->candidate().state.received.contains(state.received);
  };
  return channel == nullptr || channel->io_thread == ThreadState::running ||
         has_uncounted_relay_log(state, failover.lost) || std::ranges::none_of(failover.replicas.all(), has_as_much);
}

boost::asio::awaitable<void> read_slow_replica(Failover& failover, ReplicaSession& replica) {
  const auto running = failover.context.show_running(Step::freeze, replica.key(), "waiting for a slow login");
  replica.was_waited_for = true;
  co_await replica.open_slowly();
  if (!replica.is_usable() || replica.other_source()) {
    co_return;
  }
  JournalEntry entry{.step = Step::save_evidence, .instance = replica.key(), .message = "it has answered late"};
  replica.add_evidence(entry);
  std::vector<operations::Server*> servers{&replica.server()};
  if (co_await failover.context.begin(std::move(entry), std::move(servers))) {
    co_await failover.replicas.freeze(replica, failover.policy);
  }
}

}  // namespace

bool has_unreachable_replica(const Failover& failover) {
  return std::ranges::any_of(failover.replicas.all(), [&](const auto& replica) {
    return is_slow_to_log_in(failover, *replica) || may_hold_more(failover, *replica);
  });
}

boost::asio::awaitable<bool> read_slow_replicas(Failover& failover) {
  auto& liveness = failover.liveness;
  const auto is_slow = [&](const auto& replica) { return is_slow_to_log_in(failover, *replica); };
  // A replica that has answered the detector earlier may have failed since.
  if (liveness.is_outdated() && std::ranges::any_of(failover.replicas.all(), is_slow)) {
    co_await liveness.check();
  }
  if (!liveness.is_dead()) {
    co_return false;
  }
  std::vector<LivenessCheck::Task> tasks;
  for (const auto& replica : failover.replicas.all()) {
    if (is_slow(replica)) {
      tasks.push_back(read_slow_replica(failover, *replica));
    }
  }
  if (tasks.empty()) {
    co_return true;
  }
  co_await run_all(std::move(tasks));
  co_await liveness.check();
  co_await apply_uncounted_relay_logs(failover);
  co_return liveness.is_dead() && !failover.replicas.refuse_interference();
}

bool refuse_for_unreachable_replica(Failover& failover) {
  const auto& all = failover.replicas.all();
  for (const auto& replica : all) {
    if (failover.policy.accept_any_loss && replica->accepts_no_connection()) {
      replica->exclude(replica->candidate().veto);  // so that the successor does not try to catch up from it
    }
  }
  const auto unread = std::ranges::find_if(all, [&](const auto& replica) {
    return !is_slow_to_log_in(failover, *replica) && may_hold_more(failover, *replica);
  });
  if (unread == all.end()) {
    return false;
  }
  auto& report = failover.report;
  report.choice = {};
  report.choice.refusal = ((*unread)->is_usable() ? (*unread)->candidate().veto : (*unread)->candidate().trouble) +
                          "; it lives and may have transactions that the others lack; --accept-data-loss gives them up";
  failover.context.failed(Step::choose, RecoveryContext::Clock::now(), (*unread)->key(), report.choice.refusal);
  report.end = RecoveryEnd::no_successor;
  return true;
}

}  // namespace topology::recovery
