// Derives the activity of a cluster from its recovery and its operations.
#include "supervisor/state/activities.hpp"

#include "policy/overdue_probe.hpp"
#include "supervisor/state/context.hpp"
#include "supervisor/state/job_list.hpp"

namespace topology::supervisor {

ClusterActivity Activities::in(const ClusterId& cluster) const {
  using enum ClusterActivity::Phase;
  const auto found = recoveries_.find(cluster);
  const auto phase = found != recoveries_.end()    ? (found->second.keeps_writer ? recovery_beside_writer : recovery)
                     : reserved_.contains(cluster) ? switchover_hooks
                                                   : idle;
  return {!is_history_loaded, phase, context_.jobs->operations_in(cluster)};
}

RunningRecovery* Activities::recovery_in(const ClusterId& cluster) {
  const auto found = recoveries_.find(cluster);
  return found == recoveries_.end() ? nullptr : &found->second;
}

LastChange& Activities::record_change(const InstanceKey& server) {
  auto& change = (*changes_)[server];
  change.at = std::chrono::system_clock::now();
  return change;
}

void Activities::update_changes(const Topology& topology) {
  const auto now = std::chrono::system_clock::now();
  for (auto& [server, change] : *changes_) {
    change.at = std::min(change.at, now);  // the clock may have been set back
    if (probe_since(topology, server, change.at) != nullptr) {
      change.is_promotion = false;
      change.awaited_by.clear();
    }
  }
}

MasterRole Activities::role_of(const InstanceKey& server) const {
  if (std::ranges::any_of(recoveries_, [&](const auto& each) { return each.second.replaced == server; })) {
    return MasterRole::being_replaced;
  }
  const auto change = changes_->find(server);
  return change != changes_->end() && change->second.is_promotion ? MasterRole::promoted : MasterRole::none;
}

bool Activities::reserve(const std::set<ClusterId>& clusters, const std::string& takeover) {
  if (std::ranges::any_of(clusters, [this](const ClusterId& each) { return recoveries_.contains(each); })) {
    return false;
  }
  for (const auto& cluster : clusters) {
    reserved_[cluster] = takeover;
  }
  return true;
}

void Activities::end_reservation(const std::string& takeover) {
  if (std::erase_if(reserved_, [&](const auto& each) { return each.second == takeover; }) > 0) {
    context_.wake();
  }
}

}  // namespace topology::supervisor
