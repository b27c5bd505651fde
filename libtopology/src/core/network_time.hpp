// The one policy by which the distance to a server extends a timeout. A timeout says how long a server may take; the
// time that packets travel is added to it. Sessions do that for each call, so only a wait that spans several calls, or
// waits for two servers to talk to each other, needs this header.
#pragma once

#include <chrono>

namespace topology {

// The values are round trips, counted in packet traces of MariaDB 10.11 and MySQL 8.4, with room for a lost packet.
enum class Exchange {
  answer = 4,     // one, and three until TCP repeats a lost packet of a new connection (RFC 6298, section 2.2)
  login = 16,     // three without TLS; ten if a refusal leads to TLS and caching_sha2_password
  receiver = 40,  // 16 to 20 until it receives from a new source, and about 25 for a whole move
};

[[nodiscard]] constexpr std::chrono::milliseconds network_time(
    Exchange exchange, std::chrono::steady_clock::duration round_trip) noexcept {
  return std::chrono::duration_cast<std::chrono::milliseconds>(static_cast<int>(exchange) * round_trip);
}

// How long to wait for a STOP on a server with has_uninterruptible_connect(). It covers the default slave_net_timeout
// of 60 s, and the 127 s after which Linux gives up a connection to a silent host (tcp(7), tcp_syn_retries).
inline constexpr std::chrono::seconds longest_connection_attempt{130};

}  // namespace topology
