// Vetoes are of people; all others are found out by the choice itself.
#include "policy/contenders.hpp"

#include <algorithm>
#include <chrono>

#include "policy/data_doubts.hpp"
#include "policy/stream_replica.hpp"
#include "recovery/assessment.hpp"
#include "safety/server_ids.hpp"

namespace topology::supervisor {

bool was_not_receiving(const Observation& replica, SystemTime master_seen) {
  // A replica can notice its master's death just before the master's last probe is taken in.
  constexpr std::chrono::seconds margin{1};
  return replica.not_receiving_since != SystemTime{} && replica.not_receiving_since + margin < master_seen;
}

recovery::Contender contender_of(const Node& node, const FleetView& view, const SupervisorPolicy& settings,
                                 SystemTime master_seen) {
  recovery::Contender contender;
  contender.instance = node.observation->instance;
  contender.rule = promotion_rule_of(*view.annotations, node.key(), node.instance(), view.now);
  contender.lag = node.instance()->lag;
  contender.id_conflicts = safety::id_conflicts_of(*view.topology, node.key());
  add_data_notes(contender, view);
  contender.has_new_logs = has_new_logs(node, view, settings);
  if (node.matches(settings.never_promotes)) {
    contender.veto = "PromotionIgnoreHostnameFilters matches its name";
  } else if (maintenance_of(*view.annotations, node.key(), view.now) != nullptr) {
    contender.veto = "it is in maintenance";
  } else if (view.note_on(node.key()).copies > 0) {
    contender.veto = "its rebuild has not ended";
  }
  if (downtime_of(*view.annotations, node.key(), view.now) != nullptr) {
    contender.second_choice = "it is downtimed";
  } else if (view.note_on(node.key()).drain) {
    contender.second_choice = "it is drained";
  } else if (const auto* const source = node.master ? view.topology->node(*node.master).instance() : nullptr) {
    const auto lockout = safety::find_lockout(view.login_facts(*node.instance()), view.login_facts(*source));
    contender.second_choice = lockout && lockout->is_certain ? lockout->problem : "";
  }
  for (const auto index : node.replicas) {
    const auto& replica = view.topology->node(index);
    if (replica.observation->check.last_check_valid && !replica.is_co_master) {
      const auto& channel = *replica.instance()->primary_channel();
      const auto& role = replica.instance()->semi_sync;
      const bool acknowledges =
          channel.io_thread == ThreadState::running
              ? role.replica_status
              : role.replica_enabled && is_started(channel.io_thread) && channel.last_io_errno == 0;
      contender.semi_sync_replicas += acknowledges ? 1U : 0U;
    }
  }
  const auto* master = node.master ? view.topology->node(*node.master).observation.get() : nullptr;
  // Only a probe by this leader leaves an address. It has then seen the master's last position, to compare with.
  const bool is_comparable = master != nullptr && !master->address.empty() && node.observation->check.last_check_valid;
  if (master != nullptr && !is_comparable && was_not_receiving(*node.observation, master->check.last_seen)) {
    contender.staleness = "it was unreachable or not receiving before the failure";
  }
  if (master != nullptr) {
    const auto& seen = *node.observation;
    contender.was_read_only = (seen.instance->read_only ? seen.check.last_seen : seen.writable_since) >
                              std::max(master_seen, master->check.last_seen);
    const bool has_left = seen.left_master.is_valid() && view.topology->find(seen.left_master) == node.master;
    // A ping is newer than the master's last probe, and may show that it has outlived the change.
    const bool is_outlived =
        master_seen > std::max(seen.writable_since, seen.not_receiving_since) && !seen.address.empty();
    // A master that has returned read-only has outlived nothing; see assess_reopening().
    const bool is_only_writer = master->instance && master->instance->read_only && !master->instance->is_replica() &&
                                recovery::acts_as_master(recovery::observed_state(*seen.instance));
    contender.was_read_only = contender.was_read_only || (has_left && !is_outlived) || is_only_writer;
  }
  return contender;
}

}  // namespace topology::supervisor
