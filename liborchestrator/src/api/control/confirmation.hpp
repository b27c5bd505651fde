// Refuses a request that would now do something else than its dry run has shown.
#pragma once

#include <vector>

#include "api/route_table.hpp"

namespace orchestrator::api {

// Of the clusters of these servers. It changes when a member joins, leaves, moves, fails, stops replicating or changes
// read_only; not with positions or lag.
[[nodiscard]] std::string topology_version(const Call& call, const std::vector<topology::InstanceKey>& servers);

// Awaited before a dry run and before its confirmation, because the last poll may be seconds old.
[[nodiscard]] boost::asio::awaitable<void> refresh_servers(const ApiServices& services,
                                                           std::vector<topology::InstanceKey> servers);

// Empty when the dry run that the caller has seen still applies.
[[nodiscard]] std::string reason_for_new_dry_run(const Call& call, const std::vector<topology::InstanceKey>& servers,
                                                 const std::string& expected);

}  // namespace orchestrator::api
