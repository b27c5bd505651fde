// Reads what a recovery left in its journal, for whoever goes on with it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "topology/recovery/ports.hpp"
#include "topology/replication_channel.hpp"
#include "topology/server_identity.hpp"

namespace topology::recovery {

// A replica as it was before the recovery changed it.
struct JournaledReplica {
  InstanceKey key{};
  std::vector<std::uint64_t> sessions{};  // of those who recovered, by the server's numbers
  std::chrono::sys_seconds started{};     // the server, while these sessions were open: a restart has ended them
  std::string channel{};                  // that replicates from the lost master
  InstanceKey source{};                   // the lost master, as the replica calls it; invalid when nothing was read
  ThreadState io_thread = ThreadState::none;
  ThreadState sql_thread = ThreadState::none;
  // Journals of earlier versions have none of these.
  std::optional<ServerIdentity> identity{};
  std::optional<ReplicationTls> tls{};     // of that channel
  std::optional<bool> semi_sync_source{};  // whether the role was enabled
  std::optional<std::uint32_t> semi_sync_wait_count{};

  friend bool operator==(const JournaledReplica&, const JournaledReplica&) = default;
};

// What an operator asked for: see ChoicePolicy and MasterFailure.
struct JournaledRequest {
  std::optional<InstanceKey> candidate{};
  bool accept_any_loss = false;
  bool force = false;
  bool may_live = false;

  friend bool operator==(const JournaledRequest&, const JournaledRequest&) = default;
};

struct InterruptedRecovery {
  std::vector<JournaledReplica> replicas{};
  // The hooks had agreed, and servers may have been changed.
  bool has_begun = false;
  bool has_closed_master = false;  // which was alive, and replaced by order
  // Who was about to be opened for writes, the latest last; each may be writable.
  std::vector<InstanceKey> promoted{};
  std::optional<ServerIdentity> master_identity{};  // nothing when it was never measured, or in an earlier version
  JournaledRequest request{};
};

// Entries in the order in which they were recorded. What is not understood is left out. Pure.
[[nodiscard]] InterruptedRecovery read_journal(std::span<const JournalEntry> entries);

// The facts of Step::save_evidence that read_journal() understands.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> journal_facts(const JournaledReplica& replica);
[[nodiscard]] std::vector<std::pair<std::string, std::string>> journal_facts(const ServerIdentity& master);
[[nodiscard]] std::vector<std::pair<std::string, std::string>> journal_facts(const JournaledRequest& request);

}  // namespace topology::recovery
