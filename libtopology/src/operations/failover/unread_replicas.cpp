// The part of a succession that deals with replicas which live but cannot be read: they may hold the only copy of a
// transaction.
#include <algorithm>
#include <utility>
#include <vector>

#include "core/server_start.hpp"
#include "engine/run_all.hpp"
#include "engine/write_terms.hpp"
#include "operations/failover/succession.hpp"
#include "recovery/following.hpp"
#include "topology/instance.hpp"

namespace topology::recovery {

// It answers the detector, whose connection is older, and has not been waited for yet. Under a write term the same goes
// for one that has started during the recovery: without it, the successor might open without semi-sync.
bool Succession::is_slow(const ReplicaSession& replica) const {
  if (replica.is_usable() || std::ranges::count(waited_for_, replica.key()) > 0) {
    return false;
  }
  const auto& terms = options_.write_terms;
  const auto probed = terms && terms->find(lost_.key) ? terms->last_probe(replica.key()) : nullptr;
  return (probed && !is_same_start(probed->started, replica.contender().instance->started)) ||
         (replica.is_unread(ReplicaSession::Unread::silent) && context_.is_answering(replica.key()));
}

boost::asio::awaitable<void> Succession::read_slow_replica(ReplicaSession& replica) {
  const auto running = context_.show_running(Step::freeze, replica.key(), "waiting for a slow login");
  waited_for_.push_back(replica.key());
  co_await replica.open_slowly();
  if (!replica.is_usable() || replica.other_source()) {
    co_return;
  }
  JournalEntry entry{.step = Step::save_evidence, .instance = replica.key(), .message = "it has answered late"};
  replica.add_evidence(entry);
  std::vector<operations::Server*> servers{&replica.server()};
  const bool recorded = co_await context_.begin(std::move(entry), std::move(servers));
  if (recorded) {
    co_await replicas_.freeze(replica, policy_);
  }
}

// False when the recovery must end.
boost::asio::awaitable<bool> Succession::read_slow_replicas() {
  // A replica that has answered the detector earlier may have failed since.
  if (RecoveryContext::Clock::now() - looked_at_ > std::chrono::seconds(1) &&
      std::ranges::any_of(replicas_.all(), [this](const auto& each) { return is_slow(*each); })) {
    co_await look_again();
  }
  if (!is_dead_) {
    co_return false;
  }
  std::vector<Task> tasks;
  for (const auto& replica : replicas_.all()) {
    if (is_slow(*replica)) {
      tasks.push_back(read_slow_replica(*replica));
    }
  }
  if (tasks.empty()) {
    co_return true;
  }
  co_await run_all(std::move(tasks));
  co_await look_again();
  co_await apply_uncounted();
  co_return is_dead_ && !replicas_.refuse_interference();
}

// One that was unreadable before the failure does not count: it would prevent every failover.
bool Succession::may_hold_more(const ReplicaSession& replica) const {
  using Unread = ReplicaSession::Unread;
  const bool lives = replica.accepts_no_connection() || replica.is_unread(Unread::alive) ||
                     (replica.is_unread(Unread::silent) && context_.is_answering(replica.key()));
  if (!lives || !replica.contender().staleness.empty() || master_lives_ || policy_.accept_any_loss) {
    return false;
  }
  // It was read once, after its receiver had lost the master.
  const auto* channel = replica.channel();
  const auto& state = replica.contender().state;
  const auto has_as_much = [&](const auto& other) {
    return other->is_usable() && !other->accepts_no_connection() &&
           other->contender().state.received.contains(state.received);
  };
  return channel == nullptr || channel->io_thread == ThreadState::running || has_uncounted_relay_log(state, lost_) ||
         std::ranges::none_of(replicas_.all(), has_as_much);
}

bool Succession::refuse_for_unread_replica() {
  const auto& all = replicas_.all();
  for (const auto& replica : all) {
    if (policy_.accept_any_loss && replica->accepts_no_connection()) {
      replica->exclude(replica->contender().veto);  // so that the successor does not try to catch up from it
    }
  }
  const auto unread =
      std::ranges::find_if(all, [this](const auto& replica) { return !is_slow(*replica) && may_hold_more(*replica); });
  if (unread == all.end()) {
    return false;
  }
  report_.choice = {};
  report_.choice.refusal =
      ((*unread)->is_usable() ? (*unread)->contender().veto : (*unread)->contender().trouble) +
      "; it lives and may have transactions that the others lack; --accept-data-loss gives them up";
  context_.failed(Step::choose, RecoveryContext::Clock::now(), (*unread)->key(), report_.choice.refusal);
  report_.end = RecoveryEnd::no_successor;
  return true;
}

}  // namespace topology::recovery
