// Keeps an API token that has a cluster pattern within its clusters.
#pragma once

#include "api/route_table.hpp"

namespace orchestrator::api {

// Whether a request for the route with this pattern names a cluster, an instance or a recovery.
[[nodiscard]] bool names_cluster(std::string_view pattern);
// Whether the route with this whole path limits its answer to the cluster in "?cluster=".
[[nodiscard]] bool takes_cluster_in_query(std::string_view path);

// Whether a token with this cluster pattern may use the cluster.
[[nodiscard]] bool covers_cluster(const Call& call, topology::ClusterIndex index, const std::string& pattern);

// For a route that names one: the handler runs only if the caller's token covers everything that the request names.
[[nodiscard]] http::Handler within_token_scope(std::shared_ptr<const ApiServices> services, http::Handler handler);

}  // namespace orchestrator::api
