// Points one replica at a source whose position is known.
#include "engine/waits.hpp"
#include "net/try.hpp"
#include "operations/moves.hpp"

namespace topology::operations {

using mysql::ReplicationThreads;

namespace {

// A replica whose receiver is stopped serves stale reads and acknowledges nothing, so the target comes close first.
Done await_target(Operation& operation, Server& replica, std::string channel, Server& target) {
  const auto deadline = Clock::now() + operation.options.catch_up_timeout;
  for (bool is_far = true; is_far && Clock::now() < deadline;) {
    const auto begun = Clock::now();
    const auto* const now = replica.state.channel(channel);
    const auto retrieved =
        TransactionSet::parse(replica.state.version.flavour, now == nullptr ? "" : now->retrieved_gtid_set);
    if (retrieved && !transactions_of(target).contains(*retrieved)) {
      CO_TRY(co_await wait_until_able_to_serve(operation, target, *retrieved));
    }
    is_far = Clock::now() - begun > std::chrono::milliseconds(500) + target.network_time(Exchange::login);
    if (is_far) {
      CO_TRY(co_await replica.read());
    }
  }
  co_return Result<void>();
}

}  // namespace

mysql::SourceChange source_change(const Operation& operation, const std::string& channel, const Server& source,
                                  BinlogCoordinates coordinates) {
  mysql::SourceChange change;
  change.channel = channel;
  const auto registered = operation.options.unresolve(source.key());
  change.source = registered == source.key() ? source.connect_options().source_name() : registered;
  change.threads = mysql::ThreadsAfterChange::none;
  change.positioning = coordinates.empty() ? mysql::Positioning::automatic : mysql::Positioning::coordinates;
  change.coordinates = std::move(coordinates);
  return change;
}

// Coordinates in the old source's log are outdated as soon as the applier runs, so it starts last.
Done switch_source(Operation& operation, Server& replica, mysql::SourceChange change, ReplicationChannel before) {
  const bool can_return = before.uses_gtid() && change.positioning != mysql::Positioning::coordinates;
  const bool receives = is_started(before.io_thread) || before.last_io_errno != 0;
  const bool is_verified = receives && !change.source.is_detached();
  Changes changes{std::move(change)};
  if (can_return) {
    std::ranges::move(mysql::start_as_before(before), std::back_inserter(changes));
  } else if (receives) {
    changes.emplace_back(mysql::StartThreads{before.name, ReplicationThreads::receiver});
  }
  CO_TRY(co_await operation.apply(replica, std::move(changes)));
  if (is_verified) {
    CO_TRY(co_await verify_receiving(operation, replica, before.name));
  }
  if (!can_return && is_started(before.sql_thread)) {
    auto start = mysql::start_as_before(before);
    CO_TRY(co_await operation.commit(replica, std::move(start)));
  }
  co_return Result<void>();
}

// A MariaDB source turns a replica away that is ahead of it. In a switchover, or below an unreachable master, the
// replica may alone have acknowledged transactions, and a failover compares only the master's direct replicas.
Done move_by_gtid(Operation& operation, Server& replica, ReplicationChannel channel, Server& target) {
  const auto flavour = replica.state.version.flavour;
  Changes stop{mysql::StopThreads{channel.name, ReplicationThreads::receiver}};
  auto& source = operation.source_of(channel);
  const bool is_below_replica = !target.state.channels.empty();
  bool needs_target = is_below_replica && (flavour == Flavour::mariadb || operation.row->kind == Kind::takeover);
  if (is_below_replica && !needs_target && source.instance != nullptr && !source.instance->is_replica() &&
      !target.state.received.contains(replica.state.received)) {
    if (!source.is_read() && !source.has_failed()) {
      [[maybe_unused]] const auto read = co_await source.read();
    }
    needs_target = source.has_failed();
  }
  if (needs_target) {
    if (operation.row->kind == Kind::takeover) {
      CO_TRY(co_await await_target(operation, replica, channel.name, target));
    } else {
      CO_TRY(co_await check_stoppable(operation, replica, channel, Stop::change_of_source));
    }
    CO_TRY(co_await operation.apply(replica, std::move(stop)));
    const auto* now = replica.state.channel(channel.name);
    auto retrieved = TransactionSet::parse(flavour, now == nullptr ? "" : now->retrieved_gtid_set);
    if (retrieved && !transactions_of(target).contains(*retrieved)) {
      CO_TRY(co_await wait_until_able_to_serve(operation, target, *retrieved));
    }
  } else if (replica.state.semi_sync.replica_status && !operation.takeover) {
    CO_TRY(co_await operation.apply(replica, std::move(stop)));  // reads back all that it has acknowledged
  }
  auto change = source_change(operation, channel.name, target);
  co_return co_await switch_source(operation, replica, std::move(change), std::move(channel));
}

}  // namespace topology::operations
