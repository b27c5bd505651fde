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

#include "cluster/write_facts.hpp"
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
// The inverse of refused(): the text of the error without those options.
[[nodiscard]] std::string reason_of(const Error& error);
// For a planned operation: the first objection that is not overridden.
[[nodiscard]] Result<void> enforce(const Objections& objections, const Overrides& overrides);
// For a recovery: the reason of the first veto; "" without one.
[[nodiscard]] std::string first_veto(const Objections& objections);

// ---- May this server take writes? ----------------------------------------------------------------------------------

// Decides which facts count; the table is in occasions.cpp.
enum class Occasion {
  failover,             // before it begins
  second_failover,      // of a master that has been replaced already
  automatic_reopening,  // before that recovery begins
  reopening,            // a read-only master is made writable
  continuation,         // the cluster continues from a server that was not its last master
  handover,             // a read-only master passes its transactions on
  takeover,             // from a master that was writable, and so is the one that clients use
  idle_takeover,        // from one that was not
  extra_writer,         // set-writeable; other writers may be intended, and are only a risk
};
// `candidate` takes the writes in place of the assessed server, and is no rival.
[[nodiscard]] Objections may_take_writes(const cluster::WriteFacts& facts, Occasion occasion,
                                         const std::optional<InstanceKey>& candidate = std::nullopt);

// The place of a master, dead or alive, as it is offered to one replica.
struct Vacancy {
  Vacancy(const recovery::LostMaster& replaced, std::span<const Contender* const> all,
          const recovery::ChoicePolicy* places)
      : master(replaced), replicas(all), policy(places) {}

  const recovery::LostMaster& master;
  // All replicas of that master. Only a recovery gives them, to infer the filters that a MySQL master may not show.
  std::span<const Contender* const> replicas;
  const recovery::ChoicePolicy* policy;  // null if it may be anywhere
};
// Whether the replica itself is fit. `errant` describes its transactions that the master lacks.
[[nodiscard]] Objections may_succeed(const Contender& server, const Vacancy& vacancy, const std::string& errant);
// The part of that answer which is the same for all replicas of a master.
[[nodiscard]] Objections may_be_replaced(const recovery::LostMaster& master);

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
