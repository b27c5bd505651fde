// What an old and a new master have to do with each other, and the words for it.
#pragma once

#include <optional>
#include <string>

#include "topology/recovery/rejoin.hpp"

namespace topology::recovery {

// The channel on which the replica has the source, by its name or its server id; null when there is none.
[[nodiscard]] const ReplicationChannel* channel_from(const ServerState& replica, const ServerState& source) noexcept;

// Why the transactions of the two cannot be compared as those of an old and a new master.
[[nodiscard]] std::optional<Error> find_obstacle(const ServerState& old_master, const ServerState& new_master);
// The same for servers that need no GTIDs.
[[nodiscard]] std::optional<Error> find_role_obstacle(const ServerState& old_master, const ServerState& new_master);

// The transactions, and what an operator can do about them.
[[nodiscard]] std::string list_extra(const ServerState& old_master, const ServerState& new_master,
                                     const ExtraTransactions& extra);

// How to give a server an account to replicate from the source, with blanks for the account.
[[nodiscard]] std::string statement_with_account(const ServerVersion& version, const InstanceKey& source);

}  // namespace topology::recovery
