// The four questions that are asked before a server is changed or chosen. All functions are pure.
//
// Failovers, planned operations, dry runs, what-if and readiness differ in the facts that they can gather, never in the
// rules. The facts refer to their caller's values.
#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "topology/recovery/choice.hpp"
#include "topology/refusal.hpp"

namespace topology::safety {

using recovery::Contender;

// A planned operation is refused for either. An outage is harm too, so in a recovery a risk only lowers a rank.
enum class Weight { veto, risk };

struct Objection {
  Refusal refusal = Refusal::precondition;
  std::string reason{};  // follows the server's name: "has replication filters", "log_bin is off"
  Weight weight = Weight::veto;
};
// Empty means yes.
using Objections = std::vector<Objection>;

// Clients cannot write there. Nor can replication threads that start: MariaDB 10.11's applier fails at its first row,
// and MySQL 8.4's receiver when it saves its position (tried on both).
inline constexpr std::string_view read_only_transactions =
    "its transactions are read-only by default; run SET GLOBAL TRANSACTION READ WRITE there";

// "--allow delay or --force"; "" when no option overrides it.
[[nodiscard]] std::string options_against(Refusal refusal);
// An error with the refusal's name, whose text ends with the options that override it.
[[nodiscard]] Error refused(Refusal refusal, const std::string& reason);
// For a planned operation: the first objection that is not overridden.
[[nodiscard]] Result<void> enforce(const Objections& objections, const Overrides& overrides);
// For a recovery: the reason of the first veto; "" without one.
[[nodiscard]] std::string first_veto(const Objections& objections);

// ---- May this server take writes? ----------------------------------------------------------------------------------

struct WriteFacts {
  // The master that it replaces, dead or alive; null when it is only made writable.
  const recovery::LostMaster* master = nullptr;
  // All replicas of that master. Only a recovery gives them, to infer the filters that a MySQL master may not show.
  std::span<const Contender* const> replicas{};
  const recovery::ChoicePolicy* policy = nullptr;  // for the permitted places; may be null
  std::string errant{};                            // describes its transactions that the master lacks
  std::vector<InstanceKey> other_writers{};        // that would go on taking writes
  // It, or the master above it, has been replaced by this server.
  std::optional<InstanceKey> replaced_by{};
  std::string lost_history{};       // see recovery::describe_lost_history()
  std::string abandoned_commits{};  // see recovery::describe_abandoned_commits()
};
[[nodiscard]] Objections may_take_writes(const Contender& server, const WriteFacts& facts);
// The part of that answer which is the same for all replicas of a master.
[[nodiscard]] Objections may_any_take_writes(const WriteFacts& facts);

// ---- May it replicate from that one? -------------------------------------------------------------------------------

enum class SourceRole { as_it_is, future_master };

struct SourceFacts {
  SourceRole role = SourceRole::as_it_is;
  const Instance* former_source = nullptr;  // what the replica copes with already; may be null
  // Where the replica continues by GTID; nothing when it gets coordinates, or is brought level first.
  std::optional<TransactionSet> position{};
  // The servers above the replica and above the source, nearest first; those that do not answer have a trouble and are
  // judged by their last measurement. What the source has beyond the history of the first list is foreign. Without a
  // first list the caller has compared the histories itself.
  std::optional<std::span<const Contender>> above_replica{};
  std::span<const Contender> above_source{};
  std::span<const Contender> above_former_source{};
  std::chrono::milliseconds tolerated_delay{0};
};
[[nodiscard]] Objections may_replicate(const Contender& replica, const Contender& source, const SourceFacts& facts);

// ---- May this relay log be deleted? --------------------------------------------------------------------------------

// A server that answers, and might send the relay log's transactions again.
struct LogHolder {
  const ServerState& state;
  TransactionSet transactions{};     // that it has, or will have
  std::string oldest_log{};          // "" when it is not known
  BinlogCoordinates continues_at{};  // in its binary log; empty when the replica continues by GTID
  // It gets the transactions from the same source as the replica, and there is no other way to them.
  bool is_downstream = false;
};
[[nodiscard]] Objections may_delete_relay_log(const ServerState& replica, const ReplicationChannel& channel,
                                              std::span<const LogHolder> holders);

// ---- Does the master still commit afterwards? ----------------------------------------------------------------------

// `source` has the semi-sync settings that it will have, and is left with this many semi-sync replicas.
[[nodiscard]] Objections still_commits(const ServerState& source, std::size_t semi_sync_replicas);

}  // namespace topology::safety
