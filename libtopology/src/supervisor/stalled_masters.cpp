// A release is a repair of one replica: starting its receiver makes the engine ask for the missing acknowledgement.
#include "supervisor/stalled_masters.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "policy/commit_watch.hpp"
#include "policy/holds.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/own_settings.hpp"

namespace topology::supervisor {
namespace {

bool can_be_frozen(const Node* replica) {
  const auto& channel = *replica->instance()->primary_channel();
  return channel.sql_thread == ThreadState::running && channel.sql_delay.count() == 0 && !channel.has_until_condition;
}

// Those that could acknowledge.
std::vector<const Node*> ready_replicas(const Node& master, const FleetView& view) {
  std::vector<const Node*> ready;
  for (const auto index : master.replicas) {
    const auto& node = view.topology->node(index);
    if (!node.observation->check.last_check_valid || !node.instance()->semi_sync.replica_enabled) {
      continue;
    }
    const auto& channel = *node.instance()->primary_channel();
    // An error of the master's own, such as a denied login, would be the same on a successor.
    if (!is_started(channel.io_thread) || proves_alive(channel.last_io_errno)) {
      continue;
    }
    ready.push_back(&node);
  }
  return ready;
}

// The first attempt leaves a connection alone that seems to work.
operations::Request release_request(const Node& replica, std::size_t attempt) {
  operations::Request request("repair", replica.key());
  request.repair = [seen = *replica.instance()->primary_channel(), attempt](const ServerState& state) {
    constexpr auto receiver = mysql::ReplicationThreads::receiver;
    const auto* const now = state.channel(seen.name);
    mysql::Changes changes;
    if (now != nullptr && is_started(now->io_thread) && is_started(now->sql_thread)) {
      if (attempt > 0 || now->io_thread != ThreadState::running) {
        changes.emplace_back(mysql::StopThreads{seen.name, receiver});
      }
      changes.emplace_back(mysql::StartThreads{seen.name, receiver});
    }
    return changes;
  };
  return request;
}

}  // namespace

std::optional<CommitStall> StalledMasters::stall_of(const InstanceKey& master) const {
  const auto ping = tools_.parts.monitor.detector().last_seen(master);
  return !ping || ping->read_only
             ? std::nullopt
             : unacknowledged_commits(*ping, std::chrono::system_clock::now(), tools_.policy.detection.ping_interval);
}

void StalledMasters::look_at(const FleetView& view) {
  auto earlier = std::exchange(episodes_, {});
  for (const auto& cluster : view.topology->clusters()) {
    const auto& master = view.topology->node(view.topology->writable_master(cluster).value_or(cluster.root));
    if (master.instance() != nullptr && stall_of(master.key())) {
      follow(episodes_[master.key()] = earlier[master.key()], master, view);
    }
  }
}

void StalledMasters::follow(Episode& episode, const Node& master, const FleetView& view) {
  const auto& cluster = view.topology->cluster_of(master);
  const auto& policy = tools_.policy;
  const auto now = Clock::now();
  const bool is_managed = policy.durability(cluster) != Durability::undeclared &&
                          policy.analysis.recovers_master(cluster) &&
                          !hold_on(Activity::release, master.key(), intent_of(cluster, view, policy)) &&
                          !active_->may_be_deposed(master.key());
  const bool is_busy = active_->is_busy(cluster.id) || operations_->holds(cluster.id);
  auto ready = is_managed ? ready_replicas(master, view) : std::vector<const Node*>();
  const bool can_be_replaced = std::erase_if(ready, std::not_fn(can_be_frozen)) == 0;  // that precedes its fence
  std::erase_if(ready, [&](const Node* each) {
    const auto seen = tools_.parts.discovery.observation(each->key());
    return seen && is_overdue(*seen, policy.analysis.view.poll_interval, view.now);
  });
  // A master that may write alone is not replaced by replicas that cannot connect to it.
  if (episode.releases > 1 && policy.analysis.settings_of(cluster).write_alone_after.count() > 0) {
    std::erase_if(ready, [](const Node* each) { return !each->instance()->primary_channel()->is_replicating(); });
  }
  // A large transaction, or a replica that catches up, keeps the master waiting for a good reason.
  for (const auto* replica : ready) {
    if (const auto& received = replica->instance()->primary_channel()->read_coordinates; episode.received < received) {
      episode.received = received;
      episode.idle_since = now;
    }
  }
  const bool is_short = ready.size() < std::max(1U, master.instance()->semi_sync.master_wait_for_replica_count);
  episode.idle_since = is_short && !is_busy ? now : episode.idle_since;
  const auto idle_for = now - episode.idle_since - policy.analysis.view.poll_interval;
  episode.is_stuck =
      can_be_replaced && !is_short && episode.releases > 0 && idle_for >= policy.analysis.stuck_master_timeout;
  if (!is_short && !is_busy && idle_for.count() > 0 && now >= episode.next_release) {
    // Once each receiver has been restarted, a slow login gets its time.
    episode.next_release = now + std::chrono::seconds(episode.is_stuck ? 30 : episode.releases < ready.size() ? 3 : 12);
    auto request = release_request(*ready[episode.releases % ready.size()], episode.releases);
    ++episode.releases;
    tools_.parts.tasks.spawn("release of a master",
                             release(shared_from_this(), cluster_info(*view.topology, cluster), std::move(request)));
  }
}

boost::asio::awaitable<void> StalledMasters::release(std::shared_ptr<StalledMasters> self, ClusterInfo cluster,
                                                     operations::Request request) {
  auto& parts = self->tools_.parts;
  const auto disabled = co_await parts.store.ask(std::mem_fn(&StoreView::recoveries_disabled));
  if (!disabled || *disabled) {
    co_return;
  }
  const auto result = co_await self->operations_->run(request);
  const auto& report = result.report;
  const auto message = format("its master waits for an acknowledgement; asked it to acknowledge: {}",
                              report.warnings.empty() ? report.message : join(report.warnings, "; "));
  parts.log.warning({.cluster = cluster.alias, .instance = request.instance.to_string()}, "cluster {}: {}: {}",
                    cluster.alias, request.instance, message);
  if (!report.statements.empty()) {
    parts.events.on_repair(cluster, request.instance, message);
  }
}

std::unordered_map<InstanceKey, CommitStall> StalledMasters::stalls() const {
  std::unordered_map<InstanceKey, CommitStall> stalls;
  for (const auto& [master, episode] : episodes_) {
    if (auto stall = stall_of(master)) {
      stall->is_stuck = episode.is_stuck;
      stalls.emplace(master, std::move(*stall));
    }
  }
  return stalls;
}

}  // namespace topology::supervisor
