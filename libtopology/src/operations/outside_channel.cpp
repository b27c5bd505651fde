// The channel is positioned by GTID, so any member can continue where another has stopped.
#include "operations/outside_channel.hpp"

#include "core/outside_channels.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"

namespace topology::operations {

using mysql::ChangeOutsideChannel;

std::optional<mysql::Credentials> account_for(const InstanceKey& source, const Options& options) {
  recovery::RejoinOptions own;
  own.replication_account = options.replication_account;
  options.choose_account(source, own);
  return own.replication_account;
}

void copy_settings(const ReplicationChannel& channel, OutsideSource& source) {
  source.tls = channel.tls;
  source.options.filters = channel.filters;
  source.options.delay = channel.sql_delay;
  source.options.ignored_server_ids = channel.ignored_server_ids;
  source.options.do_domain_ids = channel.do_domain_ids;
  source.options.ignored_domain_ids = channel.ignored_domain_ids;
}

Done read_settings(Operation& operation, Server& master, ReplicationChannel channel, OutsideSource& source) {
  CO_TRY_ASSIGN(const auto options, co_await master.ask(&mysql::ServerControl::read_channel_options, channel.name));
  source.options = options.is_complete ? options : source.options;
  source.filters_process = master.state.started;
  copy_settings(channel, source);
  co_return options.is_complete
      ? Result<void>()
      : operation.refuse(
            Refusal::privileges,
            "the privilege checks and other options of channel '{}' cannot be read, and would be lost; grant "
            "SELECT on performance_schema.replication_connection_configuration and "
            "performance_schema.replication_applier_configuration to the topology account",
            channel.name);
}

Done store_declaration(Operation& operation, const Server& master, std::optional<OutsideSource> source) {
  CO_TRY(co_await operation.check_lease());
  if (!master.connect_options().model) {
    CO_TRY(co_await operation.terms().declare(master.key(), std::move(source)));
  }
  co_return Result<void>();
}

Changes outside_channel_changes(const ServerState& master, const OutsideSource& source, mysql::Credentials account,
                                mysql::ThreadsAfterChange threads) {
  mysql::SourceChange change;
  change.channel = outside_channel_name;
  change.source = source.server;
  change.positioning =
      master.key == source.former_master ? mysql::Positioning::former_primary : mysql::Positioning::automatic;
  change.credentials = std::move(account);
  change.tls = source.tls;
  change.threads = threads;
  change.options = source.options;
  // The source moves at each of its failovers. MySQL 8.4 would give up after ten attempts.
  change.options.connect_retry = std::chrono::seconds(1);
  if (!master.version.is_mariadb()) {
    change.options.retry_count = 86'400;
  }
  Changes changes(master.semi_sync.replica_enabled ? 1 : 0, mysql::SemiSyncReplica{false});
  if (std::ranges::count(master.outside_channels, change.channel, &ReplicationChannel::name) > 0) {
    changes.emplace_back(ChangeOutsideChannel{mysql::StopThreads{change.channel}});
    changes.emplace_back(ChangeOutsideChannel{mysql::ForgetSource{change.channel}});
  }
  changes.emplace_back(ChangeOutsideChannel{std::move(change)});
  return changes;
}

Done create_outside_channel(Operation& operation, Server& master, OutsideSource source) {
  const auto* const present = outside_channel(master.state, source.server, operation.options);
  const auto present_name = present == nullptr ? std::string(outside_channel_name) : present->name;
  const auto channels = master.state.outside_channels;
  for (const auto& channel : channels) {
    if (channel.name == present_name || channel.name == outside_channel_name) {
      CO_TRY(co_await remove_outside_channel(operation, master, channel));
    }
  }
  const auto changes = outside_channel_changes(master.state, source, *account_for(source.server, operation.options));
  for (std::size_t at = 0; at < changes.size(); ++at) {
    CO_TRY(co_await operation.attempt(master, changes[at]));
  }
  co_return Result<void>();
}

Done await_source(Operation& operation, Server& master, InstanceKey source) {
  if (master.connect_options().model) {
    co_return Result<void>();
  }
  // The source sends its first event once it has accepted the position.
  const std::function<bool(const ServerState&)> is_decided = [&](const ServerState& state) {
    const auto* const channel = outside_channel(state, source, operation.options);
    return channel == nullptr || channel->last_io_errno != 0 ||
           (channel->io_thread == ThreadState::running && !channel->read_coordinates.file.empty());
  };
  const auto deadline = Clock::now() + operation.options.start_timeout;
  const auto decided = co_await await_state(operation, master, is_decided, deadline);
  const auto* const channel = outside_channel(master.state, source, operation.options);
  if (!decided || (*decided && channel != nullptr && channel->last_io_errno == 0)) {
    co_return decided ? Result<void>() : decided.error();
  }
  co_return refusal(
      "{} cannot replicate from {}: {}", master.key(), source,
      channel == nullptr || channel->last_io_error.empty() ? "it has not connected in time" : channel->last_io_error);
}

Done stop_outside_channel(Operation& operation, Server& server, ReplicationChannel channel) {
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
  CO_TRY(done);
  mysql::Change stop_both = ChangeOutsideChannel{mysql::StopThreads{channel.name}};
  co_return co_await operation.attempt(server, std::move(stop_both));
}

// The next channel fetches again what a delay holds back.
Done remove_outside_channel(Operation& operation, Server& server, ReplicationChannel channel) {
  if (channel.sql_delay.count() == 0) {
    CO_TRY(co_await stop_outside_channel(operation, server, channel));
  }
  mysql::Change removal = ChangeOutsideChannel{mysql::ForgetSource{channel.name}};
  co_return co_await operation.attempt(server, std::move(removal));
}

}  // namespace topology::operations
