// Compares the master with its replicas and with its own past.
#include "engine/reopening.hpp"

#include <algorithm>
#include <functional>

#include "core/pause.hpp"
#include "core/server_start.hpp"
#include "recovery/assessment.hpp"
#include "recovery/durability_proof.hpp"

namespace topology::operations {
namespace {

bool will_acknowledge(const ServerState* replica) {
  return replica->semi_sync.replica_enabled &&
         std::ranges::any_of(replica->channels, is_started, &ReplicationChannel::io_thread);
}

bool acknowledges(const ServerState& replica, const ServerState& master) {
  return replica.semi_sync.replica_status && recovery::receives_from(replica, master);
}

bool is_restarted_holder(const ServerState& replica, const CommitHolders& holders) {
  const auto holder = std::ranges::find(holders.replicas, replica.key, &ReplicaProcess::key);
  return holder != holders.replicas.end() && !is_same_start(holder->started, replica.started);
}

// A read-only master acknowledges nothing, so its log covers all that the former processes had received.
CommitHolders renewed(CommitHolders holders, const ServerState& master, std::span<const ServerState* const> replicas) {
  const auto count = master.semi_sync.bypass_count();  // a restart has reset it
  if (std::exchange(holders.released_at_shutdown, false) || (count > 0 && holders.bypass_count != count)) {
    holders.baseline = holders.baseline.united(recovery::logged_by(master));
  }
  holders.bypass_count = count;
  for (const auto* replica : replicas) {
    const bool has_connected =
        recovery::receives_from(*replica, master) || recovery::has_relay_log(*replica, {master.key, nullptr, {}});
    if (has_connected) {
      std::erase(holders.in_baseline, replica->key);
    }
    const auto holder = std::ranges::find(holders.replicas, replica->key, &ReplicaProcess::key);
    if (holder == holders.replicas.end()) {
      if (acknowledges(*replica, master)) {
        holders.replicas.push_back({replica->key, replica->started});
      }
    } else if (!is_same_start(holder->started, replica->started)) {
      holder->started = replica->started;
      holders.baseline = holders.baseline.united(recovery::logged_by(master));
      if (!has_connected && !holders.is_in_baseline(replica->key)) {
        holders.in_baseline.push_back(replica->key);
      }
    }
  }
  return holders;
}

Changes restore_source_role(const ServerState& master, std::span<const ServerState* const> replicas,
                            const recovery::ReadOnlyMaster& known) {
  if (!known.semi_sync || is_in_effect(*known.semi_sync, master) == true) {
    return {};
  }
  const bool can_commit = master.semi_sync.available && !master.lacks_semi_sync_source &&
                          std::ranges::count_if(replicas, will_acknowledge) >= known.semi_sync->wait_for_replica_count;
  return can_commit || known.durability == Durability::wait ? Changes{*known.semi_sync} : Changes();
}

}  // namespace

Done await_restarted_holders(Operation& operation, Server& master, std::vector<Server*> replicas,
                             const CommitHolders& holders) {
  using namespace std::chrono_literals;
  const auto is_awaited = [&](const Server* replica) {
    const auto& state = replica->state;
    return replica->is_read() && is_restarted_holder(state, holders) && will_acknowledge(&state) &&
           !(acknowledges(state, master.state) && state.received.contains(recovery::logged_by(master.state)));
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

boost::asio::awaitable<Result<Reopening>> assess_reopening(Server& master, const std::vector<Server*>& replicas,
                                                           const recovery::ReadOnlyMaster& known) {
  Reopening reopening;
  auto& facts = reopening.facts;
  std::vector<const ServerState*> read;
  std::vector<InstanceKey> unread;
  for (const auto* replica : replicas) {
    if (!replica->is_read()) {
      unread.push_back(replica->key());
      continue;
    }
    read.push_back(&replica->state);
    if (recovery::acts_as_master(replica->state)) {
      facts.other_writers.push_back(replica->key());
    }
  }
  if (!master.state.read_only) {
    co_return reopening;
  }
  facts.lost_history = recovery::describe_lost_history(master.state, read, {known.last_seen, known.was_seen_writable});
  reopening.first = restore_source_role(master.state, read, known);
  // A master that has lost its role has restarted. With sync_binlog=1 it has kept all that it acknowledged.
  if (facts.lost_history.empty() && known.durability == Durability::wait && !unread.empty() &&
      !reopening.first.empty()) {
    const auto syncs = co_await master.ask(&mysql::ServerControl::read_variable, "sync_binlog");
    if (!syncs) {
      co_return syncs.error();
    }
    if (*syncs != "1") {
      facts.lost_history =
          format("has restarted without sync_binlog=1, and cannot be compared with {}", join(unread, ", "));
    }
  }
  if (facts.lost_history.empty() && known.holders.wait_count > 0) {
    reopening.holders = renewed(known.holders, master.state, read);
  }
  co_return reopening;
}

}  // namespace topology::operations
