// Reads a server of another site, with whatever account it accepts.
#pragma once

#include "engine/operation.hpp"

namespace topology::operations {

struct SiteServer {
  struct Replica {
    InstanceKey key{};  // invalid without report_host
    std::uint32_t server_id = 0;
  };

  // It has the name that was asked for, which may be a proxy. `executed` includes what a MariaDB server has logged.
  ServerState state{};
  std::string hostname{};
  std::string data_directory{};
  bool has_gtids = false;
  bool offers_tls = false;
  bool allows_named_channels = true;
  // If not, each of its channels has only a name and the state of its applier.
  bool shows_channels = true;
  std::vector<Replica> replicas{};  // if the account may list them

  [[nodiscard]] const InstanceKey& key() const noexcept { return state.key; }
  [[nodiscard]] bool is(const ServerIdentity& server) const;
  [[nodiscard]] bool is(const Instance& server) const { return is(identity_of(server)); }
};

// Tries the replication account first, and the topology account if that one cannot see the channels. `log_files` has a
// binary log of each member. Errors: those of mysql::Session.
[[nodiscard]] boost::asio::awaitable<Result<SiteServer>> read_site_server(const Operation& operation, InstanceKey name,
                                                                          std::vector<std::string> log_files);
// With the topology account.
[[nodiscard]] boost::asio::awaitable<Result<SiteServer>> read_own_server(const Operation& operation,
                                                                         InstanceKey member);

}  // namespace topology::operations
