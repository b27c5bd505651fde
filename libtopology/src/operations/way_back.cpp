// Decides whether an undo moves a replica back to its former source. See Operation::check_undo.
#include <algorithm>

#include "engine/write_terms.hpp"
#include "operations/functions.hpp"

namespace topology::operations {

namespace {

// The pending inverse of a move after which both threads have been started.
std::optional<mysql::SourceChange> find_way_back(const Server& replica) {
  for (const auto& change : replica.journaled.pending) {
    const auto* const back = std::get_if<mysql::SourceChange>(&change);
    const auto* const now = back == nullptr ? nullptr : replica.state.channel(back->channel);
    if (now != nullptr && now->source != back->source && is_started(now->io_thread) && is_started(now->sql_thread)) {
      return *back;
    }
  }
  return std::nullopt;
}

}  // namespace

// The writer's commits may depend on the replica by now, and an old master is no place to return to. Nor is a MariaDB
// replica that is behind, which would turn it away with error 1236.
Done keep_completed_move(Operation& operation, Server& replica) {
  const auto back = find_way_back(replica);
  if (!back) {
    co_return Result<void>();
  }
  const auto now = *replica.state.channel(back->channel);
  const bool has_connected = now.is_replicating() || (now.uses_gtid() && !now.read_coordinates.file.empty());
  const auto& source = operation.source_of(now);
  auto& former = operation.server(known_name(operation, back->source));
  bool stays = is_writer(operation, source) && (has_connected || operation.terms().is_old_master(former.key()));
  if (!stays && has_connected && now.uses_mariadb_gtid() && former.instance && former.instance->is_replica()) {
    const auto read = co_await former.read();
    const auto received = TransactionSet::parse(Flavour::mariadb, now.retrieved_gtid_set);
    stays = !read || (received && !transactions_of(former).contains(*received));
  }
  if (stays) {
    operation.keep(replica);
  }
  co_return Result<void>();
}

// A replica that has been moved below the candidate stays there while the old master does not answer: a failover needs
// it as a semi-sync replica, and would not find it below either server while it is on its way. Once the candidate
// takes writes, the replica stays in any case: it may be ahead of the old master.
Done check_way_back(Operation& operation, Server& replica) {
  auto& master = operation.server(operation.request.instance);
  const bool is_open = operation.takeover && operation.takeover->is_open;
  const auto follows = [&](const ReplicationChannel& now) {
    const auto& source = operation.source_of(now);
    const bool receives = is_open && source.has_failed() ? is_started(now.io_thread)
                                                         : now.io_thread == ThreadState::running && !source.is_lost();
    return receives && (is_started(now.sql_thread) || (is_open && now.uses_gtid()));
  };
  const auto returns = [&](const mysql::Change& change) {
    const auto* const back = std::get_if<mysql::SourceChange>(&change);
    const auto* const now = back == nullptr ? nullptr : replica.state.channel(back->channel);
    return now != nullptr && operation.options.resolve(back->source) == master.key() &&
           &operation.source_of(*now) != &master && follows(*now);
  };
  const bool is_moved = std::ranges::any_of(replica.journaled.pending, returns);
  if (is_moved && is_open) {
    operation.keep(replica);
  }
  if (operation.takeover || !is_moved) {
    co_return Result<void>();
  }
  const auto read = co_await master.read();
  co_return read ? read : refusal("{} is not moved back while {} does not answer", replica.key(), master.key());
}

}  // namespace topology::operations
