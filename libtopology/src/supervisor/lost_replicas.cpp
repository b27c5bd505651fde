// Whom a replica should follow is read from the recorded recoveries, so any leader can do it.
#include "supervisor/lost_replicas.hpp"

#include <utility>

#include "policy/absent_members.hpp"
#include "policy/deposed_master.hpp"
#include "policy/fleet_evidence.hpp"
#include "policy/holds.hpp"
#include "policy/own_settings.hpp"
#include "supervisor/rejoin_options.hpp"
#include "topology/recovery/lost_replica.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

// Replicas that are downtimed as lost and have answered since, each with its source.
std::map<InstanceKey, InstanceKey> returned_replicas(const FleetView& view) {
  std::map<InstanceKey, InstanceKey> sources;
  for (const auto& [key, note] : *view.notes) {
    if (is_stranded(key, view)) {
      sources.emplace(key, view.find(key)->instance()->primary_channel()->source);
    }
  }
  return sources;
}

}  // namespace

LostReplicas::LostReplicas(const SupervisorPolicy& policy, RecoveryParts parts, IsBusy is_busy)
    : policy_(policy), parts_(std::move(parts)), is_busy_(std::move(is_busy)) {}

void LostReplicas::look_at(const FleetView& view) {
  const auto returned = returned_replicas(view);
  std::erase_if(attempts_, [&](const auto& each) {
    const auto now = returned.find(each.first);
    return !each.second.is_running && (now == returned.end() || now->second != each.second.source);
  });
  for (const auto& [replica, source] : returned) {
    auto& attempt = attempts_.try_emplace(replica, Attempt{source}).first->second;
    if (!attempt.is_running && steady_clock::now() >= attempt.retry_at) {
      attempt.is_running = true;
      parts_.tasks.spawn("move of a lost replica", run(shared_from_this(), replica));
    }
  }
}

bool LostReplicas::is_pending(const InstanceKey& replica) const {
  const auto found = attempts_.find(replica);
  return found != attempts_.end() && found->second.outcome == Outcome::postponed;
}

asio::awaitable<void> LostReplicas::run(std::shared_ptr<LostReplicas> self, InstanceKey replica) {
  auto& attempt = self->attempts_.at(replica);
  const auto end_attempt = net::on_release([&attempt] {
    attempt.retry_at = steady_clock::now() + std::chrono::seconds(attempt.outcome == Outcome::postponed ? 1 : 10);
    attempt.is_running = false;
  });
  const auto outcome = co_await self->repoint(replica, attempt);
  attempt.outcome = outcome;
}

asio::awaitable<LostReplicas::Outcome> LostReplicas::repoint(InstanceKey replica, Attempt& attempt) {
  const auto loss = note_on(*parts_.notes, replica).lost.value_or(Loss());
  const DeposedMaster old_master{.key = replica,
                                 .cluster_id = loss.cluster,
                                 .successor = loss.successor,
                                 .identity = loss.identity,
                                 .successor_identity = loss.successor_identity};
  const auto identities = old_master.identities();
  // The old master is a cluster of its own until it rejoins, and the settings have gone with its successor.
  const auto master = rejoin_request(*parts_.discovery.topology(), old_master).new_master;
  const auto view = parts_.view();
  const auto intent = intent_at(master, view, policy_);
  if (!intent.rejoins) {
    co_return Outcome::refused;
  }
  // A final refusal lets the downtime end, and leaves the replica below the old master for good.
  const auto seen = parts_.discovery.observation(master);
  const bool awaits_master = seen && (!seen->check.last_check_valid || seen->instance->read_only);
  const bool leads = co_await parts_.store.still_leads();
  if (hold_on(Activity::replica_move, replica, intent) || !leads || is_busy_(old_master.cluster_id)) {
    co_return Outcome::postponed;
  }
  const recovery::LostReplica lost{replica, rejoin_request(*parts_.discovery.topology(), old_master).new_master};
  auto options = expecting(recovery::RejoinOptions(policy_.operations), identities);
  const auto moved = co_await recovery::repoint_lost_replica(lost, std::move(options));
  const auto name = replica.to_string();
  if (moved) {
    parts_.log.info({.instance = name}, "lost replica {} replicates from {} now", name, lost.new_master.to_string());
    parts_.discovery.discover_later(replica);
    co_return Outcome::settled;
  }
  const auto error = moved.error().code == Errc::unsupported ? moved.error().context : moved.error().message();
  if (std::exchange(attempt.last_error, error) != error) {
    parts_.log.warning({.instance = name}, "cannot move lost replica {} to {}: {}; retrying", name,
                       lost.new_master.to_string(), error);
  }
  co_return awaits_master || is_retryable(moved.error()) ? Outcome::postponed : Outcome::refused;
}

}  // namespace topology::supervisor
