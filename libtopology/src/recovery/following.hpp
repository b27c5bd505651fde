// Whether one server can replicate from another, and whether it already does.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "topology/recovery/choice.hpp"

namespace topology::recovery {

// It is a MySQL without gtid_mode=ON.
[[nodiscard]] bool lacks_gtids(const Contender& server);

// A replica reads the binary log of its own or an earlier major version, of its own vendor.
[[nodiscard]] bool can_read_version(const ServerVersion& replica, const ServerVersion& source);
// A replica that writes what it replicates to its own binary log cannot do so in a smaller format than the source's:
// STATEMENT < MIXED < ROW. An unknown format fits.
[[nodiscard]] bool can_log_format(const Contender& replica, const Contender& source);
// Why the source's binary log cannot continue from there, as far as can be known; "" when it can. What the source has
// yet to apply counts as logged. MariaDB says only what was logged last, not what is purged.
[[nodiscard]] std::string find_gap_in_log(const ServerState& source, const TransactionSet& position);

// The server as it will be once it has caught up to these transactions.
[[nodiscard]] Contender caught_up(Contender server, const TransactionSet& transactions);
// Why the replica could not be moved below the source once that has replaced the lost master; "" when it could.
[[nodiscard]] std::string why_cannot_follow(const Contender& replica, const Contender& source, const LostMaster& lost);
// Whether the replica can get the lost master's last transactions by replicating from the source for a moment.
[[nodiscard]] bool can_fetch_from(const Contender& replica, const Contender& source, const LostMaster& lost);

// "MySQL 8.4", "MariaDB 10.11".
[[nodiscard]] std::string name_of(const ServerVersion& version);

// "log_replica_updates" or "log_slave_updates", as the server calls it.
[[nodiscard]] std::string name_of_log_updates(const ServerVersion& version);

[[nodiscard]] bool has_filters(const ServerState& state);
// A source may be known to a replica by another name than to us; its server id or UUID tells.
[[nodiscard]] bool is_from(const ReplicationChannel& channel, const LostMaster& lost);
// The channel from the lost master, or else the first one; null without any.
[[nodiscard]] const ReplicationChannel* source_channel(const ServerState& state, const LostMaster& lost);
// The replication filters of that channel; "" without any.
[[nodiscard]] std::string filters_of(const ServerState& state, const LostMaster& lost);
// Its binary log filters, if the lost master did not have the same; "" otherwise.
[[nodiscard]] std::string own_binlog_filters(const Contender& server, const LostMaster& lost);
// Why what waits in its relay log is out of reach; "" when it can be applied.
[[nodiscard]] std::string why_cannot_apply(const Contender& replica, const LostMaster& lost);
// Whether it is preferred, and an operator has merely stopped it. It may then be started to fetch what it lacks from
// another replica, although MariaDB deletes its relay log for that.
[[nodiscard]] bool may_be_started(const Contender& replica, const LostMaster& lost);
// MariaDB shows no received GTIDs for a channel that replicates by file and position: this says whether its relay log
// holds more than ServerState::received tells.
[[nodiscard]] bool has_uncounted_relay_log(const ServerState& state, const LostMaster& lost);
// Those that replicate from none of the others.
[[nodiscard]] std::vector<const Contender*> direct_replicas(std::span<const Contender* const> servers);
// Whether the server has a source that is neither the lost master nor one of these servers.
[[nodiscard]] bool has_other_source(const ServerState& server, const LostMaster& lost,
                                    std::span<const Contender* const> servers);
// Whether the server receives from the ancestor, directly or through others of these servers.
[[nodiscard]] bool descends_from(const ServerState& server, const InstanceKey& ancestor,
                                 std::span<const Contender* const> servers);

// Those whose state could be read.
[[nodiscard]] std::vector<const Contender*> readable_among(std::span<const Contender> servers);

// The filters of a MySQL master may be unreadable. They are then taken to be those that all its replicas share, unless
// a single replica keeps only some schemas or tables.
[[nodiscard]] bool are_filters_of_master(const std::string& filters, const LostMaster& lost,
                                         std::span<const Contender* const> replicas);
// A reason if the server has filters that the master does not show; else "". Other replicas' filters prove nothing.
[[nodiscard]] std::string doubt_about_filters(const Contender& server, const LostMaster& lost);

}  // namespace topology::recovery
