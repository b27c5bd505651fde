// What a server needs before its cluster is protected.
#pragma once

#include <string>
#include <vector>

#include "topology/instance.hpp"
#include "topology/mysql/failover_settings.hpp"
#include "topology/mysql/result_set.hpp"
#include "topology/supervisor/readiness.hpp"

namespace topology::supervisor {

// For max_binlog_size, in bytes.
inline constexpr std::uint64_t advised_binlog_size = 100U << 20U;

// The global privileges with which an account can probe and recover this version, and no others.
[[nodiscard]] std::vector<std::string> least_privileges(const ServerVersion& version);
// Those that it needs as well if scheduled events are to follow the master.
[[nodiscard]] std::vector<std::string> event_privileges(const ServerVersion& version);
// Those for a rebuild by CLONE.
[[nodiscard]] std::vector<std::string> clone_privileges();

// A query for the tables that rule out a rebuild by CLONE, and the sentence for its rows; "" without rows.
[[nodiscard]] std::string unclonable_tables_query();
[[nodiscard]] std::string describe_unclonable(const mysql::ResultSet& tables);

// Whether a failover could get a transaction that only this replica has received, so that it should be a semi-sync
// replica. Pure.
[[nodiscard]] bool should_acknowledge(const Instance& replica, const Instance& master);

// The settings that readiness would ask for if the server were the master. Those of semi-sync are among them if
// `server` has the source role enabled. Pure.
[[nodiscard]] std::vector<ServerSetting> recommended_settings(const Instance& server,
                                                              const mysql::FailoverSettings& settings);

}  // namespace topology::supervisor
