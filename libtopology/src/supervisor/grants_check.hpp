// Finds the servers on which the orchestrator's account could not carry a recovery out, before one is needed.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <map>
#include <string>
#include <vector>

#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// By server: the GRANT statements that are missing there. One that cannot be reached is left out. Takes some
// milliseconds for each server, at most the connect timeout.
using MissingGrants = std::map<InstanceKey, std::string>;
[[nodiscard]] boost::asio::awaitable<MissingGrants> find_missing_grants(boost::asio::any_io_executor executor,
                                                                        const SupervisorPolicy& policy,
                                                                        std::vector<InstanceKey> servers);

[[nodiscard]] std::vector<Blocker> blockers_of(const MissingGrants& missing);

}  // namespace topology::supervisor
