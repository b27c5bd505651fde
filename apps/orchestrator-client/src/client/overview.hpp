// The command `status`: whether everything is all right, on one screen.
#pragma once

#include <boost/json/value.hpp>
#include <string>

#include "client/options.hpp"

namespace orchestrator::client {

enum class StatusDetail { clusters, servers };

// The exit status is that of a monitoring plugin: 0 for no problem or notices, 1 for a warning, 2 for a critical
// problem, 3 if no node can tell. `path` asks for the readiness of the clusters.
Result<std::string> show_status(const Options& options, const std::string& path);

// The same of what has been asked for: an object with Group (raft-status) and Clusters (failover-readiness), or with
// Error and LastKnownMasters in place of Clusters.
Result<std::string> render_status(boost::json::object facts, bool as_json, StatusDetail detail);

}  // namespace orchestrator::client
