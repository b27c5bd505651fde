// Compares MySQL's GTID sets exactly, and MariaDB's GTIDs by the last sequence number of their server.
#include "recovery/destroyed.hpp"

#include <algorithm>

#include "core/message_text.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {
namespace {

// The last transaction that the server has from the same origin in the same domain; 0 if it has none.
std::uint64_t last_like(const MariadbGtid& gtid, const ServerState& server) {
  const auto last_in = [&](const MariadbGtidPosition& state) {
    return sequence_of(state, gtid.domain, gtid.server_id);
  };
  return std::max({last_in(server.binlog_state), last_in(mariadb_position(server.executed)),
                   last_in(mariadb_position(server.received))});
}

}  // namespace

TransactionSet own_extra_gtids(const ServerState& server, const ServerState& master) {
  if (!server.version.is_mariadb()) {
    return originating_on(server, server.executed.subtracted(master.executed));
  }
  const auto logged = gtids_of(server.binlog_state);
  MariadbGtidPosition firsts;
  for (const auto& own : logged) {
    auto shared = last_like(own, master);
    if (own.server_id != server.server_id || shared >= own.sequence) {
      continue;
    }
    for (const auto& other : logged) {
      if (other.domain == own.domain && other.sequence < own.sequence && last_like(other, master) >= other.sequence) {
        shared = std::max(shared, other.sequence);
      }
    }
    firsts.add({own.domain, own.server_id, shared + 1});
  }
  return TransactionSet(std::move(firsts));
}

bool has_any_of(const ServerState& server, const DestroyedGtids& destroyed) {
  if (const auto* const gtids = destroyed.gtids.mysql()) {
    return gtids->intersects(mysql_set(server.executed)) || gtids->intersects(mysql_set(server.received));
  }
  return std::ranges::any_of(gtids_of(mariadb_position(destroyed.gtids)),
                             [&](const MariadbGtid& first) { return last_like(first, server) >= first.sequence; });
}

const DestroyedGtids* find_destroyed(const ServerState& server, std::span<const DestroyedGtids> entries) {
  const bool forgets = server.version.is_mariadb() && !(server.log_bin && server.log_replica_updates);
  const auto found = std::ranges::find_if(
      entries, [&](const DestroyedGtids& each) { return (forgets && each.was_seen) || has_any_of(server, each); });
  return found == entries.end() ? nullptr : &*found;
}

std::string describe(const DestroyedGtids& destroyed) {
  return format("has GTIDs that the rebuild of {} has destroyed ({}{}), so its data may differ", destroyed.origin,
                destroyed.gtids.mariadb() == nullptr ? "" : "from ", brief(destroyed.gtids));
}

}  // namespace topology::recovery
