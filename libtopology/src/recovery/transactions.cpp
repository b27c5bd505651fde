// See the header.
#include "transactions.hpp"

#include <algorithm>
#include <limits>
#include <span>
#include <utility>

namespace topology::recovery {
namespace {

constexpr std::size_t brief_length = 160;

std::uint64_t saturated_sum(std::uint64_t left, std::uint64_t right) {
  return left > std::numeric_limits<std::uint64_t>::max() - right ? std::numeric_limits<std::uint64_t>::max()
                                                                  : left + right;
}

}  // namespace

std::uint64_t sequence_of(const MariadbGtidPosition& state, std::uint32_t domain, std::uint32_t server_id) {
  for (const auto& gtid : gtids_of(state)) {
    if (gtid.domain == domain && gtid.server_id == server_id) {
      return gtid.sequence;
    }
  }
  return 0;
}

std::uint64_t last_before(const MariadbGtid& gtid, const MariadbGtidPosition& state) {
  std::uint64_t last = 0;
  for (const auto& other : gtids_of(state)) {
    if (other.domain == gtid.domain && other.sequence < gtid.sequence) {
      last = std::max(last, other.sequence);
    }
  }
  return last;
}

const MysqlGtidSet& mysql_set(const TransactionSet& set) {
  static const MysqlGtidSet none;
  return set.mysql() == nullptr ? none : *set.mysql();
}

const MariadbGtidPosition& mariadb_position(const TransactionSet& set) {
  static const MariadbGtidPosition none;
  return set.mariadb() == nullptr ? none : *set.mariadb();
}

std::uint64_t count_missing(const TransactionSet& wanted, const TransactionSet& present) {
  const auto missing = wanted.subtracted(present);
  if (missing.mariadb() == nullptr) {
    return missing.count();
  }
  std::uint64_t count = 0;
  for (const auto& gtid : gtids_of(*missing.mariadb())) {
    const auto reached = mariadb_position(present).domain(gtid.domain);
    count = saturated_sum(count, gtid.sequence - (reached ? reached->sequence : 0));
  }
  return count;
}

std::string count_of(std::uint64_t count, std::string_view noun) {
  return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string brief(const TransactionSet& set) {
  auto text = set.to_string();
  if (text.size() > brief_length) {
    text.resize(text.find_last_of(":,", brief_length));
    text += " …";
  }
  return text;
}

std::string describe_missing(const TransactionSet& wanted, const TransactionSet& present) {
  return count_of(count_missing(wanted, present), "transaction") + " (" + brief(wanted.subtracted(present)) + ")";
}

bool has_only_position_in(const ServerState& server, std::uint32_t domain) {
  return server.log_bin && server.log_replica_updates && !server.binlog_state.domain(domain) &&
         mariadb_position(server.executed).domain(domain) == mariadb_position(server.received).domain(domain);
}

TransactionSet originating_on(const ServerState& server, const TransactionSet& set) {
  if (const auto* gtids = set.mysql()) {
    return TransactionSet(gtids->subtracted(gtids->without_uuids(std::span(&server.server_uuid, 1))));
  }
  MariadbGtidPosition own;
  for (const auto& gtid : gtids_of(mariadb_position(set))) {
    if (gtid.server_id == server.server_id) {
      own.add(gtid);
    }
  }
  return TransactionSet(std::move(own));
}

ServerState with_transactions(ServerState server, const TransactionSet& more) {
  server.executed = server.executed.united(more);
  for (const auto& gtid : gtids_of(mariadb_position(more))) {
    server.binlog_state.add(gtid);
  }
  return server;
}

}  // namespace topology::recovery
