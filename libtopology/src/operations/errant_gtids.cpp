// Finds and repairs transactions of a MySQL replica that its sources do not have.
#include "control/rewind_statements.hpp"
#include "engine/server_queries.hpp"
#include "net/try.hpp"
#include "operations/checks.hpp"
#include "operations/functions.hpp"

namespace topology::operations {

namespace {

using mysql::ServerControl;

// The sources are read after the replica, so that nothing counts which they merely logged later. A co-master's own
// transactions are not errant either: its partner may only lag.
boost::asio::awaitable<Result<TransactionSet>> read_errant(Operation& operation, Server& replica) {
  if (replica.state.version.is_mariadb() || !can_use_gtid(replica) || replica.state.channels.empty()) {
    co_return refusal("{} is not a MySQL replica with GTIDs", replica.key());
  }
  auto errant = replica.state.executed;
  const auto channels = replica.state.channels;
  const auto index = operation.topology->find(replica.key());
  auto upstream = index ? operation.topology->ancestry_uuids(*index) : std::vector<std::string>();
  std::erase(upstream, replica.state.server_uuid);
  for (const auto& channel : channels) {
    auto& source = operation.source_of(channel);
    CO_TRY(co_await source.read());
    errant = errant.subtracted(source.state.executed);
    if (channel_from(operation, source, replica) != nullptr) {
      upstream.push_back(replica.state.server_uuid);
    }
  }
  errant = errant.mysql() == nullptr ? errant : TransactionSet(errant.mysql()->without_uuids(upstream));
  if (errant.empty()) {
    co_return refusal("{} will not operate on {}, which has no errant transactions", operation.row->name,
                      replica.key());
  }
  co_return errant;
}

}  // namespace

Done reset_errant_gtids(Operation& operation, Server& replica) {
  CO_TRY_ASSIGN(auto errant, co_await read_errant(operation, replica));
  if (!operation.replicas_of(replica.key()).empty() || !replica.state.read_only) {
    co_return replica.state.read_only
        ? refusal("{} has replicas, which need its binary logs; move them away first", replica.key())
        : refusal("{} is writable; use set-read-only first", replica.key());
  }
  Changes stop;
  Changes changes;
  for (const auto& channel : replica.state.channels) {
    stop.emplace_back(mysql::StopThreads{channel.name});
    std::ranges::move(mysql::start_as_before(channel), std::back_inserter(changes));
  }
  auto done = co_await operation.apply(replica, std::move(stop));
  if (!done) {
    co_return done;
  }
  // Without the right to set gtid_purged the reset would leave it with no GTIDs at all.
  const auto missing = co_await replica.ask(&ServerControl::missing_grants);
  if (!missing || !missing->empty()) {
    co_return !missing ? missing.error()
                       : refusal("privileges are missing on {}: {}", replica.key(), join(*missing, "; "));
  }
  const auto kept = replica.state.executed.subtracted(errant);
  const auto question = mysql::grants_query();
  CO_TRY_ASSIGN(const auto grants, co_await select_rows(replica, question));
  if (const auto privilege = mysql::missing_reset_privilege(grants, kept); !privilege.empty()) {
    co_return refusal("the topology account needs {} on {} to keep its tagged GTIDs", privilege, replica.key());
  }
  changes.insert(changes.begin(), mysql::ResetGtids{kept});
  done = co_await operation.commit(replica, std::move(changes));
  co_return done;
}

Done inject_errant_gtids(Operation& operation, Server& replica) {
  constexpr std::uint64_t most_transactions = 10'000;
  CO_TRY_ASSIGN(const auto errant, co_await read_errant(operation, replica));
  const auto& topology = *operation.topology;
  const auto index = topology.find(replica.key());
  const auto writable = index ? topology.writable_master(topology.cluster_of(topology.node(*index))) : std::nullopt;
  if (!writable || errant.count() > most_transactions) {
    co_return writable ? refusal("{} has {} errant transactions, more than {}; rebuild it", replica.key(),
                                 errant.count(), most_transactions)
                       : refusal("the cluster of {} has no writable master", replica.key());
  }
  auto& master = operation.server(topology.node(*writable).key());
  CO_TRY(co_await master.read());
  if (master.state.read_only) {
    co_return refusal("{} is read-only", master.key());
  }
  // In parts, so that each ends within the statement timeout although every commit may wait for a disk or a replica.
  constexpr std::uint64_t part = 100;
  Changes changes;
  for (const auto& [source, intervals] : errant.mysql()->sources()) {
    for (const auto& interval : intervals) {
      for (auto first = interval.first; first <= interval.last; first += part) {
        MysqlGtidSet some;
        some.add(source, {first, std::min(interval.last, first + part - 1)});
        changes.emplace_back(mysql::InjectEmpty{TransactionSet(std::move(some))});
      }
    }
  }
  operation.report.message = format("Have injected {} transactions on cluster master {}", errant.count(), master.key());
  CO_TRY(co_await operation.commit(master, std::move(changes)));
  const auto read = co_await replica.read();
  const auto later = co_await read_errant(operation, replica);
  auto& warnings = operation.report.warnings;
  warnings.push_back(format("only the GTIDs are repaired: the rows of {} may still differ from those of {}",
                            replica.key(), master.key()));
  if (read && later && !errant.contains(*later)) {
    warnings.push_back(format("{} is still written to: it has got {} meanwhile; turn super_read_only on", replica.key(),
                              later->subtracted(errant)));
  }
  co_return Result<void>();
}

// Each binary log begins with the set of all earlier ones.
Done locate_errant_gtids(Operation& operation, Server& replica) {
  auto errant = co_await read_errant(operation, replica);
  const auto files = co_await replica.ask(&ServerControl::read_binary_logs);
  if (!errant || !files) {
    co_return !errant ? errant.error() : files.error();
  }
  if (replica.state.purged.contains(*errant)) {
    co_return refusal("{} has purged the binary logs with its errant transactions {}", replica.key(), *errant);
  }
  auto left = errant->subtracted(replica.state.purged);
  for (std::size_t at = 0; at < files->size() && !left.empty(); ++at) {
    auto logged = replica.state.executed;
    if (at + 1 < files->size()) {
      CO_TRY_ASSIGN(const auto previous, co_await replica.ask(&ServerControl::read_logged_before, (*files)[at + 1]));
      logged = previous;
    }
    if (auto rest = left.subtracted(logged); rest != left) {
      operation.report.lines.push_back((*files)[at]);
      left = std::move(rest);
    }
  }
  co_return Result<void>();
}

}  // namespace topology::operations
