// Commands that change which instances and clusters are known, or their names.
#include <utility>

#include "api/addressing.hpp"
#include "api/audit_line.hpp"
#include "api/control/commands.hpp"
#include "api/request_values.hpp"
#include "shared/simple_duration.hpp"
#include "topology/supervisor/members.hpp"

namespace orchestrator::api::control {

namespace asio = boost::asio;

namespace {

// The instance as the topology has it after a probe; as the probe alone has it when the topology does not.
std::string probed_json(const Call& call, const topology::Observation& observation) {
  const auto index = call.topology->find(observation.key);
  return index ? instance_json(*call.topology, *index, call.view) : observation_json(observation, call.view);
}

// What is to be discovered or forgotten is not guessed from a part of its name.
topology::Result<topology::InstanceKey> exact_key(const RequestContext& context, const Fleet& fleet,
                                                  const topology::Topology& topology) {
  auto raw = raw_key(context.parameters);
  return raw ? named_key(*raw, fleet, topology).value_or(*raw) : raw;
}

// Percona's operator recognizes a pod that is not there yet by the words of Go's net package.
Reply probe_failure(const Call& call, const topology::Error& error) {
  auto message = error.message();
  if (call.settings->serves_kubernetes_operator) {
    message += error.code == topology::Errc::name_resolution ? " (no such host)"
               : error.code == topology::Errc::timeout       ? " (i/o timeout)"
                                                             : "";
  }
  // An error of another category comes from recording the instance.
  const bool is_of_probe = error.code.category() == topology::error_category();
  return Reply::failure(is_of_probe ? ControlErrc::failed : ControlErrc::outcome_unknown, message);
}

// The downtime of a drain would make the server count as drained when it is discovered again. Other downtimes stay.
void add_forgetting(std::vector<state::Command>& commands, const Call& call, const topology::InstanceKey& key) {
  commands.push_back(audit_line(call, "forget", key, ""));
  const auto* const downtime = downtime_of(*call.view.annotations, key, call.view.now);
  if (downtime != nullptr && topology::supervisor::is_drain_reason(downtime->reason)) {
    commands.emplace_back(state::EndDowntime{key});
  }
}

}  // namespace

asio::awaitable<Reply> discover(const ApiServices& services, RequestContext context) {
  auto key = exact_key(context, services.fleet, *services.fleet.topology());
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  auto wanted = *key;
  const auto probed = co_await services.fleet.discover(std::move(wanted));
  const Call call(services);
  if (!probed) {
    co_return probe_failure(call, probed.error());
  }
  const auto& observation = **probed;
  co_return Reply::done("Instance discovered: " + observation.key.to_string(), probed_json(call, observation));
}

Wanted async_discover(const Call& call, const RequestContext& context) {
  const auto key = exact_key(context, call.services.fleet, *call.topology);
  if (!key) {
    return Reply::rejected(key.error());
  }
  call.services.fleet.discover_later(*key);
  return Reply::done("Asynchronous discovery initiated for Instance: " + key->to_string());
}

asio::awaitable<Reply> refresh(const ApiServices& services, RequestContext context) {
  auto key = instance_key(context.parameters, services.fleet, *services.fleet.topology());
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  auto wanted = *key;
  const auto probed = co_await services.fleet.refresh(std::move(wanted));
  const Call call(services);
  if (!probed) {
    co_return probe_failure(call, probed.error());
  }
  co_return Reply::done("Instance refreshed: " + key->to_string(), key_json(*key));
}

asio::awaitable<Reply> forget(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto key = exact_key(context, services.fleet, *call.topology);
  if (!key) {
    co_return Reply::rejected(key.error());
  }
  if (!services.fleet.forget(*key)) {
    co_return Reply::failure(ControlErrc::not_found, "ForgetInstance(): instance " + key->to_string() + " not found");
  }
  const auto recorded = co_await services.fleet.recorded();
  if (!recorded) {
    co_return Reply::unconfirmed(recorded.error());
  }
  std::vector<state::Command> lines;
  add_forgetting(lines, call, *key);
  [[maybe_unused]] const auto written = co_await services.operators.apply(std::move(lines));
  co_return Reply::done("Instance forgotten: " + key->to_string(), key_json(*key));
}

asio::awaitable<Reply> forget_cluster(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!index) {
    co_return Reply::rejected(index.error());
  }
  const auto& cluster = call.topology->cluster(*index);
  std::vector<state::Command> lines;
  for (const auto member : cluster.members) {
    add_forgetting(lines, call, call.topology->node(member).key());
  }
  services.fleet.forget_cluster(cluster.id);
  const auto recorded = co_await services.fleet.recorded();
  if (!recorded) {
    co_return Reply::unconfirmed(recorded.error());
  }
  // The instances are forgotten whether or not the lines can be written.
  [[maybe_unused]] const auto written = co_await services.operators.apply(std::move(lines));
  co_return Reply::done("Cluster forgotten: " + cluster.name);
}

asio::awaitable<Reply> set_cluster_alias(const ApiServices& services, RequestContext context) {
  const Call call(services, context.user);
  const auto index = exact_cluster_index(context.parameters, services.fleet, *call.topology);
  if (!index) {
    co_return Reply::rejected(index.error());
  }
  const auto& cluster = call.topology->cluster(*index);
  const std::string& alias = query_value(context, "alias");
  std::vector<state::Command> commands;
  // An alias means one cluster. A group that is being upgraded ignores `taken`, and needs the other clusters by id.
  for (const auto& [other, others_alias] : call.services.operators.annotations()->cluster_aliases) {
    if (!alias.empty() && others_alias == alias && other != cluster.id) {
      commands.emplace_back(state::SetClusterAlias{.alias = {other, ""}, .taken = alias});
    }
  }
  std::string taken;
  for (const auto& other : call.topology->clusters()) {
    if (!alias.empty() && other.alias == alias && other.id != cluster.id) {
      taken = "; it is taken from cluster " + other.name +
              ", and so are the key-value entries and recovery filters that name it";
    }
  }
  commands.emplace_back(state::SetClusterAlias{.alias = {cluster.id, alias}, .taken = alias});
  commands.push_back(cluster_audit_line(call, "set-cluster-alias", cluster, alias));
  const auto applied = co_await services.operators.apply(std::move(commands));
  if (!applied) {
    co_return Reply::unconfirmed(applied.error());
  }
  // So that the record of the cluster, too, has the alias that it has now.
  const auto recorded = co_await services.fleet.recorded();
  if (!recorded) {
    co_return Reply::unconfirmed(recorded.error());
  }
  co_return Reply::done("Cluster " + context.parameters["clusterName"] + " now has alias '" + alias + "'" + taken);
}

asio::awaitable<Reply> snapshot_topologies(const ApiServices& services, RequestContext) {
  const auto start = std::chrono::steady_clock::now();
  const Call before(services);
  const auto now = request_time(before);
  std::vector<state::Command> commands;
  commands.emplace_back(state::TakeTopologyPicture{now, now - state::picture_lifetime});
  const auto taken = co_await services.operators.apply(std::move(commands));
  const auto took = json_text("Took " + go_duration(std::chrono::steady_clock::now() - start));
  if (!taken) {
    co_return Reply::unconfirmed(taken.error(), took);
  }
  co_return Reply::done("Topology Snapshot completed", took);
}

Wanted reset_resolve_cache(const Call& call, const RequestContext& /*context*/) {
  call.services.fleet.expire_resolved_names();
  return Reply::done("Hostname cache cleared");
}

}  // namespace orchestrator::api::control
