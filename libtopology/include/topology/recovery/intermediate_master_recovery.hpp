// Gives the replicas of a dead intermediate master another source.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <concepts>
#include <string>
#include <utility>
#include <vector>

#include "topology/recovery/master_recovery.hpp"
#include "topology/recovery/relocation.hpp"

namespace topology::recovery {

struct IntermediateMasterFailure {
  std::string uid;  // of this recovery, made by the caller; unique
  LostMaster lost;
  std::vector<Contender> replicas;         // that replicated from it
  std::vector<Contender> servers;          // its siblings and its own master: see choose_new_source()
  std::string evidence;                    // why it counts as dead, for the journal
  std::vector<JournalEntry> journal = {};  // see MasterFailure::journal
};

// Each replica goes where choose_new_source() says, once it has applied what it received and the new source has it,
// too. One that can go nowhere, or cannot be moved, stays as it is and is reported as lost; the recovery has succeeded
// when none is. Its successor is the source that most of them follow. Terms as recover_master(); nothing is published.
[[nodiscard]] boost::asio::awaitable<RecoveryReport> recover_intermediate_master(IntermediateMasterFailure failure,
                                                                                 RecoveryOptions options, Ports ports);

}  // namespace topology::recovery
