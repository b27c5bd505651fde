// The operations make their own checks; these rules only say which one is worth trying.
#include "policy/return_rules.hpp"

#include "core/message_text.hpp"
#include "policy/absent_members.hpp"
#include "policy/members.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;

namespace {

constexpr std::uint32_t most_copies = 3;

Repair repair_by(operations::Request request, Activity activity, std::string problem) {
  return {
      .point = {.kind = ReadinessPoint::Kind::old_master, .instance = request.instance, .problem = std::move(problem)},
      .activity = activity,
      .operation = std::move(request),
      .backoff = {1s, 10s}};
}

// How the server flushes, and a gap in its old logs, say nothing about the data that it has.
bool is_plain(MemberNote note) {
  note.unflushed_process.reset();
  note.log_gap = {};
  return note.is_empty();
}

// A replica with all of the master's data and nothing else, which the server's version can read; the nearest first.
std::optional<InstanceKey> choose_donor(const Instance& server, const ClusterState& state) {
  const auto& master = *state.view.find(state.intent.master);
  std::optional<InstanceKey> chosen;
  for (const auto& member : members_of(state.cluster, {}, state.view, state.policy.analysis.view)) {
    const auto* const replica = state.view.find(member.key)->instance();
    const bool is_suitable = member.state == MemberStatus::State::ok && member.source == master.key() &&
                             member.key != server.key && is_plain(state.view.note_on(member.key)) &&
                             !is_on_server(hold_on(Activity::rebuild, member.key, state.intent)) &&
                             replica->channels.size() == 1 && replica->primary_channel()->uses_gtid() &&
                             replica->log_bin && replica->log_replica_updates &&
                             replica->version.number == server.version.number &&
                             recovery::why_cannot_pass_on(*replica, *master.instance()).empty();
    if (is_suitable && (!chosen || replica->attributes.data_center == server.attributes.data_center)) {
      chosen = member.key;
    }
  }
  return chosen;
}

// The copies that were begun are counted in the server's note, so their limit holds across elections.
Repair plan_rebuild(const InstanceKey& server, const Divergence& divergence, const ClusterState& state) {
  const auto copies = state.view.note_on(server).copies;
  using operations::RebuildMethod;
  auto request = operations::rebuild(server, state.intent.rewinds_only ? RebuildMethod::rewind : RebuildMethod::any);
  request.unacknowledged.emplace();  // only those of the verdict, which is read again under the lock
  if (copies + 1 < most_copies) {    // the replica may be why the copies fail
    request.donor = choose_donor(*state.view.find(server)->instance(), state);
  }
  auto repair = repair_by(std::move(request), Activity::rebuild, format("{} is not rebuilt automatically", server));
  repair.backoff = {2s, 5min};
  if (copies >= most_copies) {
    repair.obstacle = format("{} copies have failed", copies);
  } else if (!divergence.unacknowledged) {
    repair.obstacle = "its recovery has no final LOSSLESS verdict, so clients may have been told of its transactions";
  }
  return repair;
}

// A rebuild removes the channel, and with it the delay and filters that an operator has set.
bool may_rebuild_replica(const InstanceKey& replica, const FleetView& view) {
  const auto* const node = view.find(replica);
  if (node == nullptr || !node->observation->check.last_check_valid || !node->instance()->read_only) {
    return false;
  }
  const auto* const channel = node->instance()->primary_channel();
  return channel == nullptr || (is_stranded(replica, view) && channel->sql_delay.count() == 0 && !channel->has_filters);
}

// A replica that has returned below its old master has received that master's extra transactions, so the same verdict
// covers it. It goes first, because a server with a replica is not rebuilt.
std::optional<Repair> plan_replica_rebuild(const OldMaster& old, const ClusterState& state) {
  const auto& unacknowledged = old.divergence->unacknowledged;
  for (const auto& key : state.readings.absent.diverged_replicas) {
    if (!unacknowledged || !may_rebuild_replica(key, state.view) ||
        std::ranges::count(state.view.note_on(key).lost->old_masters, old.deposed.key) == 0) {
      continue;
    }
    auto repair = plan_rebuild(key, *old.divergence, state);
    repair.operation->destination = state.intent.master;
    repair.operation->unacknowledged = unacknowledged;
    if (state.view.note_on(key).copies > 0) {  // the earlier attempt has removed its source
      repair.operation->allow.emplace_back(info(Refusal::not_a_replica).name);
    }
    return repair;
  }
  return std::nullopt;
}

std::optional<Repair> plan_return(const OldMaster& old, const ClusterState& state) {
  using Need = OldMasterReading::Need;
  const auto& key = old.deposed.key;
  switch (old.reading.need) {
    case Need::fence:
      return repair_by(operations::set_read_only(key), Activity::fence, "an old master is writable");
    case Need::detachment:
      return repair_by({"detach-replica-master-host", key}, Activity::quarantine,
                       "an old master that has diverged cannot be detached");
    case Need::end_of_source_role:
      return repair_by({"disable-semi-sync-master", key}, Activity::quarantine,
                       "the applier of an old master waits for semi-sync replicas");
    case Need::nothing:
    case Need::rejoin:
      break;
  }
  const bool is_copy = state.view.note_on(key).copies > 0;
  if (old.divergence && (is_copy || old.divergence->has_extra_transactions) && may_be_rebuilt(old.deposed, state)) {
    auto of_replica = plan_replica_rebuild(old, state);
    return of_replica ? std::move(*of_replica) : plan_rebuild(key, *old.divergence, state);
  }
  // A candidate that was lost while it was made writable rejoins only a master that takes writes again.
  const bool has_master = old.deposed.is_replaced || (state.view.topology->writable_master(state.cluster) &&
                                                      state.intent.master == old.deposed.successor);
  if (old.reading.need != Need::rejoin || !state.intent.rejoins || !has_master || old.deposed.stays_stopped ||
      is_copy) {
    return std::nullopt;
  }
  auto repair = repair_by({"rejoin", key}, Activity::rejoin, "an old master cannot rejoin its cluster");
  if (old.reading.is_connecting) {  // another attempt would not make the master reachable
    repair.backoff = {40s, 40s};
  }
  return repair;
}

// For an Instance or a ServerState.
mysql::Changes stops_of_acknowledging(const auto& replica, const InstanceKey& source) {
  mysql::Changes stops;
  for (const auto& channel : replica.channels) {
    if (channel.source == source && is_started(channel.io_thread) &&
        (replica.semi_sync.replica_enabled || replica.semi_sync.replica_status)) {
      stops.emplace_back(mysql::StopThreads{channel.name, mysql::ReplicationThreads::receiver});
    }
  }
  return stops;
}

}  // namespace

