// Replaces a server's data with a copy of its master's. All that can be checked is checked before the data is
// destroyed.
#include "core/pause.hpp"
#include "engine/acknowledgements.hpp"
#include "operations/accounts.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"
#include "operations/rejoin/attachment.hpp"
#include "operations/rejoin/comparison.hpp"
#include "operations/rejoin/copy_checks.hpp"
#include "operations/rejoin/export_command.hpp"
#include "operations/rejoin/saved_transactions.hpp"
#include "operations/rejoin/skipped_transactions.hpp"
#include "recovery/transactions.hpp"
#include "topology/recovery/fence.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

using mysql::ServerControl;

Done check_roles(Operation& operation, Server& server, Server& master) {
  if (&server == &master || server.state.server_id == master.state.server_id) {
    co_return refusal("{} cannot be rebuilt from itself", server.key());
  }
  if (!server.state.read_only && server.state.channels.empty()) {
    co_return refusal("{} is writable and has no source, so it may be a master; run set-read-only on it first",
                      server.key());
  }
  if (server.state.channels.size() > 1) {
    co_return refusal("{} has several sources, and a copy of one would lack the data of the others", server.key());
  }
  auto replicas = operation.replicas_of(server.key());
  co_await operation.read_all(replicas);
  for (const auto* replica : replicas) {
    if (replica->is_read() && channel_from(operation, *replica, server) != nullptr) {
      co_return refusal("{} replicates from {}; relocate or rebuild it first", replica->key(), server.key());
    }
  }
  co_return Result<void>();
}

// By the rules of a rejoin, as if the master had the transactions that may be destroyed.
bool has_only_unacknowledged(const Operation& operation, const Server& server, const Server& master) {
  const auto& allowed = operation.request.unacknowledged;
  if (!allowed) {
    return false;
  }
  auto with_them = master.state;
  with_them.executed = with_them.executed.united(*allowed);
  for (const auto& gtid : recovery::gtids_of(recovery::mariadb_position(*allowed))) {
    with_them.binlog_state.add(gtid);
  }
  return recovery::find_extra_transactions(server.state, with_them).empty();
}

// The master is read last, so that what the server has from it does not look like its own. A relay log may hold
// transactions of a former master.
Done list_losses(Operation& operation, Server& server, Server& master) {
  auto done = co_await server.read();
  if (done) {
    done = co_await master.read();
  }
  if (!done) {
    co_return done;
  }
  auto copy = server.state;  // as it will be
  copy.executed = master.state.executed;
  copy.binlog_state = master.state.binlog_state;
  if (auto obstacle = recovery::find_obstacle(copy, master.state)) {
    co_return std::move(*obstacle);
  }
  auto extra = recovery::find_extra_transactions(server.state, master.state);
  const auto overtaken = overtaken_errant(operation, server, master);
  std::ranges::transform(overtaken, std::back_inserter(extra.ranges), &MariadbGtid::to_string);
  extra.count += overtaken.size();
  const auto unapplied = server.state.received.subtracted(server.state.executed).subtracted(transactions_of(master));
  if (!unapplied.empty()) {
    extra.ranges.push_back(unapplied.to_string() + " in its relay log");
  }
  if (server.state.executed.empty() && server.state.binlog_state.empty()) {
    extra.ranges.emplace_back("whatever it holds, since it has no GTIDs to compare");
  }
  operation.report.lines = extra.ranges;
  operation.report.extra_transactions = extra.count;
  if (!extra.empty() && !operation.request.accept_data_loss &&
      !(unapplied.empty() && overtaken.empty() && has_only_unacknowledged(operation, server, master))) {
    std::string advice;
    if (extra.count > 0 && overtaken.empty()) {
      advice = co_await export_advice(server, master);
    }
    co_return refusal(
        Refusal::data_loss,
        "a rebuild would destroy transactions of {} that {} lacks: {}. Save what you need from its binary logs{}",
        server.key(), master.key(), join(extra.ranges, ", "), advice);
  }
  co_return done;
}

// CLONE is refused under super_read_only. It ends the session when the server restarts.
Done clone(Operation& operation, Server& server, const Server& donor) {
  Changes access{mysql::SetWriteAccess{mysql::WriteAccess::read_only}};
  auto done = co_await operation.apply(server, std::move(access));
  if (done) {
    mysql::Change copy =
        mysql::CloneFrom{source_change(operation, "", donor).source, donor.connect_options().credentials};
    done = co_await operation.attempt(server, std::move(copy), Clock::now() + 7 * 24h);
  }
  co_return done || done.error().code == Errc::connection_lost ? Result<void>() : done;
}

Done run_rebuild_hooks(Operation& operation) {
  const auto ran = co_await operation.run_hooks(HookMoment::rebuild);
  co_return ran ? Result<void>() : Result<void>(ran.error());
}

