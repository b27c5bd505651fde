// Reads the probes and the master's last ping.
#include "policy/readiness_detection.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "detection/receiver_restart.hpp"
#include "policy/readiness_action.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"
#include "topology/detail/replication_links.hpp"

namespace topology::supervisor {

std::optional<ReadinessPoint> missing_witness(const Node& master, const ReadinessFacts& facts) {
  const auto& topology = *facts.view.topology;
  const auto ping = facts.last_ping ? facts.last_ping(master.key()) : std::nullopt;
  const bool is_stalled = ping && ping->unacknowledged_for >= std::chrono::seconds(2);
  const Node* cut_off = nullptr;  // it would show its connection until its net timeout expires
  for (const auto index : replicas_on_any_channel(master)) {
    const auto& replica = topology.node(index);
    const auto* const channel = channel_between(topology, master, replica);
    if (channel == nullptr) {
      continue;
    }
    if (can_restart_receiver(replica.instance()->version, *channel)) {
      return std::nullopt;
    }
    if (is_stalled && recovery::is_acknowledging(replica)) {
      cut_off = &replica;
    } else if (is_started(channel->io_thread)) {
      return std::nullopt;
    }
  }
  if (cut_off == nullptr) {
    return ReadinessPoint{ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::not_receiving, master.key(),
                          "the receivers of all its replicas are stopped, so none could confirm its death",
                          "use start-replica on one of them"};
  }
  return with_action({ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::not_receiving, cut_off->key(),
                      "it does not acknowledge and may be cut off, and while its SQL thread is stopped it cannot "
                      "reconnect to confirm the master's death"},
                     {"start-replica", cut_off->key()});
}

std::optional<ReadinessPoint> unrecognized_writer(const Node& master, const FleetView& view) {
  if (master.instance() == nullptr || !master.instance()->read_only) {
    return std::nullopt;
  }
  for (const auto index : master.replicas) {
    const auto& node = view.topology->node(index);
    if (view.current_probe(node.key()) == nullptr || node.instance()->read_only) {
      continue;
    }
    const auto state = recovery::observed_state(*node.instance());
    const auto newer =
        recovery::logged_by(state).subtracted(recovery::logged_by(recovery::observed_state(*master.instance())));
    if (recovery::acts_as_master(state) && !recovery::originating_on(state, newer).empty()) {
      return with_action(
          {ReadinessPoint::Severity::prevents, ReadinessPoint::Kind::writable_replica, node.key(),
           format("it takes the writes but is still a replica of {}, so it would not be replaced", master.key()),
           "if it is meant to be the master: "},
          {"reset-replica", node.key()});
    }
  }
  return std::nullopt;
}

}  // namespace topology::supervisor
