// A stored mark comes first. What has happened since the last examination is judged by the server's present state.
#include "recovery/doubt.hpp"

#include <algorithm>

#include "core/server_start.hpp"
#include "recovery/assessment.hpp"
#include "recovery/destroyed.hpp"
#include "recovery/transactions.hpp"

namespace topology::recovery {

std::string doubt_about_data(const Contender& server) {
  if (!server.doubt.empty()) {
    return server.doubt;
  }
  if (server.unflushed_process && !is_same_start(*server.unflushed_process, server.state.started)) {
    return "has restarted after it ran without flushing each commit, and has not been examined yet";
  }
  if (!server.state.channels.empty() && !server.state.received.contains(server.log_gap)) {
    return "has lost transactions in a crash, and has not received them again: " + brief(server.log_gap);
  }
  const auto* const probed = server.instance == nullptr ? nullptr : server.instance->primary_channel();
  if (const auto* const now = probed == nullptr ? nullptr : server.state.channel(probed->name);
      now != nullptr && !probed->filters.empty() && !now->has_filters) {
    return "had replication filters at its last probe (" + probed->filters + "), so it may lack rows";
  }
  const auto* const destroyed = find_destroyed(server.state, server.may_hold);
  return destroyed == nullptr ? "" : describe(*destroyed);
}

bool has_each(const TransactionSet& set, const TransactionSet& transactions) {
  if (transactions.mariadb() == nullptr) {
    return set.contains(transactions);
  }
  return std::ranges::all_of(gtids_of(*transactions.mariadb()), [&](const MariadbGtid& gtid) {
    return sequence_of(mariadb_position(set), gtid.domain, gtid.server_id) >= gtid.sequence;
  });
}

TransactionSet with_each(const TransactionSet& set, const TransactionSet& transactions) {
  if (transactions.mariadb() == nullptr) {
    return set.united(transactions);
  }
  auto all = mariadb_position(set);
  std::ranges::for_each(gtids_of(*transactions.mariadb()), [&](const MariadbGtid& gtid) { all.add(gtid); });
  return TransactionSet(std::move(all));
}

TransactionSet own_missing(const ServerState& server, const ServerState& master) {
  return originating_on(server, logged_by(master)).subtracted(server.executed.united(logged_by(server)));
}

TransactionSet history_of(const Instance& master, std::uint32_t writer) {
  auto history = logged_by(observed_state(master));
  const auto applied = MariadbGtidPosition::parse(master.gtid_slave_pos);
  MariadbGtidPosition unlogged;
  for (const auto& gtid : gtids_of(applied ? *applied : MariadbGtidPosition())) {
    if (!master.log_replica_updates ||
        sequence_of(mariadb_position(history), gtid.domain, gtid.server_id) < gtid.sequence) {
      unlogged.add({gtid.domain, writer, gtid.sequence});
    }
  }
  return unlogged.empty() ? history : with_each(history, TransactionSet(std::move(unlogged)));
}

bool are_harmless(const TransactionSet& errant, const Contender& server) {
  return has_each(
      server.has_local_tables ? with_each(server.harmless, originating_on(server.state, errant)) : server.harmless,
      errant);
}

// A server that has taken the master's place already writes as the master.
std::string doubt_about_successor(const Contender& server, const LostMaster& master,
                                  std::span<const Contender> replicas) {
  auto doubt = doubt_about_data(server);
  if (!doubt.empty() || server.is_made_writable() || server.state.channels.empty()) {
    return doubt;
  }
  const auto errant = errant_in(server, master, replicas);
  return are_harmless(errant, server) ? ""
                                      : "has transactions that " + master.key.to_string() + " never had (" +
                                            brief(errant) + "), so its data may differ";
}

}  // namespace topology::recovery
