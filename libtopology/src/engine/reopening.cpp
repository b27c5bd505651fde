// Compares the master with its replicas and with its own past.
#include "engine/reopening.hpp"

#include <algorithm>
#include <functional>

#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "engine/guards.hpp"
#include "engine/restart_checks.hpp"
#include "engine/waits.hpp"
#include "engine/write_terms.hpp"
#include "net/try.hpp"
#include "recovery/assessment.hpp"
#include "recovery/transactions.hpp"

namespace topology::operations {
namespace {

bool has_started_receiver(const ServerState& replica) {
  return std::ranges::any_of(replica.channels, is_started, &ReplicationChannel::io_thread);
}

bool is_restarted_semi_sync_replica(const ServerState& replica, const CommitHolders& holders) {
  const auto holder = std::ranges::find(holders.replicas, replica.key, &ReplicaProcess::key);
  return holder != holders.replicas.end() && !is_same_start(holder->started, replica.started);
}

bool has_lost_role(const ServerState& master, const recovery::ReadOnlyMaster& known) {
  return known.semi_sync && is_in_effect(*known.semi_sync, master) != true;
}

// The master still has the rows of the transactions that a RESET MASTER has removed from its logs. The replicas that
// have those GTIDs are in doubt, so none of them could replace it. They receive nothing until it has reached their
// position again, and may have more than their mark shows.
TransactionSet reset_gtids(const Operation& operation, const Server& master, const std::vector<Server*>& replicas) {
  TransactionSet reset;
  for (const auto* replica : replicas) {
    const auto doubt = operation.terms().data_doubt(replica->key());
    if (doubt && doubt->is_from_reset() &&
        !recovery::has_each(recovery::logged_by(master.state), doubt->transactions)) {
      reset = recovery::with_each(recovery::with_each(reset, doubt->transactions),
                                  recovery::originating_on(master.state, replica->state.received));
    }
  }
  return reset;
}

Done enable_replica_role(Operation& operation, Server& replica) {
  const auto channel = replica.state.channels.front();
  if (may_block(replica, channel, Stop::receiver)) {
    co_await read_blocker(replica);
  }
  if (is_blocked(replica, channel, Stop::receiver)) {
    co_return Result<void>();
  }
  mysql::Change role = mysql::SemiSyncReplica{true, channel.name};
  auto done = co_await operation.attempt(replica, std::move(role));
  if (!done || !channel.is_replicating()) {
    co_return done;
  }
  // A replica that is cut off must not prolong the outage.
  const std::function<bool(const ServerState&)> has_ended_attempt = [](const ServerState& state) {
    return std::ranges::count(state.channels, ThreadState::other, &ReplicationChannel::io_thread) == 0;
  };
  const auto deadline =
      Clock::now() + std::chrono::seconds(2) + time_between(replica, operation.source_of(channel), Exchange::receiver);
  const auto ended = co_await await_state(operation, replica, has_ended_attempt, deadline);
  if (ended && *ended) {
    done = co_await verify_receiving(operation, replica, channel.name);
  }
  co_return done;
}

}  // namespace

Done await_restarted_replicas(Operation& operation, Server& master, std::vector<Server*> replicas,
                              const CommitHolders& holders) {
  using namespace std::chrono_literals;
  const auto is_awaited = [&](const Server* replica) {
    const auto& state = replica->state;
    return replica->is_read() && is_restarted_semi_sync_replica(state, holders) && has_started_receiver(state) &&
           !(recovery::receives_from(state, master.state) &&
             state.received.contains(recovery::logged_by(master.state)));
  };
  const auto deadline = Clock::now() + 2s;
  auto read = Result<void>();
  while (read && master.state.read_only && std::ranges::any_of(replicas, is_awaited) && Clock::now() < deadline) {
    co_await pause_for(20ms);
    std::erase_if(replicas, std::not_fn(&Server::is_read));
    co_await operation.read_all(replicas);
    read = co_await master.read();
  }
  co_return read;
}

boost::asio::awaitable<Result<cluster::WriteFacts>> assess_reopening(Operation& operation, Server& master,
                                                                     const std::vector<Server*>& replicas,
                                                                     const recovery::ReadOnlyMaster& known) {
  auto readings = readings_of(operation, master);
  readings.replicas.clear();
  std::vector<InstanceKey> unread;
  for (const auto* replica : replicas) {
    (replica->is_read() ? readings.replicas : unread).push_back(replica->key());
  }
  readings.of = [read = readings.of, key = master.key(),
                 reset = reset_gtids(operation, master, replicas)](const InstanceKey& each) {
    auto reading = read(each);
    if (each == key && reading.state && !reset.empty()) {
      auto& state = *reading.state;
      state.binlog_state = recovery::mariadb_position(recovery::with_each(recovery::logged_by(state), reset));
      state.executed = state.executed.united(reset);
    }
    return reading;
  };
  cluster::OwnPast past{{known.last_seen, known.was_seen_writable}, "", known.holders, known.doubt};
  if (master.state.read_only) {
    past.restart = co_await describe_doubtful_restart(operation, master);
  }
  // A master that has lost its role has restarted. With sync_binlog=1 it has kept all that it acknowledged.
  if (master.state.read_only && past.restart.empty() && known.rules.needs_proof && !unread.empty() &&
      has_lost_role(master.state, known)) {
    CO_TRY_ASSIGN(const auto syncs, co_await master.ask(&mysql::ServerControl::read_variable, "sync_binlog"));
    if (syncs != "1") {
      past.restart = format("has restarted without sync_binlog=1, and cannot be compared with {}", join(unread, ", "));
    }
  }
  co_return assess_writes(readings, past, cluster::UnreachableServer());
}

Done restore_roles(Operation& operation, Server& master, const std::vector<Server*>& replicas,
                   const recovery::ReadOnlyMaster& known) {
  const auto count =
      known.semi_sync ? known.semi_sync->wait_for_replica_count : guaranteed_copies(master.state.semi_sync);
  // With both threads stopped, MariaDB would delete the relay log.
  auto receiving = replicas;
  std::erase_if(receiving, [&](const Server* each) {
    const auto* const channel = each->state.channels.size() == 1 ? &each->state.channels.front() : nullptr;
    return channel == nullptr || !is_started(channel->io_thread) || !is_started(channel->sql_thread) ||
           known_name(operation, channel->source) != master.key();
  });
  std::vector<Done> parts;
  for (auto* replica : replicas_to_enlist(operation, master, receiving, count)) {
    parts.push_back(enable_replica_role(operation, *replica));
  }
  [[maybe_unused]] const auto enlisted = co_await all_of(std::move(parts));  // a repair tries again

  const auto will_acknowledge = [](const Server* each) {
    return each->is_read() && each->state.semi_sync.replica_enabled && has_started_receiver(each->state);
  };
  const auto ackers = static_cast<std::uint32_t>(std::ranges::count_if(replicas, will_acknowledge));
  const auto term = term_of(operation, master);
  // As after a failover, a new writer waits only for the replicas that it has.
  const bool is_successor = term && term->writer != master.key();
  const bool can_commit =
      master.state.semi_sync.available && !master.state.lacks_semi_sync_source && ackers >= (is_successor ? 1 : count);
  const bool must_wait = !is_successor && known.rules.needs_proof && (!term || term->holders.wait_count > 0);
  auto done = Result<void>();
  if (has_lost_role(master.state, known) && (can_commit || must_wait)) {
    auto role = *known.semi_sync;
    role.wait_for_replica_count = is_successor ? std::min(count, ackers) : count;
    mysql::Change change = std::move(role);
    done = co_await operation.attempt(master, std::move(change));
  }
  co_return done;
}

Done store_reopening(Operation& operation, Server& master, const std::vector<Server*>& replicas,
                     const recovery::ReadOnlyMaster& known) {
  auto open = opening_of(master, replicas);
  open.executed = open.executed.united(reset_gtids(operation, master, replicas));
  open.is_forced = operation.request.allows(Refusal::data_loss);
  if (const auto term = term_of(operation, master); term && operation.row != nullptr) {
    open.revoked = term->writer;  // by check_abandoned_commits()
  }
  if (!master.state.version.is_mariadb() && (known.rules.needs_proof || needs_proof(operation, master))) {
    const bool excludes_shutdown = co_await has_log_ending_in_commit(master);
    open.may_have_released = !excludes_shutdown;
  }
  recovery::TermEvent event = std::move(open);
  co_return co_await change_term(operation, master, std::move(event));
}

}  // namespace topology::operations
