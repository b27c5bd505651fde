// Counts and names the transactions in which servers differ.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/gtid_list.hpp"
#include "topology/server_state.hpp"
#include "topology/transaction_set.hpp"

namespace topology::recovery {

using topology::gtids_of;

// The last transaction of one server in one domain; 0 when there is none.
[[nodiscard]] std::uint64_t sequence_of(const MariadbGtidPosition& state, std::uint32_t domain,
                                        std::uint32_t server_id);
// The last transaction of other servers before this one: what lies between them was written by its server.
[[nodiscard]] std::uint64_t last_before(const MariadbGtid& gtid, const MariadbGtidPosition& state);

// The set in one vendor's form; the empty one when it is of the other vendor.
[[nodiscard]] const MysqlGtidSet& mysql_set(const TransactionSet& set);
[[nodiscard]] const MariadbGtidPosition& mariadb_position(const TransactionSet& set);

// How many transactions of wanted are not in present. In a MariaDB domain the distance of the sequence numbers.
[[nodiscard]] std::uint64_t count_missing(const TransactionSet& wanted, const TransactionSet& present);

// "1 transaction", "3 transactions".
[[nodiscard]] std::string count_of(std::uint64_t count, std::string_view noun);
// The set as text, cut where it would fill a screen.
[[nodiscard]] std::string brief(const TransactionSet& set);
// "3 transactions (uuid:5-7)": what present lacks of wanted.
[[nodiscard]] std::string describe_missing(const TransactionSet& wanted, const TransactionSet& present);

// MariaDB: the server logs what it applies, and has nothing of the domain in its binary log or relay log.
[[nodiscard]] bool has_only_position_in(const ServerState& server, std::uint32_t domain);

// The GTIDs of the set that have the server's UUID or server id.
[[nodiscard]] TransactionSet originating_on(const ServerState& server, const TransactionSet& set);

// The server, as if it had these transactions too.
[[nodiscard]] ServerState with_transactions(ServerState server, const TransactionSet& more);

}  // namespace topology::recovery