const Node* new_source_of(const InstanceKey& replica, const FleetView& view, const SupervisorPolicy& policy) {
  const auto* const successor = is_stranded(replica, view) ? view.find(view.note_on(replica).lost->successor) : nullptr;
  if (successor == nullptr) {
    return nullptr;
  }
  const auto& topology = *view.topology;
  const auto& cluster = topology.cluster_of(*successor);
  const auto writable = topology.writable_master(cluster);  // people may have changed it since
  const auto& master =
      writable && !view.note_on(topology.node(*writable).key()).deposed ? topology.node(*writable) : *successor;
  const bool is_there = master.key() == replica || view.find(replica)->master == topology.find(master.key());
  return !is_there && intent_of(cluster, view, policy).rejoins ? &master : nullptr;
}

std::vector<Repair> stop_stranded_replicas(const ClusterState& state) {
  const auto& view = state.view;
  std::vector<Repair> repairs;
  for (const auto& key : state.readings.absent.stranded_replicas) {
    const auto& replica = *view.find(key);
    if (!replica.master) {
      continue;
    }
    const auto& source = view.topology->node(*replica.master);
    const auto& deposed = view.note_on(source.key()).deposed;
    const bool is_fenced = source.observation->check.last_check_valid && source.instance()->read_only;
    if (!deposed || is_fenced || stops_of_acknowledging(*replica.instance(), source.key()).empty()) {
      continue;
    }
    operations::Request request("repair", key);
    request.is_lost_replica = true;  // MariaDB keeps the relay log until the next start, which is checked
    auto& repair = repairs.emplace_back(
        repair_by(std::move(request), Activity::quarantine,
                  format("it could acknowledge commits of old master {}, which is not fenced", source.key())));
    repair.runs_beside_operations = true;
    repair.changes = [master = source.key()](const ServerState& now) { return stops_of_acknowledging(now, master); };
    if (const auto& identity = view.note_on(key).lost->identity) {
      repair.identities.emplace(key, *identity);
    }
  }
  return repairs;
}

std::vector<Repair> move_stranded_replicas(const ClusterState& state) {
  std::vector<Repair> repairs;
  for (const auto& key : state.readings.absent.stranded_replicas) {
    const auto* const master = new_source_of(key, state.view, state.policy);
    // A failed probe does not count: a MariaDB master answers none while its commits wait for this replica.
    if (master == nullptr) {
      continue;
    }
    auto request = operations::relocate(key, master->key());
    request.is_lost_replica = true;
    auto& repair = repairs.emplace_back(repair_by(std::move(request), Activity::replica_move,
                                                  format("cannot move lost replica {} to {}", key, master->key())));
    if (state.record.successor == master->key() && master->observation->check.last_check_valid) {
      repair.backoff = {1s, 1s};  // a successor that was lost is back, and is about to be made writable
    }
    const auto& loss = *state.view.note_on(key).lost;
    if (loss.identity) {
      repair.identities.emplace(key, *loss.identity);
    }
    if (loss.successor_identity) {
      repair.identities.emplace(loss.successor, *loss.successor_identity);
    }
  }
  return repairs;
}

bool may_be_rebuilt(const DeposedMaster& old_master, const ClusterState& state) {
  const auto* const server = state.view.find(old_master.key);
  return state.intent.rebuilds && old_master.was_master && old_master.is_replaced && state.master != nullptr &&
         server != nullptr && server->observation->check.last_check_valid && server->instance()->read_only;
}

std::vector<Repair> return_old_masters(const ClusterState& state) {
  std::vector<Repair> repairs;
  for (const auto& old : state.readings.absent.old_masters) {
    if (auto repair = plan_return(old, state)) {
      if (repair->activity == Activity::quarantine) {  // a rejoin and a rebuild have their own rules for identities
        repair->identities = old.deposed.identities();
      }
      repairs.push_back(std::move(*repair));
    }
  }
  return repairs;
}

}  // namespace topology::supervisor
