// Replicas move to the nearest source that stays, and one of the master's then takes over.
#include "policy/drain_plan.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "policy/fleet_evidence.hpp"
#include "recovery/assessment.hpp"

namespace topology::supervisor {
namespace {

class DrainPlanner {
 public:
  DrainPlanner(const Cluster& cluster, const std::set<InstanceKey>& leaving, const FleetView& view)
      : cluster_(cluster), leaving_(leaving), view_(view), topology_(*view.topology) {}

  DrainPlan run(FewerReplicas fewer) && {
    find_master();
    for (const auto index : cluster_.members) {
      add_member(topology_.node(index));
    }
    if (master_ == nullptr) {
      // A spare, an old master, or a read-only copy whose top server stays, needs none.
      if (cluster_.members.size() > 1 && !stays(topology_.node(cluster_.root))) {
        plan_.objections.push_back(
            {Refusal::precondition,
             format("the cluster of {} has no single writable master; see orchestrator-client status",
                    *leaving_.begin())});
      }
      return std::move(plan_);
    }
    plan_.master = master_->key();
    if (leaves(*master_) && plan_.candidates.empty()) {
      plan_.objections.push_back(
          {Refusal::precondition,
           format("{} is the master, and no replica that stays could take its place", master_->key())});
    } else {
      add_semi_sync(fewer);
    }
    return std::move(plan_);
  }

 private:
  [[nodiscard]] bool leaves(const Node& node) const { return leaving_.contains(node.key()); }
  [[nodiscard]] bool stays(const Node& node) const {
    return !leaves(node) && node.observation->check.last_check_valid && !view_.note_on(node.key()).drain &&
           downtime_of(*view_.annotations, node.key(), view_.now) == nullptr;
  }
  [[nodiscard]] const Node* source_of(const Node& node) const {
    return node.master ? &topology_.node(*node.master) : nullptr;
  }

  void find_master() {
    std::size_t count = 0;
    for (const auto index : cluster_.members) {
      const auto& node = topology_.node(index);
      const bool is_top = source_of(node) == nullptr || source_of(node)->instance() == nullptr || node.is_co_master;
      if (is_top && node.observation->check.last_check_valid && !node.instance()->read_only) {
        master_ = ++count == 1 ? &node : nullptr;
      }
    }
  }

  void add_member(const Node& node) {
    const auto* source = source_of(node);
    if (leaves(node) && node.instance() != nullptr && !node.instance()->group.name.empty()) {
      plan_.objections.push_back(
          {Refusal::group_member,
           format("{} is a member of a replication group, whose majority orchestrator does not protect", node.key())});
    }
    takes_semi_sync_replica_ =
        takes_semi_sync_replica_ || (leaves(node) && source == master_ && recovery::is_acknowledging(node));
    if (!stays(node) || source == nullptr || &node == master_) {
      return;
    }
    if (leaves(*source)) {
      for (auto hops = cluster_.members.size(); source != nullptr && source != master_ && !stays(*source); --hops) {
        source = hops > 0 ? source_of(*source) : nullptr;
      }
    }
    if (source != nullptr && source != source_of(node) && source != &node) {
      plan_.moves.emplace_back(node.key(), source->key());
    }
    if (source != nullptr && source == master_ && node.instance()->primary_channel()->is_replicating()) {
      semi_sync_replicas_ += recovery::is_acknowledging(node) ? 1U : 0U;
      if (leaves(*master_)) {
        plan_.candidates.push_back(node.key());
      }
    }
  }

  // The successor of a master that leaves is taken to be one of its semi-sync replicas.
  void add_semi_sync(FewerReplicas fewer) {
    const auto& role = master_->instance()->semi_sync;
    const auto left = semi_sync_replicas_ - (leaves(*master_) && semi_sync_replicas_ > 0 ? 1 : 0);
    plan_.wait_count = role.master_enabled ? std::max(1U, role.master_wait_for_replica_count) : 0;
    if ((!takes_semi_sync_replica_ && !leaves(*master_)) ||
        safety::still_commits(observed_state(*master_->instance()), left).empty()) {
      return;
    }
    if (fewer == FewerReplicas::accepted || !waits_indefinitely(role)) {
      plan_.lower_wait_count = left;
    }
    if (fewer == FewerReplicas::refused) {
      plan_.objections.push_back(
          {Refusal::semi_sync, format("the master {} waits for {} semi-sync replica(s), and {} would remain; undrain "
                                      "another replica first, or use enable-semi-sync-replica",
                                      master_->key(), plan_.wait_count, left)});
    }
  }

  const Cluster& cluster_;
  const std::set<InstanceKey>& leaving_;
  const FleetView& view_;
  const Topology& topology_;
  const Node* master_ = nullptr;
  std::uint32_t semi_sync_replicas_ = 0;  // that stay
  bool takes_semi_sync_replica_ = false;
  DrainPlan plan_;
};

}  // namespace

DrainPlan plan_drain(const Cluster& cluster, const std::set<InstanceKey>& leaving, const FleetView& view,
                     FewerReplicas fewer) {
  return DrainPlanner(cluster, leaving, view).run(fewer);
}

}  // namespace topology::supervisor
