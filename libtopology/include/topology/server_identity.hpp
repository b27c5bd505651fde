// Tells whether a name or address still leads to the same server.
#pragma once

#include <cstdint>
#include <string>

namespace topology {

struct Instance;

// What a server says of itself and keeps across restarts.
struct ServerIdentity {
  std::string server_uuid{};  // @@server_uuid; "" on MariaDB, which has none
  std::uint32_t server_id = 0;
  std::string hostname{};        // @@hostname
  std::string report_host{};     // @@report_host
  std::string data_directory{};  // @@datadir; "" when it is not known

  friend bool operator==(const ServerIdentity&, const ServerIdentity&) = default;
};

[[nodiscard]] ServerIdentity identity_of(const Instance& instance);

// On MySQL the UUID decides. A MariaDB server is the same if its server id, data directory and name are; its name is
// @@report_host, or @@hostname where that is empty or an address. So a restarted container is still recognized, and
// another server at its address is not.
[[nodiscard]] bool is_same_server(const ServerIdentity& left, const ServerIdentity& right) noexcept;

// For messages: "server_id 91 on db1", or the UUID.
[[nodiscard]] std::string to_string(const ServerIdentity& identity);

}  // namespace topology
