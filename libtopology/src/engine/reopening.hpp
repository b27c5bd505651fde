// What must hold before a read-only master takes writes again, whether a recovery or an operator asks for it.
#pragma once

#include "engine/operation.hpp"
#include "topology/recovery/read_only_master.hpp"

namespace topology::operations {

struct Reopening {
  safety::WriteFacts facts;  // for safety::may_any_take_writes()
  Changes first;             // to be made before read_only is turned off
  // To be stored before that too, so that any leader can replace the master from its first commit on.
  std::optional<CommitHolders> holders;
};

// For both functions, the master and its replicas have just been read, as far as they answer.

// Holders that have restarted may have lost their relay logs, which leaves the master with the only copy of some
// acknowledged commits. This gives them a short time to fetch these again. Errors: the master no longer answers.
[[nodiscard]] Done await_restarted_holders(Operation& operation, Server& master, std::vector<Server*> replicas,
                                           const CommitHolders& holders);

// Errors: the master no longer answers.
[[nodiscard]] boost::asio::awaitable<Result<Reopening>> assess_reopening(Server& master,
                                                                         const std::vector<Server*>& replicas,
                                                                         const recovery::ReadOnlyMaster& known);

}  // namespace topology::operations
