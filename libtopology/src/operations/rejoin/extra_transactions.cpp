// Compares what two masters of one cluster have written.
#include <algorithm>

#include "recovery/transactions.hpp"
#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {
namespace {

// One range for each interval: "uuid:5-7", "uuid:tag:9".
ExtraTransactions extra_on_mysql(const ServerState& old_master, const ServerState& new_master) {
  const auto extra = mysql_set(old_master.executed).subtracted(mysql_set(new_master.executed));
  ExtraTransactions result;
  result.count = extra.count();
  for (const auto& [source, intervals] : extra.sources()) {
    const auto name = source.uuid + ":" + (source.tag.empty() ? "" : source.tag + ":");
    for (const auto& interval : intervals) {
      const auto last = interval.last == interval.first ? "" : "-" + std::to_string(interval.last);
      result.ranges.push_back(name + std::to_string(interval.first) + last);
    }
  }
  return result;
}

// The last transaction of each server in each domain that the server wrote, applied or was made with.
MariadbGtidPosition all_known(const ServerState& state) {
  auto known = state.binlog_state;
  for (const auto& gtid : gtids_of(mariadb_position(state.executed))) {
    known.add(gtid);
  }
  return known;
}

ExtraTransactions extra_on_mariadb(const ServerState& old_master, const ServerState& new_master) {
  const auto old_state = all_known(old_master);
  const auto new_state = all_known(new_master);
  const auto own = gtids_of(old_state);
  const auto last_known = [&](const MariadbGtid& gtid) { return sequence_of(new_state, gtid.domain, gtid.server_id); };
  // Whether the new master has something that came later on the old one.
  const auto is_history = [&](const MariadbGtid& gtid) {
    return std::ranges::any_of(own, [&](const MariadbGtid& each) {
      return each.domain == gtid.domain && each.sequence > gtid.sequence && last_known(each) >= each.sequence;
    });
  };

  ExtraTransactions result;
  for (const auto& gtid : own) {
    const auto known = last_known(gtid);
    // A domain that is only in gtid_slave_pos is left from long ago: no binary log has a transaction of it.
    const bool is_stale = old_master.log_replica_updates && !old_master.binlog_state.empty() &&
                          !old_master.binlog_state.domain(gtid.domain) && !new_master.binlog_state.domain(gtid.domain);
    if (is_stale || known >= gtid.sequence ||
        (is_history(gtid) && (gtid.server_id != old_master.server_id || known == 0))) {
      continue;
    }
    auto first = gtid;  // only the last one is known if shared transactions follow it
    first.sequence = is_history(gtid) ? gtid.sequence : std::max(known, last_before(gtid, old_state)) + 1;
    result.count += gtid.sequence - first.sequence + 1;
    result.ranges.push_back(first == gtid ? gtid.to_string() : first.to_string() + " to " + gtid.to_string());
  }
  return result;
}

}  // namespace

ExtraTransactions find_extra_transactions(const ServerState& old_master, const ServerState& new_master) {
  return old_master.version.is_mariadb() ? extra_on_mariadb(old_master, new_master)
                                         : extra_on_mysql(old_master, new_master);
}

}  // namespace topology::recovery
