// MariaDB logs nothing for a skipped transaction. On MySQL, an empty transaction takes its place, and has the replica's
// server_id (MySQL Reference Manual, "Skipping Transactions").
#include "policy/log_continuity.hpp"

#include <algorithm>

#include "recovery/errant_events.hpp"
#include "recovery/transactions.hpp"

namespace topology::supervisor {

using recovery::mariadb_position;

LogContinuity::LogContinuity(const ServerState& replica, TransactionSet applied, std::optional<TransactionSet> before)
    : flavour_(replica.version.flavour),
      server_id_(replica.server_id),
      applied_(std::move(applied)),
      begins_with_file_(!before) {
  if (before) {
    begin_after(*before);
  }
}

// After a crash, the log may also be ahead of the rows, so that the applier logs transactions a second time.
void LogContinuity::begin_after(const TransactionSet& position) {
  before_ = position;
  for (const auto& gtid : gtids_of(mariadb_position(applied_))) {
    if (begins_with_file_ || logged_before_start(gtid) < gtid.sequence) {
      open_domains_.insert(gtid.domain);
    }
  }
}

std::uint64_t LogContinuity::logged_before_start(const MariadbGtid& gtid) const {
  return recovery::sequence_of(mariadb_position(*before_), gtid.domain, gtid.server_id);
}

void LogContinuity::take_mariadb(const MariadbGtid& gtid) {
  const auto& before = mariadb_position(*before_);
  const auto last = before.domain(gtid.domain).value_or(MariadbGtid()).sequence;
  if (gtid.server_id == server_id_ || (!begins_with_file_ && gtid.sequence <= last) ||
      open_domains_.erase(gtid.domain) == 0) {
    return;
  }
  const auto precedes = [&](const MariadbGtid& each) {
    return each.domain == gtid.domain && each.sequence + 1 == gtid.sequence;
  };
  if ((last != 0 || gtid.sequence != 1) && std::ranges::none_of(gtids_of(before), precedes)) {
    MariadbGtidPosition complete;
    complete.add({gtid.domain, gtid.server_id, std::max(last, gtid.sequence - 1)});
    gap_ = gap_.united(TransactionSet(std::move(complete)));
  }
}

bool LogContinuity::take(const mysql::LogEvent& event) {
  const auto gtid = recovery::gtid_of(event, flavour_);
  if (const auto logged = before_ ? std::nullopt : recovery::logged_before(event, flavour_)) {
    begin_after(*logged);
  }
  if (!before_ || !gtid || gtid->empty()) {
    return true;
  }
  if (flavour_ == Flavour::mariadb) {
    take_mariadb(gtids_of(mariadb_position(*gtid)).front());
    return !open_domains_.empty();
  }
  if (before_->contains(*gtid) || !applied_.contains(*gtid)) {
    return true;
  }
  gap_ = event.server_id == server_id_ ? *gtid : gap_;
  return false;
}

TransactionSet LogContinuity::gap() const {
  if (!before_) {
    return applied_;
  }
  MariadbGtidPosition unlogged;
  for (const auto& gtid : gtids_of(mariadb_position(applied_))) {
    if (const auto logged = logged_before_start(gtid); open_domains_.contains(gtid.domain) && logged != gtid.sequence) {
      unlogged.add({gtid.domain, gtid.server_id, std::max(logged, gtid.sequence)});
    }
  }
  return gap_.united(TransactionSet(std::move(unlogged)));
}

}  // namespace topology::supervisor
