// Lookups among what operators have said.
#include "topology/check_status.hpp"
#include "topology/supervisor/records.hpp"

namespace topology::supervisor {

const Downtime* downtime_of(const Annotations& annotations, const InstanceKey& key, SystemTime now) {
  const auto found = annotations.downtimes.find(key);
  return found != annotations.downtimes.end() && found->second.ends_at > now ? &found->second : nullptr;
}

const Maintenance* maintenance_of(const Annotations& annotations, const InstanceKey& key, SystemTime now) {
  const auto found = annotations.maintenances.find(key);
  return found != annotations.maintenances.end() && found->second.expires_at > now ? &found->second : nullptr;
}

PromotionRule promotion_rule_of(const Annotations& annotations, const InstanceKey& key, const Instance* instance,
                                SystemTime now) {
  if (instance != nullptr && instance->attributes.promotion_rule) {
    return *instance->attributes.promotion_rule;
  }
  const auto found = annotations.candidates.find(key);
  const bool counts = found != annotations.candidates.end() && found->second.expires_at > now;
  return counts ? found->second.rule : PromotionRule::neutral;
}

}  // namespace topology::supervisor
