// Makes the data directory of a new group of one from a backup.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "group/backup_file.hpp"
#include "group/group.hpp"
#include "state/state.hpp"

namespace orchestrator::group {

struct Founding {
  Backup backup;
  consensus::Configuration former_members;    // they stand down when they meet the new group
  std::vector<std::string> former_addresses;  // where the new group looks for them, besides the configured ones
  // The empty state in a shared database, if the node has one. It is filled at once, because any node may start first.
  state::State* shared_state = nullptr;
};

struct Founded {
  std::string group_id;
  std::filesystem::path former_log;  // where the previous log is kept; empty if there was none
};

// Writes a log with this node as the only voter, and a snapshot of the backup's state with the new group's id at
// state::restoration_key. The node gets a new incarnation, so that no old member takes it for one of its own. Nothing
// has the folder's log open. Blocks. Errors: those of the stores and of the state; the previous log is then kept.
[[nodiscard]] Result<Founded> found_group(const GroupOptions& options, Founding founding);

}  // namespace orchestrator::group
