// Decides which replica takes a lost master's place, and says why no other one does.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "topology/destroyed_gtids.hpp"
#include "topology/durability.hpp"
#include "topology/master_watch.hpp"
#include "topology/promotion_rule.hpp"
#include "topology/refusal.hpp"
#include "topology/server_state.hpp"
#include "topology/transaction_set.hpp"

namespace topology {
struct Instance;
}

namespace topology::recovery {

// What is known of the master that is gone.
struct LostMaster {
  InstanceKey key;
  std::shared_ptr<const Instance> instance;  // its last measurement; null when it was never reached
  // The newest set that was read from it; on MariaDB best its @@gtid_binlog_state. Never what its replicas have: their
  // own writes would pass as the master's.
  TransactionSet last_seen;
  // Instance::server_uuid of those who were master of this cluster before, as far as known. Their old transactions are
  // not held against them.
  std::vector<std::string> former_master_uuids = {};
  // FailureDetector::pings(): what its certificate is drawn from.
  MasterPings pings = {};
  // Set if it was a co-master and its partner was the cluster's master.
  std::optional<InstanceKey> standby_of = {};
  DurabilityRules rules = {};
  CommitHolders holders = {};  // counts only with rules.needs_proof
  // Former holders that now replicate elsewhere in its cluster. It may still have counted their connections.
  std::uint32_t moved_holders = 0;
  // Holders that restarted before one of its last pings. The baseline covers the relay logs that they have lost.
  std::vector<InstanceKey> restarted_holders = {};
  // The cluster's semi-sync wait count, if the master has not been seen to take writes since its restart or promotion.
  std::uint32_t recorded_wait_count = 0;
  bool refuses_connections = false;        // Judgement::is_refused, when its recovery began
  std::vector<std::string> log_readers{};  // LogReaders::hosts
  // With rules.needs_proof: the replica whose readers are promised that the successor has all that they have got.
  InstanceKey stream_replica{};
};

// One server that might take its place, as it is after its receiver was stopped.
struct Contender {
  ServerState state;
  std::shared_ptr<const Instance>
      instance;  // its latest complete measurement: attributes, version, binary log; not null
  PromotionRule rule = PromotionRule::neutral;
  // Seconds behind the master when that was last well; nothing when unknown, which disqualifies nobody.
  std::optional<std::chrono::seconds> lag;
  // Why it may not be promoted whatever its data; "" when it may (PromotionIgnoreHostnameFilters, maintenance …).
  std::string veto;
  // Why its state could not be read; "" when it could. The state then counts for nothing.
  std::string trouble;
  // Why it is taken only when nobody else can be; "" when there is no reason ("a backup runs on it"). An SQL delay is
  // one without being named here.
  std::string second_choice = {};
  // Why it may lack any number of transactions ("its receiver was stopped before the failure"); "" when it replicated.
  // It counts only where nothing is known of the master's last seconds.
  std::string staleness = {};
  // It did not answer the failure detector, so a recovery waits for it only briefly.
  bool is_silent = false;
  // Why it could not apply its relay log or be promoted, although it answers; "" when nothing failed. What it has
  // received still counts.
  std::string failure = {};
  // What holds up its commits ("a global read lock blocks its commits"); "" when nothing is known to.
  std::string blocked_by = {};
  // Its own replicas that acknowledge, or are connecting to do so. They stay below it, and count for semi-sync if it is
  // promoted.
  std::uint32_t semi_sync_replicas = 0;
  // It has been read-only since the master was last seen, and has not restarted since then.
  bool was_read_only = false;
  // The other receiving servers of its cluster that have its server_id or server_uuid, or that ignore its server_id or
  // gtid_domain_id.
  std::vector<std::shared_ptr<const Instance>> id_conflicts = {};
  // A recovery has waited three seconds for its applier, which makes progress and has not finished.
  bool is_slow = false;
  // It has not been examined since these GTIDs were destroyed. If it has one, it is neither a successor nor a source.
  std::vector<DestroyedGtids> may_hold = {};
  // A rebuild has deleted its binary logs within StreamKeepHours, so a reader that has paused could not continue there.
  bool has_new_logs = false;
  // Why its rows may differ from the master's; "" if nothing is known. It is neither a successor nor a source.
  std::string doubt = {};
  // The start of a process whose crash may have damaged its data. A later process is in doubt until it is examined.
  std::optional<std::chrono::sys_seconds> unflushed_process = {};
  TransactionSet harmless = {};   // errant transactions that change no row, or that an operator has accepted
  bool has_local_tables = false;  // an operator has accepted its own writes, such as a heartbeat
  // After a crash, its binary log serves only the replicas that have these transactions.
  TransactionSet log_gap = {};

