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

class MariadbComparison {
 public:
  MariadbComparison(const ServerState& old_master, const ServerState& new_master)
      : old_id_(old_master.server_id), own_(gtids_of(all_known(old_master))), known_(gtids_of(all_known(new_master))) {}

  [[nodiscard]] ExtraTransactions extra() const {
    ExtraTransactions result;
    for (const auto& gtid : own_) {
      const auto known = last_known(gtid);
      if (known >= gtid.sequence || (is_history(gtid) && (gtid.server_id != old_id_ || known == 0))) {
        continue;
      }
      auto first = gtid;
      first.sequence = std::max(known, last_before(gtid)) + 1;
      result.count += gtid.sequence - first.sequence + 1;
      result.ranges.push_back(first == gtid ? gtid.to_string() : first.to_string() + " to " + gtid.to_string());
    }
    return result;
  }

 private:
  // What the new master has of the GTID's server in its domain; 0 when it has nothing.
  [[nodiscard]] std::uint64_t last_known(const MariadbGtid& gtid) const {
    const auto found = std::ranges::find_if(known_, [&](const MariadbGtid& each) {
      return each.domain == gtid.domain && each.server_id == gtid.server_id;
    });
    return found == known_.end() ? 0 : found->sequence;
  }

  // Whether the new master has something that came later on the old one.
  [[nodiscard]] bool is_history(const MariadbGtid& gtid) const {
    return std::ranges::any_of(own_, [&](const MariadbGtid& each) {
      return each.domain == gtid.domain && each.sequence > gtid.sequence && last_known(each) >= each.sequence;
    });
  }

  // The last one of another server before this one: what lies between them was written by the GTID's server.
  [[nodiscard]] std::uint64_t last_before(const MariadbGtid& gtid) const {
    std::uint64_t last = 0;
    for (const auto& each : own_) {
      if (each.domain == gtid.domain && each.sequence < gtid.sequence) {
        last = std::max(last, each.sequence);
      }
    }
    return last;
  }

  std::uint32_t old_id_;
  std::vector<MariadbGtid> own_;
  std::vector<MariadbGtid> known_;
};

}  // namespace

ExtraTransactions find_extra_transactions(const ServerState& old_master, const ServerState& new_master) {
  return old_master.version.is_mariadb() ? MariadbComparison(old_master, new_master).extra()
                                         : extra_on_mysql(old_master, new_master);
}

}  // namespace topology::recovery
