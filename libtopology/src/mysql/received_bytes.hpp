// Asks the kernel how much a connection has received.
#pragma once

#include <cstdint>

namespace topology::mysql {

// Since the connection was made; 0 if the kernel does not tell.
[[nodiscard]] std::uint64_t received_bytes(int socket) noexcept;

}  // namespace topology::mysql
