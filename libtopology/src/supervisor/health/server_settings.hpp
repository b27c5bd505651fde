// Reads, from many servers, the settings that could affect a failover.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <vector>

#include "net/tasks.hpp"
#include "policy/readiness.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Reads a few servers at a time, with the account and the timeouts of a recovery. Each gets a new connection, because
// an older one would not show privileges that were granted since. Takes some milliseconds for each server, at most the
// connect timeout. Call it on the executor of `tasks`.
[[nodiscard]] boost::asio::awaitable<SettingsByServer> read_settings(net::Tasks tasks, const SupervisorPolicy& policy,
                                                                     std::vector<InstanceKey> servers);

}  // namespace topology::supervisor
