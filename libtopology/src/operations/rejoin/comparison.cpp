// Texts and refusals of rejoining.
#include "operations/rejoin/comparison.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "recovery/transactions.hpp"
#include "topology/refusal.hpp"

namespace topology::recovery {
namespace {

constexpr std::size_t most_ranges = 10;  // that a message names

std::string listed(const ExtraTransactions& extra) {
  std::string text;
  for (std::size_t i = 0; i < std::min(extra.ranges.size(), most_ranges); ++i) {
    text += (i == 0 ? "" : ", ") + extra.ranges[i];
  }
  return text + (extra.ranges.size() > most_ranges ? " …" : "");
}

Error refused(std::string text) {
  return make_error(Errc::unsupported, std::move(text));
}

}  // namespace

const ReplicationChannel* channel_from(const ServerState& replica, const ServerState& source) noexcept {
  const auto found = std::ranges::find_if(replica.channels, [&](const ReplicationChannel& channel) {
    return channel.source == source.key ||
           (channel.source_server_id != 0 && channel.source_server_id == source.server_id);
  });
  return found == replica.channels.end() ? nullptr : &*found;
}

std::optional<Error> find_role_obstacle(const ServerState& old_master, const ServerState& new_master) {
  const auto old_name = old_master.key.to_string();
  const auto new_name = new_master.key.to_string();
  const auto* reverse = channel_from(new_master, old_master);
  if (reverse != nullptr && is_started(reverse->io_thread)) {
    return refused(new_name + " replicates from " + old_name + ", which is its master");
  }
  if (!old_master.outside_channels.empty()) {
    return refused(old_name + " still has a channel from " + old_master.outside_channels.front().source.to_string() +
                   "; use repair");
  }
  if (old_master.version.is_mariadb() != new_master.version.is_mariadb()) {
    return refused(old_name + " and " + new_name + " are of different vendors");
  }
  return std::nullopt;
}

std::optional<Error> find_obstacle(const ServerState& old_master, const ServerState& new_master) {
  if (auto obstacle = find_role_obstacle(old_master, new_master)) {
    return obstacle;
  }
  const bool is_mariadb = old_master.version.is_mariadb();
  // A MariaDB cluster may have failed over before its first transaction.
  const auto is_own = [&](const MariadbGtid& gtid) { return gtid.server_id == new_master.server_id; };
  const bool was_empty = is_mariadb && old_master.log_bin && new_master.log_bin && old_master.binlog_state.empty() &&
                         std::ranges::all_of(gtids_of(new_master.binlog_state), is_own);
  for (const auto* state : {&old_master, &new_master}) {
    if (!was_empty && (is_mariadb ? state->binlog_state.empty() : state->executed.empty())) {
      auto error = refused(state->key.to_string() + " has no GTIDs, so its transactions cannot be compared");
      // After RESET MASTER, nothing shows from where the old master would continue. Only a copy brings it back.
      error.refusal = state == &old_master ? info(Refusal::purged_logs).name : "";
      return error;
    }
  }
  return std::nullopt;
}

std::string list_extra(const ServerState& server, const ServerState& new_master, const ExtraTransactions& extra) {
  return server.key.to_string() + " has " + count_of(extra.count, "transaction") + " that " +
         new_master.key.to_string() + " lacks: " + listed(extra) + ". Save what is needed of them, then use rebuild";
}

std::string statement_with_account(const ServerVersion& version, const InstanceKey& source) {
  const bool new_words = version.has_replica_words();
  const std::string prefix = new_words ? "SOURCE_" : "MASTER_";
  return std::string(new_words ? "CHANGE REPLICATION SOURCE TO " : "CHANGE MASTER TO ") + prefix + "HOST = '" +
         source.hostname + "', " + prefix + "PORT = " + std::to_string(source.port) + ", " + prefix + "USER = '…', " +
         prefix + "PASSWORD = '…'";
}

}  // namespace topology::recovery
