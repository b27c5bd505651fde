// Reads the settings of many servers that may spoil a failover.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <vector>

#include "net/tasks.hpp"
#include "policy/readiness.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Asks some of them at a time, with the account and the limits of a recovery, on connections that end with the answer:
// one that was there before would not show privileges that were granted since. Takes some milliseconds for each server,
// at most the connect timeout. Call it on the executor of `tasks`.
[[nodiscard]] boost::asio::awaitable<SettingsByServer> read_settings(net::Tasks tasks, const SupervisorPolicy& policy,
                                                                     std::vector<InstanceKey> servers);

}  // namespace topology::supervisor
