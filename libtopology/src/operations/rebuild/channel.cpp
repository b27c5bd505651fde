// A removed channel takes its password with it, so the account must be known beforehand.
#include "operations/rebuild/channel.hpp"

#include "engine/acknowledgements.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/accounts.hpp"
#include "operations/outside_channel.hpp"

namespace topology::operations {
namespace {

// ReplicationUser may be meant for other clusters, so it is tried. But only servers need to connect with it, so a
// denial proves nothing against a cluster that is declared in this configuration.
Done use_configured_account(Operation& operation, const Server& server, const Server& master,
                            mysql::SourceChange& change) {
  change.credentials = operation.options.replication_account;
  if (!change.credentials) {
    co_return refusal(
        "{} would lose its replication account; set ReplicationUser and ReplicationPassword, or "
        "ReplicationCredentialsQuery",
        server.key());
  }
  const auto login = login_of(change);
  const auto tried = co_await try_account(operation, master, login);
  if (tried) {
    co_return tried;
  }
  if (tried.error().code == Errc::access_denied && is_from_server(tried.error()) &&
      operation.options.recall(master.key()).rules.manages_semi_sync) {
    operation.report.warnings.push_back(
        format("{} gets the account {}, which cannot be verified from this node", server.key(), login.account.user));
    co_return Result<void>();
  }
  co_return operation.refuse(
      Refusal::replication_account,
      "{} would lose its replication account, and ReplicationUser cannot be verified from this node ({})", server.key(),
      text_of(tried.error()));
}

}  // namespace

boost::asio::awaitable<Result<Attachment>> plan_channel(Operation& operation, Server& server, Server& master) {
  auto planned = co_await plan_attachment(operation, server, master);
  if (!planned) {
    co_return planned;
  }
  auto& change = planned->change;
  if (!change.credentials) {
    CO_TRY(co_await use_configured_account(operation, server, master, change));
  }
  if (const auto* own = server.state.channel(change.channel)) {
    change.tls = change.tls.value_or(own->tls);
    const auto options = co_await server.ask(&mysql::ServerControl::read_channel_options, own->name);
    change.options = options ? *options : mysql::ChannelOptions();
  }
  co_return planned;
}

namespace {

// The clone of a master has its channel from outside the cluster, which starts with the server (seen on 8.4.2). It may
// therefore have more of the source's transactions than the master has yet.
Done remove_copied_channels(Operation& operation, Server& server, Server& master) {
  Changes changes;
  for (const auto& channel : server.state.outside_channels) {
    changes.emplace_back(mysql::ChangeOutsideChannel{mysql::ForgetSource{channel.name}});
  }
  for (std::size_t at = 0; at < changes.size(); ++at) {
    CO_TRY(co_await operation.attempt(server, changes[at]));
  }
  const std::function<bool(const ServerState&)> has_caught_up = [&](const ServerState&) {
    return transactions_of(master).contains(transactions_of(server));
  };
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  const auto waited = co_await await_state(operation, master, has_caught_up, deadline);
  CO_TRY(waited);
  co_return Result<void>();
}

}  // namespace

// It may have come back writable, and the comparison shows whether its own transactions are gone.
Done attach_rebuilt(Operation& operation, Server& server, Server& master, Attachment attachment) {
  CO_TRY(co_await operation.fence(server));
  CO_TRY(co_await server.read());
  // The clone of a replica has its channel, but not its relay logs.
  if (operation.request.donor && !server.state.channels.empty() &&
      !is_started(server.state.channels.front().sql_thread)) {
    Changes forget{mysql::StopThreads{server.state.channels.front().name},
                   mysql::ForgetSource{server.state.channels.front().name}};
    CO_TRY(co_await operation.commit(server, std::move(forget)));
  }
  if (!server.state.outside_channels.empty()) {
    CO_TRY(co_await remove_copied_channels(operation, server, master));
  }
  CO_TRY(co_await compare_masters(operation, server, master));
  CO_TRY(co_await attach(operation, server, std::move(attachment)));
  co_await release_source(operation, server, master);
  co_return Result<void>();
}

Done attach_to_source(Operation& operation, Server& master, Server& donor, OutsideSource source) {
  CO_TRY(co_await operation.fence(master));
  CO_TRY(co_await master.read());
  Changes changes(master.state.semi_sync.master_enabled ? 1 : 0, mysql::SemiSyncSource());
  for (const auto& channel : master.state.channels) {
    changes.emplace_back(mysql::StopThreads{channel.name});
    changes.emplace_back(mysql::ForgetSource{channel.name});
  }
  if (!changes.empty()) {
    CO_TRY(co_await operation.commit(master, std::move(changes)));
  }
  if (!master.state.outside_channels.empty()) {
    CO_TRY(co_await remove_copied_channels(operation, master, donor));
  }
  CO_TRY(co_await compare_masters(operation, master, donor));
  source.defect.clear();
  CO_TRY(co_await store_declaration(operation, master, source));
  CO_TRY(co_await create_outside_channel(operation, master, source));
  co_return co_await await_source(operation, master, source.server);
}

Done restore_channel(Operation& operation, Server& server, const ServerState& before,
                     const mysql::SourceChange& planned) {
  const auto& channel = before.channels.front();
  if (channel.has_filters || channel.has_until_condition || !channel.do_domain_ids.empty() ||
      !channel.ignored_domain_ids.empty()) {
    co_return refusal("it had filters or an UNTIL condition");
  }
  // A new channel starts at gtid_slave_pos, which may be older than the server's data.
  if (channel.mariadb_using_gtid == "Current_Pos") {
    co_return refusal("it used MASTER_USE_GTID = current_pos");
  }
  auto source = planned;
  source.channel = channel.name;
  source.source = channel.source;
  source.tls = channel.tls;
  source.positioning = channel.uses_gtid() ? mysql::Positioning::automatic : mysql::Positioning::coordinates;
  source.coordinates = channel.exec_coordinates;
  source.threads = mysql::ThreadsAfterChange::none;
  Changes changes{std::move(source), mysql::SetDelay{channel.name, channel.sql_delay}};
  if (before.semi_sync.replica_enabled) {  // lost if the server has restarted
    changes.emplace_back(mysql::SemiSyncReplica{true});
  }
  std::ranges::move(mysql::start_as_before(channel), std::back_inserter(changes));
  server.approved_source = &operation.source_of(channel);
  CO_TRY(co_await operation.fence(server));
  CO_TRY(co_await operation.commit(server, changes));
  if (channel.is_replicating()) {
    auto done = co_await verify_receiving(operation, server, channel.name);
    co_await release_sources(operation, server, changes);
    CO_TRY(done);
  }
  co_return Result<void>();
}

}  // namespace topology::operations
