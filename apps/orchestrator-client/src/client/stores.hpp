// Says what each key-value store tells clients.
#pragma once

#include <string>
#include <vector>

#include "orchestrator/group_types.hpp"

namespace orchestrator::client {

// Throws Stop, with the same lines as its output, when a store is not in step; and when there is no store.
[[nodiscard]] std::string store_lines(const std::vector<StoreSummary>& stores);

// A line for each ProxySQL and, if asked for, its servers. Stops with these lines when a proxy does not answer.
std::string proxy_lines(const std::vector<ProxySummary>& proxies, bool lists_servers);

}  // namespace orchestrator::client
