// What must hold before a read-only master takes writes again, whether a recovery or an operator asks for it.
#pragma once

#include "engine/operation.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace topology::operations {

// For these functions, the master and its replicas have just been read, as far as they answer.

// Holders that have restarted may have lost their relay logs, which leaves the master with the only copy of some
// acknowledged commits. This gives them a short time to fetch these again. Errors: the master no longer answers.
[[nodiscard]] Done await_restarted_replicas(Operation& operation, Server& master, std::vector<Server*> replicas,
                                            const CommitHolders& holders);

// The facts for safety::may_take_writes(). Errors: the master no longer answers.
[[nodiscard]] boost::asio::awaitable<Result<cluster::WriteFacts>> assess_reopening(
    Operation& operation, Server& master, const std::vector<Server*>& replicas, const recovery::ReadOnlyMaster& known);

// Gives the master and its replicas the semi-sync roles that a restart has reset. Errors: of the master only.
[[nodiscard]] Done restore_roles(Operation& operation, Server& master, const std::vector<Server*>& replicas,
                                 const recovery::ReadOnlyMaster& known);

// Stores the write term in which the master takes writes; see recovery::term::Open. `record` may be empty.
[[nodiscard]] Done store_reopening(Operation& operation, Server& master, const std::vector<Server*>& replicas,
                                   const recovery::ReadOnlyMaster& known);

}  // namespace topology::operations
