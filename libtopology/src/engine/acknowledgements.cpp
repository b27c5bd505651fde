// The statement is logged, so it is sent only to a writable server: on a replica it would be an errant GTID.
#include "engine/acknowledgements.hpp"

#include "core/pause.hpp"
#include "engine/guards.hpp"
#include "engine/waits.hpp"
#include "net/try.hpp"

namespace topology::operations {

using namespace std::chrono_literals;

namespace {

bool waits_for_replicas(const ServerState& source) {
  return !source.read_only && source.semi_sync.master_status;
}

bool lacks_one_semi_sync_replica(const ServerState& source) {
  const auto& role = source.semi_sync;
  return waits_for_replicas(source) && role.master_clients + 1 == std::max(1U, role.master_wait_for_replica_count);
}

// What is not applied within a moment is fetched again, and until then only the master may have it.
Done apply_briefly(Operation& operation, Server& replica, std::string channel) {
  Changes stop{mysql::StopThreads{std::move(channel), mysql::ReplicationThreads::receiver}};
  CO_TRY(co_await operation.apply(replica, std::move(stop)));
  if (!replica.state.executed.contains(replica.state.received)) {
    Target received(replica.state.received);
    [[maybe_unused]] const auto applied = co_await poll_applied(operation, replica, std::move(received), 500ms);
  }
  co_return Result<void>();
}

// Ends with the replica on GTIDs again. After an error, the caller undoes the changes.
Done reconnect_by_position(Operation& operation, Server& replica, const ReplicationChannel& channel,
                           const Result<TransactionSet>& waiting) {
  if (!waiting || !replica.state.executed.contains(*waiting)) {
    CO_TRY(co_await apply_briefly(operation, replica, channel.name));
  }
  Changes changes{mysql::StopThreads{channel.name}};
  CO_TRY(co_await operation.apply(replica, changes));
  mysql::SourceChange same;
  same.channel = channel.name;
  same.source = channel.source;
  same.threads = mysql::ThreadsAfterChange::none;
  if (const auto* stopped = replica.state.channel(channel.name); stopped != nullptr) {
    auto by_position = same;
    by_position.positioning = mysql::Positioning::coordinates;
    by_position.coordinates = stopped->exec_coordinates;
    // The start is a change of its own, so that an undo begins with a stop too.
    changes = {by_position, mysql::StartThreads{channel.name, mysql::ReplicationThreads::receiver}};
    CO_TRY(co_await operation.apply(replica, changes));
  }
  CO_TRY(co_await verify_receiving(operation, replica, channel.name));
  // The stop is sent by itself, so that the write term learns what the relay log held.
  const mysql::Change stop = mysql::StopThreads{channel.name};
  CO_TRY(co_await operation.attempt(replica, stop));
  same.threads = mysql::ThreadsAfterChange::both;
  co_return co_await operation.attempt(replica, same);
}

// With AFTER_SYNC a second waiting commit holds MariaDB's binary log, so nothing more can be logged. A receiver that
// connects by file and position acknowledges all before that position (both tried on 10.11).
Done acknowledge_by_position(Operation& operation, Server& replica, ReplicationChannel channel, std::string logged) {
  // The change deletes the relay log. A replica that is cut off could neither fetch that again nor acknowledge more.
  CO_TRY(co_await replica.read());
  const auto waiting = TransactionSet::parse(Flavour::mariadb, logged);
  const auto& state = replica.state;
  if (waiting && !state.received.contains(*waiting) && !state.executed.contains(state.received)) {
    co_return refusal("{} has not received them", replica.key());
  }
  const auto earlier = replica.journaled.pending;
  const auto done = co_await reconnect_by_position(operation, replica, channel, waiting);
  if (!done) {
    const auto undone = co_await operation.settle(replica);
    if (!undone) {  // so that the journal is kept
      operation.failed(recovery::Step::thaw, Clock::now(), replica.key(), undone.error());
    }
    co_return done;
  }
  replica.journaled.pending = earlier;
  co_return co_await verify_receiving(operation, replica, channel.name);
}

// Changes with each commit that is logged. MariaDB shows no coordinates while its binary log is held.
boost::asio::awaitable<Result<std::string>> read_progress(Server& master) {
  if (master.state.version.is_mariadb()) {
    co_return co_await master.ask(&mysql::ServerControl::read_variable, "gtid_binlog_pos");
  }
  const auto position = co_await master.ask(&mysql::ServerControl::read_log_position);
  co_return position ? Result<std::string>(position->to_string()) : Result<std::string>(position.error());
}

}  // namespace

Done release_stalled_commits(Operation& operation, Server& master, std::size_t ackers, Server& semi_sync_replica) {
  const auto& role = master.state.semi_sync;
  if (!waits_for_replicas(master.state) || ackers < std::max(1U, role.master_wait_for_replica_count) ||
      master.connect_options().model) {
    co_return Result<void>();
  }
  const std::string question =
      "SHOW GLOBAL STATUS WHERE Variable_name LIKE 'Rpl_semi_sync_%_wait_sessions' AND Value <> '0'";
  const auto begun = Clock::now();
  master.read_ahead({.query = question});
  const auto before = co_await read_progress(master);
  if (!before) {
    co_return Result<void>();
  }
  while (Clock::now() < begun + 200ms + time_between(master, semi_sync_replica, Exchange::answer)) {
    const auto waiting = co_await master.ask(&mysql::ServerControl::select, question, question);
    if (!waiting || waiting->empty()) {
      co_return Result<void>();
    }
    co_await pause_for(5ms);
    master.read_ahead({.query = question});
    const auto now = co_await read_progress(master);
    if (!now || *now != *before) {
      co_return Result<void>();
    }
  }
  const auto* const channel = channel_from(operation, semi_sync_replica, master);
  const bool reconnects = role.wait_point == "AFTER_SYNC" && channel != nullptr &&
                          channel->mariadb_using_gtid == "Slave_Pos" && channel->is_replicating();
  auto release = reconnects ? acknowledge_by_position(operation, semi_sync_replica, *channel, *before)
                            : operation.attempt(master, mysql::RequestAcknowledgement(), Clock::now() + 3s);
  const auto done = co_await std::move(release);
  if (!done) {
    co_return refusal("commits on {} wait for acknowledgements that do not come; check its semi-sync replicas: {}",
                      master.key(), text_of(done.error()));
  }
  operation.step(recovery::Step::apply, begun, master.key(), "has got an acknowledgement that was missing");
  co_return done;
}

boost::asio::awaitable<void> release_source(Operation& operation, Server& replica, Server& source) {
  if (!replica.state.semi_sync.replica_status || source.connect_options().model) {
    co_return;
  }
  const auto read = co_await source.read();
  // A restarted MariaDB receiver shows itself as connected before its source counts it (tried on 10.11).
  if (read) {
    const std::function<bool(const ServerState&)> is_counted = std::not_fn(lacks_one_semi_sync_replica);
    const auto deadline = Clock::now() + 1s + time_between(replica, source, Exchange::answer);
    [[maybe_unused]] const auto counted = co_await await_state(operation, source, is_counted, deadline);
  }
  const auto ackers = source.is_read() ? source.state.semi_sync.master_clients : 0;
  const auto done = co_await release_stalled_commits(operation, source, ackers, replica);
  if (!done) {
    operation.report.warnings.push_back(text_of(done.error()));
  }
}

boost::asio::awaitable<void> release_sources(Operation& operation, Server& replica, Changes made) {
  for (const auto& change : made) {
    const auto* const start = std::get_if<mysql::StartThreads>(&change);
    const auto* const channel = start == nullptr ? nullptr : replica.state.channel(start->channel);
    if (channel == nullptr || !is_started(channel->io_thread) || channel->source.is_detached() ||
        !replica.state.semi_sync.replica_enabled) {
      continue;
    }
    auto& source = operation.source_of(*channel);
    const auto read = co_await source.read();
    if (!read || !waits_for_replicas(source.state)) {
      continue;
    }
    const auto receives = co_await verify_receiving(operation, replica, start->channel);
    if (receives) {
      co_await release_source(operation, replica, source);
    } else {
      operation.report.warnings.push_back(
          format("commits on {} may wait for this replica: {}", source.key(), text_of(receives.error())));
    }
  }
}

}  // namespace topology::operations
