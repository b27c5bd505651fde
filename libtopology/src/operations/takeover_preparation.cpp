// The changes of a takeover that are made while the old master still takes writes.
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/moves.hpp"
#include "operations/outside_channel.hpp"
#include "operations/takeover.hpp"

namespace topology::operations {

namespace {

// Without it, nothing can end the lock waits that hold up read_only; that is no reason to refuse.
Done open_spare_session(Server& server) {
  co_await server.spare_session();
  co_return Result<void>();
}

// A source reads a binary log from its start to find the GTID position of each replica that connects. This only saves
// time, so the server may refuse it.
Done rotate_large_log(Operation& operation, Server& candidate) {
  constexpr std::uint64_t large_log_bytes = 8U << 20U;
  if (candidate.instance == nullptr || candidate.instance->self_coordinates.position < large_log_bytes) {
    co_return Result<void>();
  }
  const auto done = co_await operation.attempt(candidate, mysql::FlushLogs());
  co_return !done && is_from_server(done.error()) ? Result<void>() : done;
}

// The old master applies what its co-master has logged, and stops. From then on it is like any other master.
Done open_ring(Operation& operation, Server& master, Server& candidate, const TakeoverPlan& plan) {
  const auto logged = co_await candidate.ask(&mysql::ServerControl::read_log_position);
  CO_TRY(logged);
  if (!plan.by_gtid) {  // with GTIDs the check for errant transactions has shown that
    Target end(plan.channel, *logged);
    CO_TRY(co_await wait_until_applied(operation, master, std::move(end),
                                       Clock::now() + operation.options.catch_up_timeout));
  }
  // MariaDB's own transactions come back through the ring, and count as unapplied until the applier has skipped them
  // (tried on 10.11). A later failover would refuse the server for that.
  if (plan.by_gtid) {
    CO_TRY(co_await drain_relay_log(operation, master, plan.channel));
  }
  Changes stop{mysql::StopThreads{plan.channel}};
  co_return co_await operation.apply(master, std::move(stop));
}

// The options of the declared channel are stored as they are now, if they can be read.
Done store_channel_options(Operation& operation, Server& master, ReplicationChannel channel) {
  const auto before = *outside_source_of(operation, master);
  auto source = before;
  const auto read = co_await read_settings(operation, master, std::move(channel), source);
  source.options.filters = before.options.filters;  // see follow_outside_sources()
  source.filters_process = before.filters_process;
  if (!read || source == before) {
    co_return Result<void>();
  }
  co_return co_await store_declaration(operation, master, std::move(source));
}

// A repair gives the declared channel to whichever server is the master afterwards. Any other channel goes if it runs,
// or if the old master needs its name.
Done give_up_outside_channels(Operation& operation, Server& master, const TakeoverPlan& plan) {
  const auto* const declared = declared_channel(operation, master);
  const auto declared_name = declared == nullptr ? std::nullopt : std::optional(declared->name);
  auto channels = master.state.outside_channels;
  std::erase_if(channels, [&](const ReplicationChannel& each) {
    return each.name != plan.channel && each.name != declared_name && !is_started(each.io_thread) &&
           !is_started(each.sql_thread);
  });
  for (std::size_t at = 0; at < channels.size(); ++at) {
    const auto& channel = channels[at];
    const bool is_declared = channel.name == declared_name;
    if (is_declared) {
      CO_TRY(co_await store_channel_options(operation, master, channel));
    }
    CO_TRY(co_await remove_outside_channel(operation, master, channel));
    if (!is_declared) {
      operation.report.warnings.push_back(
          format("channel '{}' of {} from {} is removed, also if the switchover fails; create it again on the master",
                 channel.name, master.key(), channel.source));
    }
  }
  co_return Result<void>();
}

}  // namespace

// A replica that is a semi-sync source has given up waiting, and would start so as the master: its role is switched on
// again in the window, if the master has it.
Done prepare_takeover(Operation& operation, Server& master, const TakeoverSetup& setup) {
  auto& candidate = *setup.candidate;
  const auto& plan = setup.plan;
  Phase phase{{&master, {}}, {&candidate, {}}};
  for (const auto& event : plan.events) {
    phase.front().second.emplace_back(mysql::SetEvent{event, false});
  }
  // The role takes effect when the receiver connects.
  if (setup.old_master_connects && setup.role.master_enabled && !master.state.lacks_semi_sync_replica) {
    phase.front().second.emplace_back(mysql::SemiSyncReplica{true});
  }
  if (candidate.state.semi_sync.master_enabled) {
    phase.back().second.emplace_back(mysql::SemiSyncSource());
  }
  if (const auto* const lock = master.lock_session(); setup.needs_lock && (lock == nullptr || !lock->is_alive())) {
    CO_TRY(co_await master.open_lock_session());
  }
  CO_TRY(co_await give_up_outside_channels(operation, master, plan));
  CO_TRY(co_await operation.apply(std::move(phase)));
  CO_TRY(co_await rotate_large_log(operation, candidate));
  if (plan.keeps_ring) {
    CO_TRY(co_await open_ring(operation, master, candidate, plan));
  }
  std::vector<Done> parts;
  parts.push_back(open_spare_session(master));
  if (setup.trial) {  // there is none with semi-sync
    parts.push_back(move_by_gtid(operation, *setup.trial->server, setup.trial->channel, candidate));
  }
  for (const auto& semi_sync_replica : setup.early_semi_sync_replicas) {
    parts.push_back(move_by_gtid(operation, *semi_sync_replica.server, semi_sync_replica.channel, candidate));
  }
  co_return co_await all_of(std::move(parts));
}

}  // namespace topology::operations
