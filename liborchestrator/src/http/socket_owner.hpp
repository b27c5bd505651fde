// Asks the kernel which local user owns the other end of a connection.
#pragma once

#include <sys/types.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <optional>

namespace orchestrator::http {

// Nothing if the client is on another host or in another network namespace, has closed its socket, or the kernel does
// not tell. In a user namespace, there is also nothing for a user without a mapping, and for a TCP socket that may be
// the container's port forwarder. Does not block. Sources: sock_diag(7), and SO_PEERCRED in unix(7).
[[nodiscard]] std::optional<uid_t> peer_user(boost::asio::ip::tcp::socket& socket);
[[nodiscard]] std::optional<uid_t> peer_user(boost::asio::local::stream_protocol::socket& socket);

}  // namespace orchestrator::http