  // By an operator or a hook, after the failure. Any other successor would be a second writer.
  [[nodiscard]] bool is_made_writable() const noexcept { return was_read_only && !state.read_only; }
};

inline constexpr std::uint64_t default_acceptable_loss = 1000;

struct ChoicePolicy {
  std::optional<InstanceKey> requested;  // by an operator: this one or none; the vetoes apply to it too
  // CoMasterRecoveryMustPromoteOtherCoMaster: this one or none.
  std::optional<InstanceKey> other_co_master = {};
  bool prevent_cross_data_center = false;
  bool prevent_cross_region = false;
  std::chrono::seconds fail_on_lag{0};  // FailMasterPromotionOnLagMinutes; 0: no limit
  // FailMasterPromotionIfSQLThreadNotUpToDate. Under load every replica has something left to apply right after its
  // receiver was stopped, so this is for a choice that is made, or repeated, once the relay logs had time to be
  // applied.
  bool fail_if_applier_behind = false;
  // How many transactions that were seen on the master, and that no readable replica has, may be lost. If it is not
  // set: default_acceptable_loss, and none that was seen more than a second before the failure, unless the rules accept
  // a loss.
  std::optional<std::uint64_t> acceptable_loss = {};
  // An operator's explicit override ("accept-data-loss") of acceptable_loss and of every veto against a loss. It also
  // gives up what only other replicas have, if the successor cannot get it.
  bool accept_any_loss = false;
  // How many transactions a server may have to receive and apply before it is promoted, and still be preferred for its
  // promotion rule or place.
  std::uint64_t catch_up_limit = 1000;
  // An operator's explicit override ("force") of vetoes that lose no transaction, a failed fence included.
  bool force = false;
  std::vector<std::string> allow = {};  // the same for single vetoes, by their names in topology/refusal.hpp
  bool has_markers = false;             // RecoveryOptions::pseudo_gtid is set, so a replica without GTIDs can catch up

  [[nodiscard]] Overrides overrides() const noexcept { return {force, accept_any_loss, allow}; }
};

enum class Verdict {
  successor,  // takes the master's place
  eligible,   // could have; the reason says what the successor has before it
  excluded,   // may not, or cannot
};

struct InstanceVerdict {
  InstanceKey key;
  Verdict verdict = Verdict::excluded;
  std::string reason;  // for people: "log_bin is off"

  friend bool operator==(const InstanceVerdict&, const InstanceVerdict&) = default;
};

struct Choice {
  std::optional<InstanceKey> successor;
  // Who has transactions that the successor lacks and must get first, after both have applied what they received;
  // nothing when it lacks none. It may be a server that is excluded itself.
  std::optional<InstanceKey> catch_up_from;
  std::vector<InstanceVerdict> verdicts;  // one for each contender, by key
  // Seen on the master or received by any replica, and not in the successor even after it caught up. Of MariaDB the
  // last transaction of each domain. With a refusal for too great a loss it is what would be lost, with others empty.
  TransactionSet missing;
  std::uint64_t missing_count = 0;
  std::string refusal;  // why there is no successor; "" when there is one
  // Replicas that answer and could not replicate from the successor, with the reason; by key.
  std::vector<InstanceVerdict> cannot_follow = {};

  friend bool operator==(const Choice&, const Choice&) = default;
};

// Pure; the order of the contenders does not matter. Vetoes come first, then data, then preferences:
//  1. A replica is excluded if it cannot be read or has none of the master's transactions; unless forced, if it has a
//     veto, must_not, no binary log, a forbidden place, binary log filters or a second source, or another replica was
//     made writable; unless the loss is accepted, if its data is in doubt, it has errant transactions that are not
//     harmless or filters that the master did not have, cannot apply what it received, lags too far or may be stale.
//  2. The successor has, or gets before it is promoted, every transaction that any readable replica has received and
//     that may have been acknowledged. If no candidate can, or two have diverged, nobody is chosen. Where GTIDs do not
//     tell, the position in the master's binary log does. With rules.needs_proof, no replica is chosen without proof
//     that it gets every acknowledged commit, unless the loss is accepted.
//  3. Plain candidates come before second choices (downtimed, delayed, filtered, no log_replica_updates), those before
//     replicas that most others cannot follow, and those before replicas that have harmless errant transactions or
//     an overridden veto. Then: not blocked, not behind by more than three seconds or catch_up_limit, the promotion
//     rule, fewer replicas that cannot follow, lacking nothing, the master's data center and environment, backlog, key.
[[nodiscard]] Choice choose_successor(const LostMaster& lost, std::span<const Contender> contenders,
                                      const ChoicePolicy& policy);

}  // namespace topology::recovery
