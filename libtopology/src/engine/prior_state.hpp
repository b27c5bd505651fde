// The undo of a recovery. A recovery decides as it goes and cannot afford a journal write for each change, so the
// engine journals each replica's prior state once, and derives the inverses from it.
#pragma once

#include "topology/mysql/change.hpp"
#include "topology/recovery/journal.hpp"

namespace topology::operations {

// The parts of a replica that may differ from its prior state.
struct Touched {
  bool semi_sync = false;  // its role as a source
  bool source = false;
  bool receiver = false;
  bool applier = false;

  // Called before the change is sent: it may take effect without a reply.
  void add(const mysql::Change& change);
  [[nodiscard]] bool any() const noexcept { return semi_sync || source || receiver || applier; }
};

// For a resumed recovery, which does not know what has been sent.
[[nodiscard]] Touched differences(const recovery::JournaledReplica& prior, const ServerState& now);

// Leaves the threads as they were before the recovery.
[[nodiscard]] mysql::SourceChange change_of_source(const recovery::JournaledReplica& prior, InstanceKey source);
[[nodiscard]] mysql::SemiSyncSource semi_sync_of(const recovery::JournaledReplica& prior);
[[nodiscard]] mysql::Changes changes_to_restore(const recovery::JournaledReplica& prior, const Touched& touched,
                                                const ServerState& now);

}  // namespace topology::operations
