// A release is a repair of one replica: starting its receiver makes the engine ask for the missing acknowledgement.
#include "policy/stalled_master.hpp"

#include <algorithm>

#include "core/error_numbers.hpp"
#include "policy/commit_watch.hpp"
#include "policy/role_rules.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {

namespace {

// In bytes a second. Probes cause much less traffic than that.
constexpr double slowest_transfer = 16'000;

double transferred_in(StalledMaster::Clock::duration time) {
  return slowest_transfer * std::chrono::duration<double>(time).count();
}

// 0 if that is not known. MariaDB does not show its position while two commits wait.
std::uint64_t bytes_behind(const Node& master, const Instance& replica) {
  const auto& end = master.instance()->self_coordinates;
  const auto& read = replica.primary_channel()->read_coordinates;
  return end.file == read.file && end.position > read.position ? end.position - read.position : 0;
}

// The replica has applied all whole transactions, and its relay log has more.
bool is_inside_transaction(const Instance& replica) {
  const auto& channel = *replica.primary_channel();
  const auto state = recovery::observed_state(replica);
  return channel.uses_gtid() && channel.read_coordinates != channel.exec_coordinates &&
         state.executed.contains(state.received);
}

// The most that the event can have which the replica may be receiving.
std::uint64_t pending_event_size(const Node& master, const Instance& replica) {
  constexpr std::uint64_t assumed_size = std::uint64_t{64} << 20U;  // MySQL's default of max_allowed_packet
  const auto behind = bytes_behind(master, replica);
  return replica.primary_channel()->io_thread != ThreadState::running ? 0
         : behind == 0 && is_inside_transaction(replica)              ? assumed_size
                                                                      : behind;
}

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

// Their receivers sleep until the next attempt to connect, by default for a minute. One without the semi-sync role gets
// that only once it is connected.
std::vector<InstanceKey> refused_replicas(const ClusterState& state) {
  std::vector<InstanceKey> refused;
  for (const auto index : state.view.find(state.intent.master)->replicas) {
    const auto& node = state.view.topology->node(index);
    const auto* const channel = node.observation->check.last_check_valid ? node.instance()->primary_channel() : nullptr;
    if (channel != nullptr && channel->io_thread == ThreadState::other && proves_alive(channel->last_io_errno) &&
        is_started(channel->sql_thread) && !state.is_silent(node) &&
        !hold_on(Activity::release, node.key(), state.intent)) {
      refused.push_back(node.key());
    }
  }
  return refused;
}

}  // namespace

// What a replica fetches again after a release is no progress.
bool StalledMaster::Receiver::follow(const Node& replica, Clock::time_point now) {
  constexpr std::chrono::milliseconds shortest_sample{500};
  const auto& server = *replica.instance();
  const auto& position = server.primary_channel()->read_coordinates;
  const bool is_first = farthest.empty();  // empty coordinates are unordered
  const bool has_advanced = farthest < position;
  if (is_first || has_advanced) {
    farthest = position;
    stands_since = now;
    has_moved = has_advanced;
  }
  if (const auto probed = replica.observation->check.last_seen;
      is_first || (probed != probed_at && now - sampled_at >= shortest_sample)) {
    has_traffic = is_first || static_cast<double>(server.bytes_received) >=
                                  static_cast<double>(bytes_received) + transferred_in(now - sampled_at);
    probed_at = probed;
    sampled_at = now;
    bytes_received = server.bytes_received;
  }
  return has_advanced;
}

// A large transaction, or a replica that catches up, keeps the master waiting for a good reason, unless enough other
// replicas are ahead. The position stands still inside one event, such as a compressed transaction or a large row, but
// Bytes_received grows (tried on MariaDB 10.11 and MySQL 8.4). That includes the replica's clients, so it counts only
// for as long as the event could take.
bool StalledMaster::note_progress(const ClusterState& state, std::span<const Node* const> replicas,
                                  std::uint32_t wait_count, Clock::time_point now) {
  const auto position_of = [](const Node* each) { return each->instance()->primary_channel()->read_coordinates; };
  const auto& master = *state.view.find(state.intent.master);
  const auto next_probe_within = state.policy.analysis.view.poll_interval + std::chrono::seconds(2);
  bool is_receiving = false;
  bytes_to_send_.reset();
  for (const auto* replica : replicas) {
    auto& receiver = receivers_[replica->key()];
    const bool has_advanced = receiver.follow(*replica, now);
    const auto is_ahead = [&](const Node* other) { return position_of(replica) < position_of(other); };
    if (std::ranges::count_if(replicas, is_ahead) >= wait_count) {
      continue;
    }
    const auto standstill = now - receiver.stands_since;
    const auto pending = static_cast<double>(pending_event_size(master, *replica->instance()));
    const bool is_inside_event = receiver.has_traffic && pending > transferred_in(standstill + next_probe_within);
    is_receiving = is_receiving || has_advanced || is_inside_event;
    if (is_inside_event || (receiver.has_moved && standstill <= next_probe_within)) {
      const auto left = bytes_behind(master, *replica->instance());
      bytes_to_send_ = std::min(left, bytes_to_send_.value_or(left));
    }
  }
  return is_receiving;
}

