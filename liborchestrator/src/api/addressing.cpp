// Which instance or cluster the variables of a path mean.
#include "api/addressing.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/try.hpp"
#include "orchestrator/detail/text.hpp"
#include "topology/detail/instance_name.hpp"

namespace orchestrator::api {
namespace {

using namespace topology;

// How well a name without an instance of its own fits a known one.
HostMatch match_of(const Node& node, const InstanceKey& wanted) {
  const auto* instance = node.instance();
  if (node.key().port != wanted.port) {
    return HostMatch::none;
  }
  const auto match = match_host(node.key().hostname, wanted.hostname);
  const bool calls_itself_so = instance != nullptr && wanted.hostname != "localhost" &&
                               (match_host(instance->report_host, wanted.hostname) == HostMatch::whole ||
                                match_host(instance->hostname, wanted.hostname) == HostMatch::whole);
  return calls_itself_so ? std::max(match, HostMatch::leading_labels) : match;
}

// The one instance that the name fits best, if it fits that well.
std::optional<InstanceKey> best_match(const Topology& topology, const InstanceKey& wanted, HostMatch least) {
  auto best = HostMatch::none;
  std::optional<InstanceKey> found;
  for (const auto& node : topology.nodes()) {
    const auto match = match_of(node, wanted);
    if (match < least || match < best) {
      continue;
    }
    found = match == best ? std::nullopt : std::optional(node.key());
    best = match;
  }
  return found;
}

Result<ClusterIndex> cluster_by_alias(const Topology& topology, const std::string& alias) {
  const auto clusters = topology.clusters();
  for (ClusterIndex index = 0; index < clusters.size(); ++index) {
    if (clusters[index].alias == alias) {
      return index;
    }
  }
  return make_error(Errc::invalid_argument, "No cluster found for alias " + alias);
}

}  // namespace

Result<InstanceKey> raw_key(const http::PathParameters& parameters) {
  const auto port = parse_number<std::uint16_t>(without_blanks_around(parameters["port"]));
  if (!port || *port == 0) {
    return make_error(Errc::parse_error, "Invalid port: " + parameters["port"]);
  }
  const std::string host(without_blanks_around(parameters["host"]));
  const bool bare_v6 = host.contains(':') && !host.starts_with('[');
  const auto parsed = parse_instance_key(bare_v6 ? "[" + host + "]" : host, *port);
  if (!parsed || parsed->port != *port) {
    return make_error(Errc::parse_error, "Invalid host: " + host);
  }
  return *parsed;
}

std::optional<InstanceKey> named_key(const InstanceKey& name, const Fleet& fleet, const Topology& topology) {
  const auto key = fleet.resolved(name);
  if (const auto node = topology.find(key)) {
    return topology.node(*node).key();
  }
  return best_match(topology, key, HostMatch::leading_labels);
}

InstanceKey known_key(const InstanceKey& wanted, const Fleet& fleet, const Topology& topology) {
  const auto named = named_key(wanted, fleet, topology);
  const auto key = fleet.resolved(wanted);
  return named ? *named : best_match(topology, key, HostMatch::part).value_or(key);
}

Result<InstanceKey> instance_key(const http::PathParameters& parameters, const Fleet& fleet, const Topology& topology) {
  TRY_ASSIGN(const auto raw, raw_key(parameters));
  return known_key(raw, fleet, topology);
}

Result<InstanceKey> present_key(const http::PathParameters& parameters, const Fleet& fleet, const Topology& topology) {
  auto key = instance_key(parameters, fleet, topology);
  const bool is_fleet_known = !topology.nodes().empty();
  if (key && is_fleet_known && !topology.find(*key)) {
    return make_error(Errc::invalid_argument, "Cannot read instance: " + key->to_string() +
                                                  " is not known; correct the name, or discover the instance first");
  }
  return key;
}

namespace {

// A hint may name an instance by another name than the fleet does. Names and aliases of clusters come first.
Result<ClusterIndex> cluster_of_hint(std::string_view text, const Fleet& fleet, const Topology& topology) {
  const std::string hint(without_blanks_around(text));
  const auto clusters = topology.clusters();
  const bool is_cluster = std::any_of(clusters.begin(), clusters.end(), [&hint](const Cluster& cluster) {
    return cluster.name == hint || cluster.alias == hint;
  });
  const auto key = parse_instance_key(hint);
  const auto node = is_cluster || !key ? std::nullopt : topology.find(fleet.resolved(*key));
  return node ? topology.node(*node).cluster : topology.find_cluster(hint);
}

Result<ClusterIndex> find_cluster(const http::PathParameters& parameters, const Fleet& fleet,
                                  const Topology& topology) {
  for (const auto* name : {"clusterHint", "clusterName"}) {
    if (parameters.has(name)) {
      return cluster_of_hint(parameters[name], fleet, topology);
    }
  }
  if (parameters.has("clusterAlias")) {
    return cluster_by_alias(topology, parameters["clusterAlias"]);
  }
  TRY_ASSIGN(const auto key, instance_key(parameters, fleet, topology));
  const auto node = topology.find(key);
  if (!node) {
    return make_error(Errc::invalid_argument, "Cannot read instance: " + key.to_string());
  }
  return topology.node(*node).cluster;
}

}  // namespace

Result<ClusterIndex> cluster_index(const http::PathParameters& parameters, const Fleet& fleet,
                                   const Topology& topology) {
  auto found = find_cluster(parameters, fleet, topology);
  if (!found) {
    // Programs that use the legacy interface look for these words.
    return Error{found.error().code, "Unable to determine cluster name. " + found.error().context};
  }
  return found;
}

Result<ClusterIndex> exact_cluster_index(const http::PathParameters& parameters, const Fleet& fleet,
                                         const Topology& topology) {
  auto found = cluster_index(parameters, fleet, topology);
  const auto* const variable = parameters.has("clusterHint") ? "clusterHint" : "clusterName";
  if (!found || !parameters.has(variable)) {
    return found;
  }
  const std::string hint(without_blanks_around(parameters[variable]));
  const auto& cluster = topology.cluster(*found);
  const auto key = parse_instance_key(hint);
  const auto is_named = [&](NodeIndex member) {
    return match_host(topology.node(member).key().hostname, key ? key->hostname : hint) >= HostMatch::leading_labels;
  };
  if (cluster.name == hint || cluster.alias == hint || (key && topology.find(fleet.resolved(*key))) ||
      std::ranges::any_of(cluster.members, is_named)) {
    return found;
  }
  return make_error(Errc::invalid_argument,
                    "Unable to determine cluster name. No cluster, alias or instance is named '" + hint +
                        "'; part of a host name is not enough for this command");
}

topology::Result<std::optional<topology::ClusterIndex>> optional_cluster_index(const http::PathParameters& parameters,
                                                                               const Fleet& fleet,
                                                                               const topology::Topology& topology) {
  if (!parameters.has("clusterHint")) {
    return std::optional<topology::ClusterIndex>();
  }
  TRY_ASSIGN(const auto index, cluster_index(parameters, fleet, topology));
  return std::optional(index);
}

}  // namespace orchestrator::api
