// Finds the cluster of each instance and recovery that a request names.
#include "api/token_scope.hpp"

#include <algorithm>

#include "api/api_token.hpp"
#include "api/owning_cluster.hpp"
#include "api/request_values.hpp"
#include "http/problem.hpp"

namespace orchestrator::api {
namespace {

// Every instance and cluster of the path must be known by a name that is not guessed, and match the pattern.
bool is_within_clusters(const Call& call, const http::PathParameters& parameters, const std::string& pattern) {
  const auto& known = *call.topology;
  return std::ranges::all_of(parameters.all(), [&](const auto& parameter) {
    const auto& [name, value] = parameter;
    if (name.starts_with("cluster")) {
      const auto index = exact_cluster_index(parameters, call.services.fleet, known);
      return index && covers_cluster(call, *index, pattern);
    }
    if (name != "host" && !name.ends_with("Host")) {
      return true;
    }
    http::PathParameters instance;
    instance.add("host", value);
    instance.add("port", parameters[name == "host" ? "port" : name.substr(0, name.size() - 4) + "Port"]);
    const auto raw = raw_key(instance);
    const auto key = raw ? named_key(*raw, call.services.fleet, known) : std::nullopt;
    const auto node = key ? known.find(*key) : std::nullopt;
    return node && covers_cluster(call, known.node(*node).cluster, pattern);
  });
}

boost::asio::awaitable<bool> covers_request(const Call& call, const RequestContext& context) {
  auto parameters = context.parameters;
  if (parameters.all().empty() || takes_cluster_in_query(context.request.path)) {
    parameters = {};
    parameters.add("clusterHint", query_value(context, "cluster"));
  }
  state::RecoveryQuery query;
  if (parameters.has("uid")) {
    query.uid = parameters["uid"];
  } else if (parameters.has("id") || parameters.has("recoveryId")) {
    query.id = id_of(parameters[parameters.has("id") ? "id" : "recoveryId"]).value_or(0);
  } else {
    co_return !parameters.all().front().second.empty() && is_within_clusters(call, parameters, context.clusters);
  }
  const auto found = co_await call.services.operators.recoveries(std::move(query));
  if (!found || found->empty()) co_return false;
  const auto clusters = call.topology->clusters();
  const auto cluster = std::ranges::find(clusters, found->front().cluster_id, &topology::Cluster::id);
  co_return cluster != clusters.end() &&
      covers_cluster(call, static_cast<topology::ClusterIndex>(cluster - clusters.begin()), context.clusters);
}

boost::asio::awaitable<Response> answer_if_covered(const ApiServices& services, const http::Handler& handler,
                                                   RequestContext context) {
  if (!context.clusters.empty()) {
    const Call call(services);
    if (!co_await covers_request(call, context)) {
      const auto text = "Unauthorized: the API token is limited to known instances of the clusters " + context.clusters;
      if (context.request.path.contains("/api/v3/")) co_return http::problem(403, text);
      co_return call.envelope.error(text);
    }
  }
  co_return co_await http::call_handler(handler, std::move(context));
}

}  // namespace

bool covers_cluster(const Call& call, topology::ClusterIndex index, const std::string& pattern) {
  return is_among_clusters(call.topology->cluster(index), pattern) ||
         is_among_clusters(call.topology->cluster(owning_cluster(call, index)), pattern);
}

bool names_cluster(std::string_view pattern) {
  const auto has = [pattern](std::string_view part) { return pattern.contains(part); };
  return has(":host/") || has(":cluster") || has(":uid") || has(":recoveryId") || pattern == "audit-recovery/id/:id";
}

bool takes_cluster_in_query(std::string_view path) {
  return path.ends_with("/api/cluster-pool-instances") || path.ends_with("/api/v3/audit") ||
         path.ends_with("/api/v3/event-log") || path.ends_with("/api/v3/operation-history");
}

http::Handler within_token_scope(std::shared_ptr<const ApiServices> services, http::Handler handler) {
  return http::AsyncHandler([services = std::move(services), handler = std::move(handler)](RequestContext context) {
    return answer_if_covered(*services, handler, std::move(context));
  });
}

}  // namespace orchestrator::api
