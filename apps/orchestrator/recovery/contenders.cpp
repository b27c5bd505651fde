// Vetoes are of people; all others are found out by the choice itself.
#include "recovery/contenders.hpp"

#include <chrono>

namespace orchestrator {

bool was_not_receiving(const topology::Observation& replica, topology::SystemTime master_seen) {
  // A replica can notice its master's death just before the master's last probe is taken in.
  constexpr std::chrono::seconds margin{1};
  return replica.not_receiving_since != topology::SystemTime{} && replica.not_receiving_since + margin < master_seen;
}

topology::recovery::Contender contender_of(const topology::Node& node, const FleetView& view,
                                           const RecoverySettings& settings) {
  topology::recovery::Contender contender;
  contender.instance = node.observation->instance;
  contender.rule = state::promotion_rule_of(*view.annotations, node.key(), node.instance(), view.now);
  contender.lag = node.instance()->lag;
  if (any_matches(settings.promotion_ignore_hostname_filters, node.key().hostname)) {
    contender.veto = "PromotionIgnoreHostnameFilters matches its name";
  } else if (state::maintenance_of(*view.annotations, node.key(), view.now) != nullptr) {
    contender.veto = "it is in maintenance";
  }
  if (state::downtime_of(*view.annotations, node.key(), view.now) != nullptr) {
    contender.second_choice = "it is downtimed";
  }
  const auto* master = node.master ? view.topology->node(*node.master).observation.get() : nullptr;
  // Only a probe by this leader leaves an address. It has then seen the master's last position, to compare with.
  const bool is_comparable = master != nullptr && !master->address.empty() && node.observation->check.last_check_valid;
  if (master != nullptr && !is_comparable && was_not_receiving(*node.observation, master->check.last_seen)) {
    contender.staleness = "it was unreachable or not receiving before the failure";
  }
  return contender;
}

}  // namespace orchestrator
