// Tells a server that is down from one that is only unreachable.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>

#include "topology/instance_key.hpp"

namespace topology {

// Whether every address of the server answers a TCP connection with ECONNREFUSED. The client library reports a refusal
// and a missing route with the same error number. Call it only after a login has failed to connect: a server counts a
// connection without a handshake towards max_connect_errors.
[[nodiscard]] boost::asio::awaitable<bool> refuses_connections(InstanceKey server,
                                                               std::chrono::steady_clock::time_point deadline);

}  // namespace topology
