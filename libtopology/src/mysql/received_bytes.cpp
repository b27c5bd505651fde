// Reads tcpi_bytes_received (RFC 4898) of TCP_INFO.
#include "mysql/received_bytes.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <array>
#include <cstddef>
#include <cstring>

namespace topology::mysql {

// The C library's tcp_info ends before that field, and <linux/tcp.h> conflicts with the headers of Asio.
std::uint64_t received_bytes(int socket) noexcept {
  constexpr std::size_t offset_of_field = 128;
  std::uint64_t bytes = 0;
  std::array<char, offset_of_field + sizeof bytes> info{};
  socklen_t size = info.size();
  ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, info.data(), &size);
  std::memcpy(&bytes, &info[offset_of_field], sizeof bytes);
  return bytes;
}

}  // namespace topology::mysql
