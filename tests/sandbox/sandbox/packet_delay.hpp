// Puts database servers on loopback at a distance from each other and from the orchestrator.
#pragma once

#include <chrono>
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
  explicit PacketDelay(std::chrono::milliseconds round_trip);

  // The source address of exempt connections; null while nothing is delayed.
  [[nodiscard]] static const char* client_address();

 private:
  std::jthread thread_;
};

}  // namespace sandbox
