// Reads the settings of many servers that may spoil a failover.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <vector>

#include "policy/readiness.hpp"
#include "topology/supervisor/policy.hpp"

namespace topology::supervisor {

// Asks some of them at a time, with the account and the limits of a recovery, on connections that end with the answer:
// one that was there before would not show privileges that were granted since. Takes some milliseconds for each server,
// at most the connect timeout. The executor must run one handler at a time.
[[nodiscard]] boost::asio::awaitable<SettingsByServer> read_settings(boost::asio::any_io_executor executor,
                                                                     const SupervisorPolicy& policy,
                                                                     std::vector<InstanceKey> servers);

}  // namespace topology::supervisor
