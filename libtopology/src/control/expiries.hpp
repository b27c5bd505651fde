// Reads when a server's certificate and the account's password expire.
#pragma once

#include "topology/mysql/server_control.hpp"

namespace topology::mysql {

[[nodiscard]] inline bool has_password_expiry(const ServerVersion& version) noexcept {
  return version.number >= (version.is_mariadb() ? VersionNumber{10, 4, 3} : VersionNumber{5, 7, 6});
}

// What cannot be read is left out.
[[nodiscard]] boost::asio::awaitable<Expiries> read_expiries(ServerControl& server, Deadline deadline);

}  // namespace topology::mysql