// A restored copy must not have the donor's auto.cnf, so it gets a new server_uuid (MySQL Reference Manual,
// "Replication and Binary Logging Options and Variables"). Its server_id comes from the option file, and stays.
boost::asio::awaitable<void> accept_new_uuid(Server& server) {
  auto connect = server.connect_options();
  auto identity = std::exchange(connect.expected_identity, std::nullopt).value_or(ServerIdentity());
  const auto executor = co_await boost::asio::this_coro::executor;
  const auto deadline = Clock::now() + 2 * server.login_timeout;
  const auto session = co_await ServerControl::connect(executor, std::move(connect), deadline);
  if (session) {
    const auto state = co_await (*session)->read_state(deadline);
    if (state && state->server_id == identity.server_id) {
      identity.server_uuid = state->server_uuid;
      server.expect(std::move(identity));
      server.journaled.sessions.clear();
    }
  }
}

// Until the old process has gone it still answers, with its old transactions.
Done await_restart(Operation& operation, Server& server) {
  const bool must_restart = !operation.options.rebuilds_by_hook && !server.connect_options().model;
  for (const auto deadline = Clock::now() + operation.options.restart_timeout;;) {
    const auto read = co_await server.read();
    if (read && (server.has_restarted() || !must_restart)) {
      co_return read;
    }
    if (Clock::now() >= deadline || !operation.check_canceled()) {
      co_return refusal("{} has not restarted after its data was replaced{}; start it with read_only", server.key(),
                        read ? "" : " (" + text_of(read.error()) + ")");
    }
    if (!read && read.error().code == Errc::wrong_server && operation.options.rebuilds_by_hook) {
      co_await accept_new_uuid(server);
    }
    co_await pause_for(250ms);
  }
}

Done check_rebuild(Operation& operation, Server& server, Server& master, Server& donor) {
  auto done = co_await donor.read();
  if (done) {
    done = co_await master.read();
  }
  if (done) {
    done = co_await check_roles(operation, server, master);
  }
  if (done && &donor != &master && (&donor == &server || channel_from(operation, donor, master) == nullptr)) {
    done = refusal("the donor {} is not another replica of {}", donor.key(), master.key());
  }
  if (done && &donor != &master) {
    auto data = transactions_of(donor);
    done = co_await check_skipped_transactions(operation, server, master, std::move(data));
    done = done ? done : explained(done.error(), "the donor {} is behind {}", donor.key(), master.key());
  }
  if (done && !operation.options.rebuilds_by_hook) {
    done = co_await check_clone(server, donor);
  }
  if (done) {
    SourceUse use{.by_gtid = false, .is_compared = true};
    done = co_await check_source(operation, server, master, std::move(use));
    done = done ? done : explained(done.error(), "{} could not replicate from {}", server.key(), master.key());
  }
  if (done) {
    done = co_await list_losses(operation, server, master);
  }
  if (done && operation.options.check_rebuild) {
    const auto checked = co_await operation.options.check_rebuild(operation.request);
    done = checked ? done : checked.error();
  }
  co_return done;
}

// With --accept-data-loss an operator may have exported them already, so there a failure is overridden by --force.
Done save_losses(Operation& operation, Server& server, const Server& master, mysql::Credentials account) {
  auto& report = operation.report;
  const bool is_required = !operation.request.accept_data_loss;
  if (report.extra_transactions == 0 || operation.options.save_directory.empty()) {
    co_return report.extra_transactions > 0 && is_required ? refusal("RebuildSaveDirectory is not set")
                                                           : Result<void>();
  }
  if (server.connect_options().model) {
    co_return Result<void>();
  }
  const auto begun = Clock::now();
  const auto saved = co_await save_extra_transactions(operation, server, master, std::move(account));
  if (saved) {
    report.saved_to = *saved;
    operation.step(recovery::Step::save_evidence, begun, server.key(), "its extra transactions are saved in " + *saved);
    co_return Result<void>();
  }
  const auto problem = format("the extra transactions of {} cannot be saved: {}", server.key(), text_of(saved.error()));
  if (is_required || !operation.request.force) {
    co_return refusal("{}{}", problem, is_required ? "" : "; --force destroys them regardless");
  }
  report.warnings.push_back(problem);
  co_return Result<void>();
}

// The server's own account is lost with its data. ReplicationUser may be meant for other clusters, so it is tried.
Done use_configured_account(Operation& operation, const Server& server, const Server& master,
                            mysql::SourceChange& change) {
  change.credentials = operation.options.replication_account;
  Result<void> done = refusal("ReplicationUser is not set");
  if (change.credentials) {
    const auto login = login_of(change);
    done = co_await try_account(operation, master, login);
  }
  co_return done ? done
                 : refusal(
                       "{} would lose its replication account ({}); set ReplicationUser and ReplicationPassword, "
                       "or ReplicationCredentialsQuery",
                       server.key(), text_of(done.error()));
}

