// Observations stand in for what a recovery would read.
#include "policy/planning.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "policy/fleet_evidence.hpp"
#include "policy/own_settings.hpp"
#include "policy/recovered_kind.hpp"
#include "recovery/following.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

using recovery::Choice;
using recovery::Contender;
using recovery::Verdict;

namespace {

// Servers are probed one after the other while clients write, so that replicas seem to differ that a failure would find
// level.
// One that does not receive stays where it is, and the limit of loss applies to it.
void assume_level_receivers(recovery::MasterFailure& failure) {
  const auto receiving_channel = [&](const Contender& replica) {
    const auto* const channel = source_channel(replica.state, failure.lost);
    return replica.trouble.empty() && channel != nullptr && channel->io_thread == ThreadState::running ? channel
                                                                                                       : nullptr;
  };
  TransactionSet retrieved;
  BinlogCoordinates furthest;
  for (const auto& replica : failure.replicas) {
    if (const auto* channel = receiving_channel(replica); channel != nullptr && replica.state.channels.size() == 1) {
      const auto set = TransactionSet::parse(replica.state.version.flavour, channel->retrieved_gtid_set);
      retrieved = set ? retrieved.united(*set) : retrieved;
      if (is_from(*channel, failure.lost) && (furthest.empty() || furthest < channel->read_coordinates)) {
        furthest = channel->read_coordinates;
      }
    }
  }
  // The master may have been probed after the cluster's first transaction, and its replicas before.
  const auto is_empty = [](const Contender& replica) { return replica.state.received.empty(); };
  if (failure.lost.instance != nullptr && std::ranges::all_of(failure.replicas, is_empty)) {
    retrieved = observed_state(*failure.lost.instance).executed;
  }
  for (auto& replica : failure.replicas) {
    replica.staleness.clear();  // the detector will know the master's last seconds
    replica.was_read_only = false;
    if (receiving_channel(replica) != nullptr) {
      replica.state.received = replica.state.received.united(retrieved);
      if (auto& channel = replica.state.channels.front();
          recovery::lacks_gtids(replica) && is_from(channel, failure.lost) && channel.read_coordinates < furthest) {
        channel.read_coordinates = furthest;
      }
      // The successor gets what this one has, or the choice is refused.
      failure.policy.acceptable_loss = std::numeric_limits<std::uint64_t>::max();
    }
  }
}

Choice new_sources(const recovery::IntermediateMasterFailure& failure) {
  Choice choice;
  for (const auto& found : choose_new_sources(failure.lost, failure.replicas, failure.servers)) {
    const auto reason = found.source ? "goes to " + found.source->to_string() : found.refusal;
    choice.verdicts.push_back({found.replica, found.source ? Verdict::eligible : Verdict::excluded, reason});
    if (found.source && !choice.successor) {
      choice.successor = found.source;
    }
  }
  if (!choice.successor) {
    choice.refusal = "none of its replicas can go anywhere";
  }
  return choice;
}

}  // namespace

void add_observed_states(const Topology& topology, std::vector<Contender>& contenders) {
  for (auto& contender : contenders) {
    contender.state = observed_state(*contender.instance);
    const auto index = topology.find(contender.instance->key);
    if (index && !topology.node(*index).observation->check.last_check_valid) {
      contender.trouble = why_silent(topology.node(*index).observation->check);
    }
  }
}

std::string why_silent(const CheckStatus& check) {
  return check.error.empty() ? "it has not been reached yet" : "it does not answer: " + check.error;
}

recovery::MasterFailure ordered_master_failure(const FleetView& view, const FailureDetails& details,
                                               const RecoveryOrder& order) {
  auto failure = master_failure(view, details);
  auto other_co_master = std::move(failure.policy.other_co_master);
  // In a resumed recovery, the cluster may have moved on from the failed server.
  const auto& topology = *view.topology;
  const auto index = topology.find(details.finding.key);
  const bool is_member = index && topology.cluster_of(topology.node(*index)).id == details.finding.cluster.id;
  failure.policy = choice_with(is_member ? settings_at(details.finding.key, topology, details.settings)
                                         : settings_of(details.finding.cluster.id, topology, details.settings),
                               details.settings);
  failure.policy.other_co_master = std::move(other_co_master);
  if (view.record_of(details.finding.cluster.id).is_standby()) {  // the successor fetches the rest from the source
    failure.policy.acceptable_loss = failure.policy.acceptable_loss.value_or(recovery::default_acceptable_loss);
  }
  failure.policy.has_markers = static_cast<bool>(details.settings.recovery.pseudo_gtid.is_marker);
  failure.policy.requested = order.candidate;
  failure.policy.accept_any_loss = order.accept_data_loss;
  failure.policy.force = order.force;
  failure.policy.allow = order.allow;
  return failure;
}

recovery::MasterFailure observed_master_failure(const FleetView& view, const FailureDetails& details,
                                                const RecoveryOrder& order) {
  auto failure = ordered_master_failure(view, details, order);
  add_observed_states(*view.topology, failure.replicas);
  failure.policy.fail_if_applier_behind = false;  // a recovery first gives the appliers time
  const auto master = view.topology->find(details.finding.key);
  if (master && view.topology->node(*master).observation->check.last_check_valid) {
    assume_level_receivers(failure);
  }
  return failure;
}

Choice planned_choice(const FleetView& view, const FailureDetails& details, const RecoveryOrder& order) {
  if (kind_of(details.finding) == RecoveredKind::intermediate_master) {
    auto failure = intermediate_master_failure(view, details);
    add_observed_states(*view.topology, failure.replicas);
    add_observed_states(*view.topology, failure.servers);
    return new_sources(failure);
  }
  if (kind_of(details.finding) == RecoveredKind::read_only_master) {
    Choice itself;
    itself.successor = details.finding.key;
    return itself;
  }
  const auto failure = observed_master_failure(view, details, order);
  return choose_successor(failure.lost, failure.replicas, failure.policy);
}

}  // namespace topology::supervisor
