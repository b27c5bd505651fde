// Keeps the events from which past topologies can be drawn.
#pragma once

#include <cstddef>
#include <cstdint>

#include "state/record_store.hpp"

namespace orchestrator::state {

// So that an instance that flaps fills no disk. All nodes must agree on it: another number is another state version.
inline constexpr std::size_t max_events_per_instance = 200;

// Returns false when the event has no time, or says the same as the instance's latest. It becomes the latest even if
// the clock of its leader is behind that of the one before.
bool add_topology_event(RecordStore& store, TopologyEvent event);

// Removes the events that tell nothing about the time from `before` on; their number.
std::uint64_t expire_topology_events(RecordStore& store, Time before);

}  // namespace orchestrator::state
