// Gives the new master to a replica that a recovery could not reach. It compares them twice: until its receiver is
// stopped, the replica may get what only the old master has.
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"
#include "operations/moves.hpp"
#include "operations/rejoin/attachment.hpp"
#include "operations/rejoin/comparison.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

namespace {

using operations::Server;

// A change of source deletes relay logs, so what is in them counts like what is applied.
ServerState with_relay_logs_applied(ServerState replica) {
  if (replica.version.is_mariadb()) {
    for (const auto& gtid : gtids_of(mariadb_position(replica.received))) {
      replica.binlog_state.add(gtid);
    }
  } else {
    replica.executed = replica.received;
  }
  return replica;
}

// An interrupted repair may leave a MariaDB replica at file and position, with a gtid_slave_pos that is up to date.
// That of a restored copy need not be, so the replica's own binary log must confirm it.
bool was_left_at_position(const operations::Operation& operation, const ServerState& replica) {
  const auto& channel = replica.channels.front();
  const TransactionSet logged(replica.binlog_state.united({}));
  return replica.version.is_mariadb() && operation.terms().is_interrupted(replica.key) &&
         !is_started(channel.io_thread) && channel.read_coordinates == channel.exec_coordinates && !logged.empty() &&
         logged.contains(replica.executed) && replica.executed.contains(logged);
}

// The replica's only channel, if it may be pointed at the master.
Result<ReplicationChannel> movable_channel(operations::Operation& operation, const ServerState& replica,
                                           const ServerState& master) {
  const auto refusal = [&](const std::string& reason) {
    return make_error(Errc::unsupported, replica.key.to_string() + " " + reason);
  };
  if (replica.channels.size() != 1) {
    return refusal("has " + count_of(replica.channels.size(), "source"));
  }
  const auto& channel = replica.channels.front();
  if (!channel.uses_gtid() && !was_left_at_position(operation, replica)) {
    return refusal("does not replicate by GTID");
  }
  if (channel.source.is_detached() || channel.sql_thread != ThreadState::running) {
    return refusal(channel.source.is_detached() ? "is detached" : "has its SQL thread stopped");
  }
  if (channel.has_until_condition) {
    return refusal("applies with an UNTIL condition");
  }
  const auto complete = with_relay_logs_applied(replica);
  if (auto obstacle = find_obstacle(complete, master)) {
    return std::move(*obstacle);
  }
  const auto extra = find_extra_transactions(complete, master);
  if (!extra.empty()) {
    operation.report.extra_transactions = extra.count;
    operation.report.lines = extra.ranges;
    return make_error(Errc::unsupported, list_extra(replica, master, extra));
  }
  return channel;
}

// The master last: the replica may be getting its writes through another server.
boost::asio::awaitable<Result<ReplicationChannel>> read_movable_channel(operations::Operation& operation,
                                                                        Server& replica, Server& master) {
  auto read = co_await replica.read();
  if (read) {
    read = co_await master.read();
  }
  // A writer that has restarted may need this very replica in order to be made writable.
  const bool is_master =
      (is_writer(operation, master) || is_standby(operation, master)) && master.state.channels.empty();
  if (read && master.state.read_only && !is_master) {
    co_return operations::refusal("{} has no master to follow: {} is read-only", replica.key(), master.key());
  }
  co_return read ? movable_channel(operation, replica.state, master.state) : read.error();
}

operations::Done follow_new_master(operations::Operation& operation, Server& replica, Server& master) {
  auto channel = co_await read_movable_channel(operation, replica, master);
  if (!channel) {
    co_return channel.error();
  }
  mysql::Changes stop{mysql::StopThreads{channel->name, mysql::ReplicationThreads::receiver}};
  CO_TRY(check_trusted_master(operation, master));
  CO_TRY(co_await check_joining(operation, replica, master));
  CO_TRY(co_await operation.apply(replica, std::move(stop)));
  channel = co_await read_movable_channel(operation, replica, master);
  if (!channel) {
    co_return channel.error();
  }
  channel->io_thread = ThreadState::running;
  auto change = source_change(operation, channel->name, master);
  co_return co_await switch_source(operation, replica, std::move(change), *channel);
}

}  // namespace

}  // namespace topology::recovery

namespace topology::operations {

Done move_lost_replica(Operation& operation, Server& replica) {
  return recovery::follow_new_master(operation, replica, operation.server(*operation.request.destination));
}

}  // namespace topology::operations
