// Logs in with the replication account, to see whether a replica could connect to a server.
#pragma once

#include "engine/server.hpp"

namespace topology::operations {

struct AccountTrial {
  Result<void> login{};  // also fails if the account lacks REPLICATION SLAVE
  Result<void> without_tls{};

  [[nodiscard]] const Result<void>& for_channel(bool uses_tls) const {
    return login && !uses_tls ? without_tls : login;
  }
};

// An account may be limited to other hosts, so a refusal alone proves nothing. The login keeps the TLS settings of
// `server`, so that the password never travels with less protection. A server that exists only in a model accepts.
[[nodiscard]] boost::asio::awaitable<AccountTrial> try_login(mysql::ConnectOptions server, mysql::Credentials account,
                                                             mysql::Deadline deadline);

}  // namespace topology::operations
