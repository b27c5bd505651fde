// A replica that fails together with its master makes the failover wait, so the place counts most.
#include "recovery/ackers.hpp"

#include <algorithm>
#include <set>
#include <tuple>

#include "recovery/assessment.hpp"

namespace topology::recovery {

std::vector<InstanceKey> choose_semi_sync_replicas(std::vector<PossibleAcker> replicas, const Instance& master,
                                                   std::size_t count) {
  std::erase_if(replicas, [&](const PossibleAcker& each) {
    return !each.instance->semi_sync.available || !why_cannot_pass_on(*each.instance, master).empty();
  });
  std::set<std::string> used;
  const auto rank = [&](const PossibleAcker& each) {
    const auto& server = *each.instance;
    const auto& place = server.attributes.data_center;
    return std::tuple(!each.is_stream, !place.empty() && place == master.attributes.data_center,
                      !place.empty() && used.contains(place), -std::int64_t{server.semi_sync.priority},
                      !server.log_replica_updates, !each.has_role, each.is_second_choice, server.key);
  };
  std::vector<InstanceKey> chosen;
  while (chosen.size() < count && !replicas.empty()) {
    const auto best = std::ranges::min_element(replicas, std::less(), rank);
    chosen.push_back(best->instance->key);
    used.insert(best->instance->attributes.data_center);
    replicas.erase(best);
  }
  return chosen;
}

}  // namespace topology::recovery
