// Gathers what the repair rules need besides the probes.
#include "policy/absent_members.hpp"
#include "policy/members.hpp"
#include "policy/overdue_probe.hpp"
#include "policy/return_rules.hpp"
#include "supervisor/controller/controller.hpp"
#include "supervisor/fence/evidence.hpp"
#include "supervisor/fence/fence_list.hpp"
#include "supervisor/state/job_list.hpp"

namespace topology::supervisor {

using namespace std::chrono_literals;

namespace {

const Node& head_of(const Cluster& cluster, const Topology& topology) {
  return topology.node(topology.writable_master(cluster).value_or(cluster.root));
}

// A server that is down is probed less and less often, and a restarted replica acknowledges only after a probe. The
// other replicas are probed once, so that a silent one is found whatever the poll interval.
void probe_members(const Cluster& cluster, const FleetView& view, SystemTime stalled_since, Discovery& discovery) {
  auto members = view.record_of(cluster.id).members;
  follow_members(members, cluster, *view.topology);
  for (const auto& key : members) {
    const auto& check = view.find(key)->observation->check;
    const bool is_outdated = check.last_attempted < stalled_since && key != head_of(cluster, *view.topology).key();
    if ((!check.last_check_valid || is_outdated) && discovery.probe_duration(key).count() == 0) {
      discovery.discover_later(key);
    }
  }
}

bool is_probe_late(const Node& server, const Discovery& discovery) {
  const auto& check = server.observation->check;
  return check.last_check_valid && discovery.probe_duration(server.key()) > answer_allowance(check);
}

}  // namespace

ClusterState Controller::state_of(const Cluster& cluster, const FleetView& view, AbsentMembers absent) const {
  const auto& head = head_of(cluster, *view.topology);
  const auto& master = head.key();
  const auto stalled = stalled_.find(master);
  const bool needs_proof = view.record_of(cluster.id).needs_proof();
  std::vector<InstanceKey> silent;
  for (const auto index : head.replicas) {
    if (const auto& replica = view.topology->node(index).key();
        (needs_proof || stalled != stalled_.end()) &&
        (context_.is_silent(replica) || is_probe_late(view.topology->node(index), context_.discovery))) {
      silent.push_back(replica);
    }
  }
  return assess(cluster, view, context_.policy,
                {.ping = needs_proof ? context_.monitor.detector().last_seen(master) : std::nullopt,
                 .are_events_read = inspection_->events_of(master) != nullptr,
                 .may_be_replaced = context_.fence_list->role_of(master) >= MasterRole::old,
                 .is_in_flux = context_.activities.must_wait(Work::repair, cluster.id),
                 .absent = std::move(absent),
                 .release = stalled == stalled_.end() ? std::nullopt : stalled->second.due_release(),
                 .silent_replicas = std::move(silent)});
}

// Groups the absent members by the cluster of their successor. During a recovery, that may be a part that has split
// off.
std::map<ClusterId, AbsentMembers> Controller::find_absent(const FleetView& view) const {
  std::map<ClusterId, AbsentMembers> absent;
  const auto home_of = [&](const ClusterId& cluster, const InstanceKey& successor) {
    const auto* const node =
        context_.activities.must_wait(Work::old_master_check, cluster) ? nullptr : view.find(successor);
    return node == nullptr ? nullptr : &absent[view.topology->cluster_of(*node).id];
  };
  for (auto& old : context_.fence_list->readings()) {
    if (const auto found = comparisons_.find(old.deposed.key);
        found != comparisons_.end() && found->second.recovery_uid == old.deposed.recovery_uid) {
      old.divergence = found->second.result;
    }
    if (auto* const home = home_of(old.deposed.cluster_id, old.deposed.successor)) {
      home->old_masters.push_back(std::move(old));
    }
  }
  for (const auto& [key, note] : *view.notes) {
    auto* const home = note.lost && !note.deposed ? home_of(note.lost->cluster, note.lost->successor) : nullptr;
    const bool is_below_old_master = home != nullptr && is_stranded(key, view);
    if (is_below_old_master) {
      home->stranded_replicas.push_back(key);
    }
    if (home != nullptr && (note.copies > 0 || (is_below_old_master && diverged_.contains(key)))) {
      home->diverged_replicas.push_back(key);
    }
  }
  return absent;
}

std::optional<CommitStall> Controller::stall_of(const InstanceKey& master) const {
  const auto ping = context_.monitor.detector().last_seen(master);
  return !ping || ping->read_only
             ? std::nullopt
             : unacknowledged_commits(*ping, std::chrono::system_clock::now(), context_.policy.detection.ping_interval);
}

void Controller::update_stalls(const FleetView& view) {
  const auto now = Clock::now();
  std::erase_if(connection_limits_,
                [&](const auto& each) { return each.second->is_finished() || view.find(each.first) == nullptr; });
  const auto limit_of = [this](const InstanceKey& server) -> ConnectionLimit& {
    auto& limit = connection_limits_[server];
    limit = limit ? limit : std::make_shared<ConnectionLimit>(context_, server);
    return *limit;
  };
  for (const auto& [server, note] : *view.notes) {
    if (note.connection_limit && !context_.policy.observes_only) {
      limit_of(server).restore_if_due();
    }
  }
  auto earlier = std::exchange(stalled_, {});
  for (const auto& cluster : view.topology->clusters()) {
    const auto& master = head_of(cluster, *view.topology);
    const auto stall = master.instance() == nullptr ? std::nullopt : stall_of(master.key());
    if (!stall) {
      continue;
    }
    probe_members(cluster, view, stall->since, context_.discovery);
    stalled_.insert(earlier.extract(master.key()));
    auto& stalled = stalled_.try_emplace(master.key(), now).first->second;
    auto state = state_of(cluster, view);
    state.readings.is_in_flux = context_.activities.must_wait(Work::release, cluster.id);
    stalled.follow(state, now);
    if (stalled.may_make_room()) {
      limit_of(master.key()).make_room(stalled.due_release() ? RoomFor::replicas : RoomFor::administrator);
    }
  }
}

void Controller::begin_due_comparisons(const ClusterState& state) {
  for (const auto& old : state.readings.absent.old_masters) {
    const auto& server = old.deposed.key;
    if (!may_be_rebuilt(old.deposed, state)) {
      comparisons_.erase(server);
    } else if (auto& known = comparisons_[server]; Clock::now() >= known.next && !context_.jobs->changes(server)) {
      known.interval = std::clamp<Clock::duration>(2 * known.interval, 1s, 30s);
      known.next = Clock::now() + known.interval;
      context_.tasks.spawn("comparison of an old master", compare(shared_from_this(), server));
    }
  }
}

// Only the certificate of the recovery can prove that no client was told of the extra transactions.
Controller::Task Controller::compare(std::shared_ptr<Controller> self, InstanceKey old_master) {
  const auto* const deposed = self->context_.fence_list->find(old_master);
  if (deposed == nullptr) {
    co_return;
  }
  const auto uid = deposed->recovery_uid;
  operations::Request rejoin("rejoin", old_master);
  const auto compared = co_await self->operations_->predict(std::move(rejoin));
  const auto found = co_await read_unacknowledged(self->context_.store, uid);
  Divergence result{compared.extra_transactions > 0, found ? *found : std::nullopt};
  auto& known = self->comparisons_[old_master];
  known.recovery_uid = uid;
  known.result = found ? std::optional(std::move(result)) : std::nullopt;
  self->request_round();
}

}  // namespace topology::supervisor
