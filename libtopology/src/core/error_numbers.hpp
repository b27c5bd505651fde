// What an error number says about the server that a connection was made to.
#pragma once

#include <cstdint>

namespace topology {

// True for an error that only a running server can have sent. Its last words before a shutdown do not count.
[[nodiscard]] bool proves_alive(std::uint32_t error_number) noexcept;
// Of a login: the server, or the account, has no free connection.
[[nodiscard]] bool is_connection_limit(std::uint32_t error_number) noexcept;

// Of a replica's IO thread (Last_IO_Errno): it could not connect, or lost the connection.
[[nodiscard]] bool is_connection_failure(std::uint32_t io_errno) noexcept;
// Of a replica's IO thread: its source is there and did not let it in. Other server errors are no sign of that: 1236
// (ER_SOURCE_FATAL_ERROR_READING_BINLOG) stops the thread for good, and many are the replica's own.
[[nodiscard]] bool is_connection_refusal(std::uint32_t io_errno) noexcept;
// Whether a receiver's error means that its source cannot send the binary log from the requested position.
[[nodiscard]] bool is_position_refusal(std::uint32_t io_errno) noexcept;

}  // namespace topology
