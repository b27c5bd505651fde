// The channel is positioned by GTID, so any member can continue where another has stopped.
#include "operations/outside_channel.hpp"

#include "engine/waits.hpp"

namespace topology::operations {

using mysql::ChangeOutsideChannel;

std::optional<mysql::Credentials> account_for(const InstanceKey& source, const Options& options) {
  recovery::RejoinOptions own;
  own.replication_account = options.replication_account;
  options.choose_account(source, own);
  return own.replication_account;
}

Changes outside_channel_changes(const ServerState& master, const OutsideSource& source, mysql::Credentials account) {
  mysql::SourceChange change;
  change.channel = source.channel;
  change.source = source.server;
  change.positioning =
      master.key == source.former_master ? mysql::Positioning::former_primary : mysql::Positioning::automatic;
  change.credentials = std::move(account);
  change.tls = source.tls;
  change.options.connect_retry = std::chrono::seconds(1);
  if (!master.version.is_mariadb()) {
    change.options.retry_count = 86'400;  // the default of MySQL 8.4 is 10
  }
  Changes changes(master.semi_sync.replica_enabled ? 1 : 0, mysql::SemiSyncReplica{false});
  changes.emplace_back(ChangeOutsideChannel{std::move(change)});
  return changes;
}

Done remove_outside_channel(Operation& operation, Server& server, ReplicationChannel channel) {
  const auto unapplied = [&server, name = channel.name](const ServerState& state) {
    const auto now = std::ranges::find(state.outside_channels, name, &ReplicationChannel::name);
    const auto received = TransactionSet::parse(state.version.flavour,
                                                now == state.outside_channels.end() ? "" : now->retrieved_gtid_set);
    return received ? received->subtracted(transactions_of(server)) : TransactionSet();
  };
  mysql::Change stop = ChangeOutsideChannel{mysql::StopThreads{channel.name, mysql::ReplicationThreads::receiver}};
  auto done = co_await operation.attempt(server, std::move(stop));
  const std::function<bool(const ServerState&)> is_applied = [&](const auto& now) { return unapplied(now).empty(); };
  const bool can_apply = is_started(channel.sql_thread) && !server.connect_options().model;
  if (done && can_apply) {
    const auto deadline = Clock::now() + operation.options.catch_up_timeout;
    const auto applied = co_await await_state(operation, server, is_applied, deadline);
    done = applied ? done : applied.error();
  }
  if (done && !is_applied(server.state) && (can_apply || !is_started(channel.sql_thread))) {
    done = operation.refuse(Refusal::relay_log, "{} has not applied {} from {}; let it apply them first", server.key(),
                            unapplied(server.state), channel.source);
  }
  if (!done && is_started(channel.io_thread)) {
    mysql::Change start = ChangeOutsideChannel{mysql::StartThreads{channel.name, mysql::ReplicationThreads::receiver}};
    [[maybe_unused]] const auto started = co_await operation.attempt(server, std::move(start));
  }
  if (done) {
    mysql::Change removal = ChangeOutsideChannel{mysql::ForgetSource{channel.name}};
    done = co_await operation.attempt(server, std::move(removal));
  }
  co_return done;
}

}  // namespace topology::operations
