// Finds the account and TLS settings with which a server that is no replica can become one.
#pragma once

#include "engine/configured_account.hpp"

namespace topology::operations {

// Like ask_for_account(); where no account is configured, what a MySQL replica has stored for the channel.
[[nodiscard]] Done find_present_account(Operation& operation, Server& replica, mysql::SourceChange& change);

// Fills in credentials, TLS and options of a change that gives `server` this source. `change.tls` may hold settings to
// fall back on. The account comes from the query; else it is the server's own, if `example` uses the same; else on
// MySQL what the example has stored. The example, which may be null, is a replica whose channel of the same name works.
[[nodiscard]] Done find_account(Operation& operation, Server& server, Server& source, Server* example,
                                mysql::SourceChange& change);

// An account, and how a channel connects with it.
struct Login {
  mysql::Credentials account;
  bool uses_tls = true;
};
// Without a TLS setting in the change the channel keeps its own, which is taken to fit.
[[nodiscard]] inline Login login_of(const mysql::SourceChange& change) {
  return {change.credentials.value_or(mysql::Credentials()), !change.tls || change.tls->allowed};
}
// Logs in at the server from here. An account may be limited to other hosts, so a refusal alone proves nothing.
[[nodiscard]] Done try_account(Operation& operation, const Server& server, Login login);
// Refuses a new source that turns the account away although the present source accepts it. False when neither does.
[[nodiscard]] boost::asio::awaitable<Result<bool>> check_account(Operation& operation, const Server& present,
                                                                 const Server& next, Login login);

// The same for a connected channel that is about to connect to `source`, if it uses the configured account.
[[nodiscard]] Done check_login(Operation& operation, ReplicationChannel channel, Server& source);
// For a dry run: a refused login does not follow the replica to `source` if only its present source refuses the
// account.
[[nodiscard]] boost::asio::awaitable<void> predict_login(Operation& operation, Server& replica,
                                                         ReplicationChannel channel, Server& source);

}  // namespace topology::operations
