// Keeps the events from which past topologies can be drawn.
#include "state/topology_history.hpp"

#include <algorithm>
#include <optional>
#include <tuple>

namespace orchestrator::state {
namespace {

std::optional<TopologyEvent> newest_event(RecordStore& store, const InstanceKey& key, std::uint64_t skipped) {
  auto rows = store.select<TopologyEvent>("WHERE `hostname` = ? AND `port` = ? ORDER BY `at` DESC LIMIT 1 OFFSET ?",
                                          values(key.hostname, key.port, skipped));
  return rows.empty() ? std::nullopt : std::optional(std::move(rows.front()));
}

void erase_event(RecordStore& store, const TopologyEvent& event) {
  store.erase<TopologyEvent>(values(event.key.hostname, event.key.port, event.at));
}

auto content_of(const TopologyEvent& event) {
  return std::tie(event.cluster_id, event.master_key, event.status);
}

}  // namespace

bool add_topology_event(RecordStore& store, TopologyEvent event) {
  if (event.at == Time{}) return false;
  if (const auto latest = newest_event(store, event.key, 0)) {
    if (content_of(*latest) == content_of(event)) return false;
    constexpr Time::duration tick{1};
    event.at = std::max(event.at, std::min(latest->at, Time::max() - tick) + tick);
    if (const auto surplus = newest_event(store, event.key, max_events_per_instance - 1)) erase_event(store, *surplus);
  }
  store.put(event);
  return true;
}

std::uint64_t expire_topology_events(RecordStore& store, Time before) {
  const auto old = store.select<TopologyEvent>("WHERE `at` < ? ORDER BY `hostname`, `port`, `at`", values(before));
  std::uint64_t erased = 0;
  for (std::size_t i = 0; i < old.size(); ++i) {
    const bool is_superseded = i + 1 < old.size() && old[i + 1].key == old[i].key;
    if (is_superseded || old[i].cluster_id.empty()) {
      erase_event(store, old[i]);
      ++erased;
    }
  }
  return erased;
}

}  // namespace orchestrator::state
