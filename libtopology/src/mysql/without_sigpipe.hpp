// Keeps the client libraries from changing or raising SIGPIPE.
#pragma once

#include <memory>

#include "mysql/client_library.hpp"

namespace topology::mysql {

// When a client library is initialized, it makes the process ignore SIGPIPE, and its writes rely on that. This restores
// the disposition. Unless the program itself ignores the signal, the connection blocks it during each call.
[[nodiscard]] std::unique_ptr<ClientConnection> make_connection_without_sigpipe();

}  // namespace topology::mysql
