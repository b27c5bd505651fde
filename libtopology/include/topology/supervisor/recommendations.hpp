// What a server needs before its cluster is protected.
#pragma once

#include <string>
#include <vector>

#include "topology/instance.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// The global privileges with which an account can probe and recover this version, and no others.
[[nodiscard]] std::vector<std::string> least_privileges(const ServerVersion& version);
// Those that it needs as well if scheduled events are to follow the master.
[[nodiscard]] std::vector<std::string> event_privileges(const ServerVersion& version);

// Whether a failover could get a transaction that only this replica has received, so that it should be a semi-sync
// replica. Pure.
[[nodiscard]] bool should_acknowledge(const Instance& replica, const Instance& master);

// The settings that readiness would ask for if the server were the master. Those of semi-sync are among them if
// `server` has the source role enabled. Pure.
[[nodiscard]] std::vector<ServerSetting> recommended_settings(const Instance& server,
                                                              const mysql::FailoverSettings& settings);

}  // namespace topology::supervisor
