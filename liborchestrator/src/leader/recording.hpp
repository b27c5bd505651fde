// Decides which observations are worth recording, so that they survive the program.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "state/records.hpp"
#include "topology/topology.hpp"

namespace orchestrator {

// An instance whose record is older than this is recorded again although nothing changed in kind, so that "last seen"
// is never much too old after a restart.
inline constexpr std::chrono::minutes record_lifetime{10};

// What was last recorded of an instance.
struct RecordedObservation {
  std::shared_ptr<const topology::Instance> instance;
  std::vector<topology::ProbeWarning> warnings;
  bool valid = false;
  topology::SystemTime at{};
  topology::SystemTime not_receiving_since{};
  topology::InstanceKey left_master{};
};

// True when the observation differs in kind from what was recorded: identity, version, role, replication edges, thread
// states, errors, settings, attributes, which parts of the probe failed, reachability. Positions, lag, GTID sets,
// uptime and counters do not count (decision 1). An instance that was never measured is not worth recording. Pure.
[[nodiscard]] bool is_worth_recording(const topology::Observation& now, const RecordedObservation& recorded);

// Positions of masters are recorded in rounds, so that the rate of writes is bounded whatever the size of the fleet.
inline constexpr std::chrono::seconds position_interval{2};
inline constexpr std::size_t most_positions_per_round = 100;

// The masters for one round, the oldest record first: those that have replicas and have written since they were
// recorded, or have since been seen alive while a replica did not receive or after one was made writable. `recorded`
// gives null for an instance without a record. Pure.
[[nodiscard]] std::vector<topology::InstanceKey> masters_to_record(
    const topology::Topology& topology,
    const std::function<const RecordedObservation*(const topology::InstanceKey&)>& recorded);

// Puts those first that come into clusters which the state knows: when the last instance leaves a cluster, the state
// forgets it, with the alias that a person gave it, though others may come in by the next command.
void order_by_cluster(std::vector<state::InstanceRecord>& records,
                      const std::function<bool(const std::string& cluster_id)>& is_known);

}  // namespace orchestrator
