// Compares the master with its replicas and with its own past.
#include "engine/reopening.hpp"

#include <algorithm>

#include "recovery/assessment.hpp"

namespace topology::operations {
namespace {

Changes restore_source_role(const ServerState& master, std::span<const ServerState* const> replicas,
                            const recovery::ReadOnlyMaster& known) {
  const auto will_acknowledge = [](const ServerState* replica) {
    return replica->semi_sync.replica_enabled &&
           std::ranges::any_of(replica->channels, is_started, &ReplicationChannel::io_thread);
  };
  if (!known.semi_sync || is_in_effect(*known.semi_sync, master) == true) {
    return {};
  }
  const bool can_commit = master.semi_sync.available && !master.lacks_semi_sync_source &&
                          std::ranges::count_if(replicas, will_acknowledge) >= known.semi_sync->wait_for_replica_count;
  return can_commit || known.durability == Durability::wait ? Changes{*known.semi_sync} : Changes();
}

}  // namespace

boost::asio::awaitable<Reopening> assess_reopening(Server& master, const std::vector<Server*>& replicas,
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
    if (!syncs || *syncs != "1") {
      facts.lost_history =
          format("has restarted without sync_binlog=1, and cannot be compared with {}", join(unread, ", "));
    }
  }
  co_return reopening;
}

}  // namespace topology::operations
