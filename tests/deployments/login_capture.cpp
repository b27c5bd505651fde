// A packet socket in the host's own network namespace.
#include "login_capture.hpp"

#include <arpa/inet.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <system_error>

namespace deployments {

LoginCapture::LoginCapture(const sandbox::Hosts& network, const Host& host) {
  const sandbox::Hosts::Visit visit(network, host.number());
  const int packets = ::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, htons(ETH_P_IP));
  const timeval timeout{.tv_sec = 0, .tv_usec = 200'000};
  if (packets < 0 || ::setsockopt(packets, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) != 0)
    throw std::system_error(errno, std::generic_category(), "a packet socket");
  thread_ = std::jthread([this, packets](const std::stop_token& stop) {
    std::array<char, 1024> buffer{};
    while (!stop.stop_requested()) {
      if (const auto size = ::recv(packets, buffer.data(), buffer.size(), 0); size > 0)
        keep({buffer.data(), static_cast<std::size_t>(size)});
    }
    ::close(packets);
  });
}

// A MySQL packet begins with its length in three bytes and a sequence number, which is 0 for a statement ("MySQL
// Packets" in the protocol documentation).
void LoginCapture::keep(std::string_view ip_packet) {
  iphdr ip{};
  tcphdr tcp{};
  if (ip_packet.size() < sizeof ip + sizeof tcp) return;
  std::memcpy(&ip, ip_packet.data(), sizeof ip);
  std::memcpy(&tcp, ip_packet.data() + sizeof ip, sizeof tcp);
  const auto start = sizeof ip + std::size_t{4} * tcp.doff;
  if (ip.protocol != IPPROTO_TCP || ntohs(tcp.dest) != 3306 || ip_packet.size() <= start + 4) return;
  const auto packet = ip_packet.substr(start);
  const auto byte = [&](std::size_t at) -> std::size_t { return static_cast<unsigned char>(packet[at]); };
  if (byte(3) == 0 || byte(0) + (byte(1) << 8U) + (byte(2) << 16U) != packet.size() - 4) return;
  const std::scoped_lock lock(mutex_);
  packets_.emplace(packet);
}

bool LoginCapture::has_seen(const std::string& password) const {
  const std::scoped_lock lock(mutex_);
  return std::ranges::any_of(packets_, [&](const std::string& packet) { return packet.contains(password); });
}

}  // namespace deployments
