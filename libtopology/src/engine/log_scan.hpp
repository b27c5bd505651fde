// Reads the events of binary and relay logs.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>

#include "topology/mysql/server_control.hpp"
#include "topology/recovery/pseudo_gtid.hpp"

namespace topology::recovery {

// Calls `visit` for the events of one file, from the range's position on, until it returns false.
[[nodiscard]] boost::asio::awaitable<Result<void>> scan_log(mysql::ServerControl& server, mysql::LogRange range,
                                                            const PseudoGtid& settings,
                                                            const std::function<bool(const mysql::LogEvent&)>& visit);

// Whether the receiver is stopped and all that the applier has left is the beginning of one transaction. Without GTIDs
// only the relay log tells this from an applier that is slow. False when the log cannot be read to its end.
[[nodiscard]] boost::asio::awaitable<bool> has_only_partial_transaction(mysql::ServerControl& replica,
                                                                        ReplicationChannel channel,
                                                                        std::uint32_t own_server_id,
                                                                        const PseudoGtid& settings);

}  // namespace topology::recovery
