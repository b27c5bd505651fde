// What the record of a cluster remembers of one server.
#pragma once

#include <algorithm>
#include <map>
#include <optional>

#include "policy/connection_room.hpp"
#include "policy/deposed_master.hpp"
#include "recovery/data_mark.hpp"
#include "recovery/doubt.hpp"
#include "topology/destroyed_gtids.hpp"
#include "topology/rewind.hpp"
#include "topology/server_state.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

// The state that an undrain restores.
struct DrainedState {
  bool was_writable = false;
  bool was_stopped = false;
  bool was_semi_sync_replica = false;
  std::uint32_t master_wait_count = 0;  // if the drain has lowered it

  friend bool operator==(const DrainedState&, const DrainedState&) = default;
};

// A recovery has gone on without the server.
struct Loss {
  ClusterId cluster{};
  // Replaced by that recovery or since. Any other source of a lost replica is an operator's choice.
  std::vector<InstanceKey> old_masters{};
  InstanceKey successor{};  // of the last of them
  std::optional<ServerIdentity> identity{};
  std::optional<ServerIdentity> successor_identity{};
  bool lacks_downtime = false;  // an operator's is in the place of the recovery's
  SystemTime since{};           // not stored: all probes of the next leader are later

  void follow(const DeposedMaster& replaced) {
    if (std::ranges::count(old_masters, replaced.key) == 0) {
      old_masters.push_back(replaced.key);
    }
    successor = replaced.successor;
    successor_identity = replaced.successor_identity;
    std::erase(old_masters, successor);
  }
  friend bool operator==(const Loss&, const Loss&) = default;
};

// What a crash can do to a server that does not flush each commit. The numbers are stored.
enum class CrashRisk {
  rows,
  log,          // it stores its replication position with its rows
  masters_log,  // it flushes its rows, which count as long as it stays the master
};

// Where an applier has stopped with an error.
struct ApplierStop {
  TransactionSet applied{};
  BinlogCoordinates log{};  // in the replica's own binary log, at or before that point

  friend bool operator==(const ApplierStop&, const ApplierStop&) = default;
};

// Most servers have none.
struct MemberNote {
  InstanceKey key{};
  ClusterId cluster{};  // in whose record it is stored
  std::optional<DrainedState> drain{};
  TransactionSet harmless{};        // see Contender::harmless
  std::uint32_t applier_error = 0;  // until the applier runs again; a change of the source clears it on the server
  std::uint32_t copies = 0;         // rebuilds that have begun since its data was last known to be complete
  std::chrono::sys_seconds rescue_worked{};  // in a rehearsal
  std::string rescue_error{};                // of the latest rehearsal
  // See UnflushedProcess. It is kept until the end of that process has been examined.
  std::optional<std::chrono::sys_seconds> unflushed_process{};
  std::optional<recovery::DataMark> data_mark{};  // of a former master, until it replicates
  std::optional<Loss> lost{};                     // until it has a place in its cluster again
  std::optional<DeposedMaster> deposed{};         // until it has rejoined, or is released
  std::optional<RewindProgress> rewind{};         // only while `copies` is not 0
  std::optional<RaisedLimit> connection_limit{};  // until max_connections is restored
  std::vector<DestroyedGtids> may_hold{};         // until a probe shows that it lacks them
  bool is_joining = false;                        // it is being added to `cluster`, and has not replicated yet
  std::string unflushed_log{};
  std::optional<recovery::DataDoubt> doubt{};
  std::string unflushed_setting{};
  CrashRisk crash_risk = CrashRisk::rows;
  TransactionSet log_gap{};                   // see Contender::log_gap
  std::optional<ApplierStop> applier_stop{};  // until it is known whether the applier has skipped the transaction
  std::string filters{};                      // of the member or of a replica above it, which the master lacks
  std::string accepted_skips{};               // the Instance::skipped_errors that an operator has accepted

  // A mark from a restart replaces any other. The mark of errant transactions yields, because a rewind can remove it.
  void add_doubt(recovery::DataDoubt added) {
    if (!doubt || added.is_from_restart() || doubt->cause == recovery::DataDoubt::Cause::errant_transactions) {
      doubt = std::move(added);
    }
  }

  [[nodiscard]] bool is_empty() const {
    return !drain && harmless.empty() && applier_error == 0 && copies == 0 &&
           rescue_worked == std::chrono::sys_seconds() && rescue_error.empty() && !unflushed_process && !data_mark &&
           !lost && !deposed && !connection_limit && may_hold.empty() && !is_joining && !doubt && log_gap.empty() &&
           !applier_stop && filters.empty() && accepted_skips.empty();
  }

  void show_applier_error(ServerState& server) const {
    if (applier_error != 0 && server.channels.size() == 1 && !is_started(server.channels.front().sql_thread)) {
      server.channels.front().last_sql_errno = applier_error;
    }
  }

  friend bool operator==(const MemberNote&, const MemberNote&) = default;
};

using MemberNotes = std::map<InstanceKey, MemberNote>;

// An empty one if the server has none.
[[nodiscard]] inline const MemberNote& note_on(const MemberNotes& notes, const InstanceKey& server) {
  static const MemberNote none;
  const auto found = notes.find(server);
  return found == notes.end() ? none : found->second;
}

}  // namespace topology::supervisor
