// Compares twice: until its receiver is stopped, the replica may get what only the old master has.
#include "topology/recovery/lost_replica.hpp"

#include <boost/asio/this_coro.hpp>
#include <utility>

#include "recovery/transactions.hpp"
#include "rejoin/comparison.hpp"
#include "rejoin/replication_check.hpp"
#include "topology/mysql/server_control.hpp"

namespace topology::recovery {

namespace asio = boost::asio;
using std::chrono::steady_clock;

namespace {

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

// The replica's only channel, if it may be pointed at the master.
Result<ReplicationChannel> movable_channel(const ServerState& replica, const ServerState& master,
                                           const RejoinOptions& options) {
  const auto refusal = [&](const std::string& reason) {
    return make_error(Errc::unsupported, replica.key.to_string() + " " + reason);
  };
  if (replica.channels.size() != 1) {
    return refusal("has " + count_of(replica.channels.size(), "source"));
  }
  const auto& channel = replica.channels.front();
  if (!channel.auto_position && !channel.uses_mariadb_gtid()) {
    return refusal("does not replicate by GTID");
  }
  if (channel.source.is_detached() || channel.sql_thread != ThreadState::running) {
    return refusal("is detached, or its SQL thread is stopped");
  }
  if (master.read_only) {
    return refusal("has no master to follow: " + master.key.to_string() + " is read-only");
  }
  const auto complete = with_relay_logs_applied(replica);
  if (auto obstacle = find_obstacle(complete, master, options.older_replicas)) {
    return std::move(*obstacle);
  }
  const auto extra = find_extra_transactions(complete, master);
  if (!extra.empty()) {
    return make_error(Errc::unsupported, list_extra(replica, master, extra));
  }
  return channel;
}

// The master last: the replica may be getting its writes through another server.
asio::awaitable<Result<ReplicationChannel>> read_movable_channel(mysql::ServerControl& replica,
                                                                 mysql::ServerControl& master,
                                                                 const RejoinOptions& options) {
  const auto deadline = steady_clock::now() + options.statement_timeout;
  const auto replica_state = co_await replica.read_state(deadline);
  if (!replica_state) {
    co_return replica_state.error();
  }
  const auto master_state = co_await master.read_state(deadline);
  if (!master_state) {
    co_return master_state.error();
  }
  co_return movable_channel(*replica_state, *master_state, options);
}

asio::awaitable<Result<void>> move_below(mysql::ServerControl& replica, mysql::ServerControl& master,
                                         const RejoinOptions& options) {
  const auto timeout = options.statement_timeout;
  const auto before = co_await read_movable_channel(replica, master, options);
  if (!before) {
    co_return before.error();
  }
  auto deadline = steady_clock::now() + timeout;
  auto done = co_await replica.stop_receiver(before->name, deadline);
  if (!done) {
    co_return done;
  }
  const auto frozen = co_await read_movable_channel(replica, master, options);
  deadline = steady_clock::now() + timeout;
  if (frozen) {
    mysql::SourceChange change;
    change.channel = frozen->name;
    change.source = master.key();
    done = co_await replica.change_source(change, deadline);
    if (done) {
      done = co_await wait_until_replicating(replica, change, options);
    }
    co_return done;
  }
  if (is_started(before->io_thread)) {
    done = co_await replica.start_receiver(before->name, deadline);
  }
  co_return done ? frozen.error() : done.error();
}

}  // namespace

asio::awaitable<Result<void>> repoint_lost_replica(LostReplica replica, RejoinOptions options) {
  const auto executor = co_await asio::this_coro::executor;
  const auto connect = [&](const InstanceKey& key) {
    return mysql::ServerControl::connect(executor, options.connect_options(key),
                                         steady_clock::now() + options.connect_timeout);
  };
  const auto lost = co_await connect(replica.key);
  if (!lost) {
    co_return lost.error();
  }
  const auto master = co_await connect(replica.new_master);
  if (!master) {
    co_return master.error();
  }
  const auto moved = co_await move_below(**lost, **master, options);
  co_return moved;
}

}  // namespace topology::recovery
