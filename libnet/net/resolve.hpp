// Finds the addresses of a host within a deadline.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "net/host_port.hpp"

namespace orchestrator::net {

using Deadline = std::chrono::steady_clock::time_point;
using Endpoints = std::vector<boost::asio::ip::tcp::endpoint>;

// Either an error or at least one endpoint.
struct Resolved {
  boost::system::error_code error;  // asio::error::timed_out when the deadline passed first
  Endpoints endpoints;
  // Set if the endpoints are from an earlier look-up: why this one failed. Another host may have them by now.
  boost::system::error_code look_up_error{};
};

// Blocks until it knows the addresses of a host.
struct FoundAddresses {
  boost::system::error_code error;
  std::vector<boost::asio::ip::address> addresses;
};
using BlockingLookUp = std::function<FoundAddresses(const std::string& host)>;

// The system's resolver blocks and cannot be interrupted, so each name is looked up on a thread of its own: one that
// hangs delays no other, nor the end of an execution context or of the program. All who want a name at the same time
// share one look-up, so a name server that hangs piles up nothing. Thread-safe; may be destroyed before its look-ups
// end.
//
// A name that was found before stays known while name servers err or hang: after a third of the time that is left, the
// addresses found last are the answer. So they are when the name no longer exists, as that of a pod that is not ready;
// a caller may then use them only if it checks who answers there (RFC 8767, section 4).
class Resolver {
 public:
  explicit Resolver(BlockingLookUp look_up);

  // An IP address needs no look-up. Runs on a strand; may be cancelled.
  [[nodiscard]] boost::asio::awaitable<Resolved> resolve(HostPort where, Deadline deadline);

 private:
  struct State;
  std::shared_ptr<State> state_;
};

// Asks the system, one Resolver for the whole program.
[[nodiscard]] boost::asio::awaitable<Resolved> resolve(HostPort where, Deadline deadline);

}  // namespace orchestrator::net
