// Puts database servers on loopback at a distance from each other and from the orchestrator.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <thread>

namespace sandbox {

// Delays every packet to or from 127.0.0.2 to 127.0.0.127 by half a round trip, also handshakes and resets, which a
// proxy could not do. Connections of SqlConnection are exempt, so a client sees only the time without a writable
// master.
//
// Enters a private network, so make it before other threads and servers, and only one. Needs iproute2 and /dev/net/tun.
// Throws std::runtime_error with the reason.
class PacketDelay {
 public:
  struct Options {
    double loss = 0;             // the share of the delayed packets that is dropped
    std::string only_address{};  // instead of the whole range
  };

  explicit PacketDelay(std::chrono::milliseconds round_trip) : PacketDelay(round_trip, Options()) {}
  PacketDelay(std::chrono::milliseconds round_trip, const Options& options);

  // Also delays the connections to a TCP port of any address, such as those between nodes.
  static void add_port(std::uint16_t port);

  // The source address of exempt connections; null while nothing is delayed.
  [[nodiscard]] static const char* client_address();

 private:
  std::jthread thread_;
};

}  // namespace sandbox
