// Reads instances and clusters from this node's copy of the state.
#include "leader/recorded_fleet.hpp"

#include <utility>

#include "logging/log.hpp"
#include "net/try.hpp"
#include "topology/stored_observation.hpp"

namespace orchestrator {

namespace asio = boost::asio;

namespace {

void add_instance(const state::InstanceRecord& record, topology::DiscoveryMemory& memory) {
  topology::Observation observation;
  observation.key = record.key;
  if (auto stored = topology::from_stored(record.record)) {
    observation.instance = std::move(stored->instance);
    observation.warnings = std::move(stored->warnings);
    observation.not_receiving_since = stored->not_receiving_since;
    observation.left_master = stored->left_master;
    observation.writable_since = stored->writable_since;
  } else {
    log_warning("what was recorded of {} cannot be read: {}", record.key.to_string(), stored.error().message());
  }
  observation.check.last_seen = record.last_seen;
  observation.check.error = "not probed since the start";
  memory.cluster_ids.emplace(record.key, record.cluster_id);
  memory.observations.push_back(std::move(observation));
}

void add_cluster(const state::ClusterRecord& cluster, topology::DiscoveryMemory& memory) {
  // The record of a cluster whose alias was set by hand says that one.
  if (!cluster.alias.empty() && !memory.alias_overrides.contains(cluster.id)) {
    memory.aliases.emplace(cluster.id, cluster.alias);
  }
  if (!cluster.domain.empty()) {
    memory.domains.emplace(cluster.id, cluster.domain);
  }
  // A cluster is called after its master.
  if (auto master = topology::parse_instance_key(cluster.name)) {
    memory.masters.emplace(cluster.id, std::move(*master));
  }
}

state::Result<topology::DiscoveryMemory> read_fleet(state::State& state) {
  TRY_ASSIGN(const auto instances, state.all<state::InstanceRecord>());
  TRY_ASSIGN(const auto clusters, state.all<state::ClusterRecord>());
  TRY_ASSIGN(const auto overrides, state.all<state::ClusterAlias>());
  topology::DiscoveryMemory memory;
  for (const auto& each : overrides) {
    memory.alias_overrides.emplace(each.cluster_id, each.alias);
  }
  for (const auto& record : instances) {
    add_instance(record, memory);
  }
  for (const auto& cluster : clusters) {
    add_cluster(cluster, memory);
  }
  return memory;
}

}  // namespace

asio::awaitable<state::Result<topology::DiscoveryMemory>> load_recorded_fleet(StateClient& state) {
  co_return co_await state.ask(read_fleet);
}

std::shared_ptr<const topology::Topology> recorded_topology(
    topology::DiscoveryMemory memory, std::function<std::string(const std::string&)> alias_of_name) {
  topology::TopologyInputs inputs;
  for (auto& observation : memory.observations) {
    inputs.observations.push_back(std::make_shared<const topology::Observation>(std::move(observation)));
  }
  inputs.cluster_ids = std::move(memory.cluster_ids);
  inputs.alias_overrides = std::move(memory.alias_overrides);
  inputs.aliases = std::move(memory.aliases);
  inputs.domains = std::move(memory.domains);
  inputs.masters = std::move(memory.masters);
  inputs.inherit_aliases();
  inputs.alias_of_name = std::move(alias_of_name);
  return std::make_shared<const topology::Topology>(topology::Topology::build(inputs));
}

}  // namespace orchestrator