// Nothing may be written or received between the list of losses and the copy. Without a source the server is in no
// cluster, so that no failover promotes a half-made copy.
Done isolate(Operation& operation, Server& server, Server& master, mysql::Credentials account) {
  Changes stop;
  for (const auto& channel : server.state.channels) {
    stop.emplace_back(mysql::StopThreads{channel.name});
  }
  auto done = co_await operation.apply(server, std::move(stop));
  if (done && !recovery::refuses_writes(server.state)) {
    done = co_await operation.fence(server);
  }
  if (done) {
    done = co_await list_losses(operation, server, master);
  }
  if (done) {
    done = co_await save_losses(operation, server, master, std::move(account));
  }
  if (done && operation.ports.record) {
    done = co_await operation.ports.record(operation.report);
  }
  if (done && !server.state.channels.empty()) {
    const auto& channel = server.state.channels.front();
    if (channel.sql_delay.count() > 0) {
      operation.report.warnings.push_back(
          format("its delay of {} s is not kept; use delay-replication", channel.sql_delay.count()));
    }
    Changes forget{mysql::ForgetSource{channel.name}};
    done = co_await operation.commit(server, std::move(forget));
  }
  co_return done;
}

// It may have come back writable, and the comparison shows whether its own transactions are gone.
Done attach_copy(Operation& operation, Server& server, Server& master, Attachment attachment) {
  auto done = co_await operation.fence(server);
  if (done) {
    done = co_await server.read();
  }
  // The clone of a replica has its channel, but not its relay logs.
  if (done && operation.request.donor && !server.state.channels.empty() &&
      !is_started(server.state.channels.front().sql_thread)) {
    Changes forget{mysql::StopThreads{server.state.channels.front().name},
                   mysql::ForgetSource{server.state.channels.front().name}};
    done = co_await operation.commit(server, std::move(forget));
  }
  if (done) {
    done = co_await compare_masters(operation, server, master);
  }
  if (done) {
    done = co_await attach(operation, server, std::move(attachment));
  }
  if (done) {
    co_await release_source(operation, server, master);
  }
  co_return done;
}

}  // namespace

Done rebuild(Operation& operation, Server& server) {
  auto& master = operation.server(*operation.request.destination);
  auto& donor = operation.server(operation.request.donor.value_or(master.key()));
  auto& report = operation.report;
  report.successor = master.key();
  auto done = co_await check_rebuild(operation, server, master, donor);
  if (!done) {
    co_return done;
  }
  auto attachment = co_await plan_attachment(operation, server, master);
  if (!attachment) {
    co_return attachment.error();
  }
  if (!attachment->change.credentials) {
    done = co_await use_configured_account(operation, server, master, attachment->change);
    if (!done) {
      co_return done;
    }
  }
  if (const auto* own = server.state.channel(attachment->change.channel)) {
    attachment->change.tls = attachment->change.tls.value_or(own->tls);
    const auto options = co_await server.ask(&ServerControl::read_channel_options, own->name);
    attachment->change.options = options ? *options : mysql::ChannelOptions();
  }
  done = co_await isolate(operation, server, master, *attachment->change.credentials);
  if (!done) {
    co_return done;
  }
  const auto losses = report.lines.empty() ? std::string()
                                           : "; destroyed: " + join(report.lines, ", ") +
                                                 (report.saved_to.empty() ? "" : "; saved in " + report.saved_to);
  if (operation.options.rebuilds_by_hook && server.connect_options().model) {
    report.message = format("RebuildProcesses would copy {} to {}{}", donor.key(), server.key(), losses);
    co_return done;
  }
  const auto begun = Clock::now();
  operation.step(recovery::Step::apply, begun, server.key(), format("copying the data of {}", donor.key()));
  auto copy = operation.options.rebuilds_by_hook ? run_rebuild_hooks(operation) : clone(operation, server, donor);
  done = co_await std::move(copy);
  bool is_copied = done.has_value();
  if (done) {
    operation.keep(server);
    operation.step(recovery::Step::apply, begun, server.key(),
                   "waiting for it to restart; start it if it has shut down");
    done = co_await await_restart(operation, server);
  }
  if (done && !operation.options.rebuilds_by_hook && !server.connect_options().model) {
    done = co_await check_storage_engines(server);  // a table may have been created during the copy
    is_copied = done.has_value();
  }
  if (done) {
    done = co_await attach_copy(operation, server, master, std::move(*attachment));
  }
  report.message = format(&donor == &master ? operation.row->done : "{} was rebuilt from {} and replicates from {}",
                          server.key(), donor.key(), master.key()) +
                   losses;
  co_return done
      ? done
      : refusal("{}; {} is left without a source; {}to try again run rebuild {} {} --force", text_of(done.error()),
                server.key(),
                is_copied ? format("to keep the copy run attach-replica {} {}, or ", server.key(), master.key()) : "",
                server.key(), master.key());
}

}  // namespace topology::operations