void StalledMaster::follow(const ClusterState& state, Clock::time_point now) {
  const auto& intent = state.intent;
  const auto& master = *state.view.find(intent.master);
  const bool is_managed = intent.rules.manages_semi_sync && intent.recovers_master && !state.readings.may_be_replaced;
  auto ready = ready_replicas(master, state.view);
  const bool can_be_replaced = std::ranges::all_of(ready, can_be_frozen);  // that precedes its fence
  // A master that may write alone is not replaced by replicas that cannot connect to it.
  const bool needs_connection = releases_ > 1 && intent.write_alone_after.count() > 0;
  std::erase_if(ready, [&](const Node* each) {
    return state.is_silent(*each) || (needs_connection && !each->instance()->primary_channel()->is_replicating());
  });
  const auto needed = std::max(1U, master.instance()->semi_sync.master_wait_for_replica_count);
  idle_since_ = note_progress(state, ready, needed, now) ? now : idle_since_;
  std::erase_if(ready, [&](const Node* each) { return !is_managed || !can_be_frozen(each); });
  const bool is_short = ready.size() < needed;
  idle_since_ = is_short && !state.readings.is_in_flux ? now : idle_since_;
  const auto idle_for = now - idle_since_ - state.policy.analysis.view.poll_interval;

  const auto is_held = [&](const Node* each) { return hold_on(Activity::release, each->key(), intent).has_value(); };
  const bool are_all_held = std::ranges::all_of(ready, is_held);
  if (!are_all_held) {
    std::erase_if(ready, is_held);
  }
  // While the cluster is held, only an operator replaces it. Afterwards the releases get their whole time.
  const bool is_cluster_held = is_held(&master);
  is_stuck_ = can_be_replaced && !is_short && (releases_ > 0 || is_cluster_held) &&
              idle_for >= state.policy.analysis.stuck_master_timeout;
  if (!is_cluster_held && releases_ == 0 && idle_for >= state.policy.analysis.stuck_master_timeout) {
    idle_since_ += idle_for;
  }
  ready_replicas_ = ready.size();
  bytes_to_send_ = is_stuck_ ? std::nullopt : bytes_to_send_;
  const bool is_due = !is_short && idle_for.count() > 0 && now >= next_release_;
  due_ = is_due ? std::optional(Release{ready[releases_ % ready.size()]->key(), releases_}) : std::nullopt;
  may_make_room_ = is_managed && !is_cluster_held && !(is_due && are_all_held);
  const auto refused =
      is_managed && is_short && now >= next_retry_ ? refused_replicas(state) : std::vector<InstanceKey>();
  is_retry_due_ = !refused.empty();
  if (is_retry_due_) {
    due_ = Release{refused[retries_ % refused.size()], 0};
  }
}

// Once each receiver has been restarted, a slow login gets its time.
void StalledMaster::note_release(Clock::time_point now) {
  if (is_retry_due_) {  // which says nothing about whether the master is stuck
    next_retry_ = now + std::chrono::seconds(++retries_ < 10 ? 2 : 10);
  } else {
    next_release_ = now + std::chrono::seconds(is_stuck_ ? 30 : releases_ < ready_replicas_ ? 3 : 12);
    ++releases_;
  }
  due_.reset();
}

std::vector<Repair> repair_roles_by_ping(const ClusterState& state) {
  const auto& ping = state.readings.ping;
  if (state.master != nullptr || !ping || ping->read_only || state.readings.may_be_replaced ||
      !unacknowledged_commits(*ping, state.view.now, state.policy.detection.ping_interval)) {
    return {};
  }
  auto pinged = state;
  pinged.master = state.view.find(state.intent.master);
  if (pinged.master->instance() == nullptr || pinged.master->observation->check.last_check_valid ||
      state.record.last_writer() != pinged.master->key()) {
    return {};
  }
  auto repairs = repair_roles(pinged);
  std::erase_if(repairs, [](const Repair& each) { return each.activity != Activity::essential_repair; });
  return repairs;
}

bool is_urgent(const Repair& repair, const ClusterState& state) {
  constexpr std::chrono::seconds tolerated_wait{4};
  const auto& ping = state.readings.ping;
  return (repair.activity == Activity::essential_repair || repair.activity == Activity::release) && ping &&
         ping->unacknowledged_for >= tolerated_wait + repair.delay && repair.is_planned() && !hold_on(repair, state);
}

// The first attempt leaves a connection alone that seems to work.
std::vector<Repair> release_master(const ClusterState& state) {
  const auto& release = state.readings.release;
  const auto* const replica = release ? state.view.find(release->replica) : nullptr;
  if (replica == nullptr || !replica->master) {
    return {};
  }
  const auto restart = [name = replica->instance()->primary_channel()->name,
                        is_first = release->earlier_attempts == 0](const ServerState& server) {
    constexpr auto receiver = mysql::ReplicationThreads::receiver;
    const auto* const channel = server.channel(name);
    mysql::Changes changes;
    if (channel != nullptr && is_started(channel->io_thread) && is_started(channel->sql_thread)) {
      if (!is_first || channel->io_thread != ThreadState::running) {
        changes.emplace_back(mysql::StopThreads{name, receiver});
      }
      changes.emplace_back(mysql::StartThreads{name, receiver});
    }
    return changes;
  };
  return {{.point = {.kind = ReadinessPoint::Kind::not_receiving,
                     .instance = replica->key(),
                     .problem = "its master waits for an acknowledgement"},
           .activity = Activity::release,
           .changes = restart,
           .backoff = {.longest = std::chrono::seconds(0)}}};
}

}  // namespace topology::supervisor
