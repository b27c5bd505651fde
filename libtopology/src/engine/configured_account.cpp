// See the header.
#include "engine/configured_account.hpp"

#include <algorithm>

#include "mysql/server_error.hpp"
#include "net/try.hpp"

namespace topology::operations {

namespace {

Done query_account(Operation& operation, Server& server, mysql::SourceChange& change) {
  CO_TRY_ASSIGN(const auto rows,
                co_await rows_of(server, operation.options.credentials_query, "ReplicationCredentialsQuery"));
  const auto column = [&](std::size_t index) {
    return rows.empty() ? std::string() : std::string(rows.row(0).text(index));
  };
  if (column(0).empty()) {
    co_return refusal("{}: ReplicationCredentialsQuery gives no {}", server.key(), rows.empty() ? "row" : "user");
  }
  change.credentials = {column(0), column(1)};
  if (!(column(2) + column(3) + column(4)).empty()) {
    auto& tls = change.tls ? *change.tls : change.tls.emplace();
    tls.allowed = true;
    tls.ca_file = column(2);
    tls.certificate = column(3);
    tls.key = column(4);
  }
  co_return Result<void>();
}

// The same source and position, with the threads as they are.
mysql::SourceChange reconnection_of(const ReplicationChannel& channel) {
  mysql::SourceChange change;
  change.channel = channel.name;
  change.source = channel.source;
  change.threads =
      is_started(channel.sql_thread) ? mysql::ThreadsAfterChange::both : mysql::ThreadsAfterChange::receiver;
  if (!channel.uses_gtid()) {
    change.positioning = mysql::Positioning::coordinates;
    change.coordinates = channel.exec_coordinates;
  }
  return change;
}

}  // namespace

boost::asio::awaitable<AccountTrial> try_login(const Operation& operation, const Server& server,
                                               mysql::Credentials account) {
  const auto deadline = Clock::now() + server.login_timeout + operation.options.connect_timeout;
  return try_login(server.connect_options(), std::move(account), deadline);
}

Done ask_for_account(Operation& operation, Server& server, mysql::SourceChange& change) {
  const auto& options = operation.options;
  Result<void> done = refusal("neither ReplicationUser nor ReplicationCredentialsQuery is set");
  if (!options.credentials_query.empty()) {
    done = co_await query_account(operation, server, change);
  }
  if (!done && options.replication_account) {
    auto& warnings = operation.report.warnings;
    const auto warning = text_of(done.error()) + "; using ReplicationUser";
    if (!options.credentials_query.empty() && std::ranges::count(warnings, warning) == 0) {
      warnings.push_back(warning);
    }
    change.credentials = options.replication_account;
    done = Result<void>();
  }
  co_return done;
}

boost::asio::awaitable<bool> renew_password(Operation& operation, Server& replica, std::string channel) {
  const auto* const now = replica.state.channel(channel);
  constexpr auto denied = mysql::server_errno::access_denied;
  if (now == nullptr || now->last_io_errno != denied || replica.first_receiver_error(channel) == denied ||
      replica.renewed_channels.contains(channel)) {
    co_return false;
  }
  const auto refused = *now;
  auto& source = operation.source_of(refused);
  mysql::SourceChange configured;
  const auto found = co_await ask_for_account(operation, source, configured);
  if (!found || configured.credentials->user != refused.user) {
    co_return false;
  }
  auto trying = try_login(operation, source, *configured.credentials);
  const auto trial = co_await std::move(trying);
  auto reconnection = reconnection_of(refused);
  reconnection.credentials = std::move(configured.credentials);
  mysql::Change change = std::move(reconnection);
  if (!trial.for_channel(refused.tls.allowed) || discarded_relay_log(change, replica.state) != nullptr) {
    co_return false;
  }
  const auto changed = co_await operation.attempt(replica, std::move(change));
  if (changed) {
    replica.renewed_channels.insert(channel);
    operation.report.warnings.push_back(format(
        "{} refused the password that {} had stored; it uses the configured one now", source.key(), replica.key()));
  }
  co_return changed.has_value();
}

}  // namespace topology::operations
