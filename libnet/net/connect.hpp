// Makes a TCP connection to whichever address of a host answers.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <optional>

#include "net/resolve.hpp"

namespace orchestrator::net {

enum class ConnectStage { resolving, connecting, securing };

struct Connected {
  boost::system::error_code error{};                     // asio::error::timed_out at the deadline
  std::optional<boost::asio::ip::tcp::socket> socket{};  // when there is no error
  ConnectStage stage = ConnectStage::connecting;         // the last one
};

// What to do when a name that was resolved before no longer exists.
enum class IfNameIsGone {
  try_old_addresses,  // for a protocol that checks who answers
  fail,
};

// Looks the host up and connects to whichever of its addresses answers. Runs on a strand; may be cancelled.
[[nodiscard]] boost::asio::awaitable<Connected> connect(HostPort where, Deadline deadline,
                                                        IfNameIsGone if_gone = IfNameIsGone::try_old_addresses);

// Tries the endpoints in turn, IPv4 and IPv6 alternately: the next one when the last failed or has not answered for a
// quarter of a second (less when the deadline is near), without giving up the earlier ones. So an address that drops
// packets delays the others and does not hide them. The error is that of the attempt that ended last. Runs on a strand;
// may be cancelled. Source: RFC 8305, sections 4 and 5.
[[nodiscard]] boost::asio::awaitable<Connected> race(Endpoints endpoints, Deadline deadline);

// Makes the system end the connection with ETIMEDOUT when the other host has acknowledged nothing for so long. An idle
// connection is probed for that, so there it takes two seconds at least. Source: tcp(7).
void watch_for_vanished_host(boost::asio::ip::tcp::socket& socket, std::chrono::milliseconds silence);

}  // namespace orchestrator::net
