// The settings of a cluster that must outlive its master.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/site_pair.hpp"
#include "policy/member_note.hpp"
#include "recovery/write_term.hpp"
#include "topology/detail/outside_source.hpp"
#include "topology/durability.hpp"
#include "topology/mysql/change.hpp"
#include "topology/supervisor/records.hpp"
#include "topology/topology.hpp"

namespace topology::supervisor {

// A setting of which more is safer.
struct KeptValue {
  std::uint64_t wanted = 0;       // what an operator last chose
  std::uint64_t actual = 0;       // what was last seen
  bool is_being_lowered = false;  // by the leader, so its next fall is no operator's choice

  [[nodiscard]] bool is_lowered() const noexcept { return actual < wanted; }
  friend bool operator==(const KeptValue&, const KeptValue&) = default;
};

struct KeptReplica {
  InstanceKey key{};
  std::chrono::sys_seconds started{};
  KeptValue acknowledges{};
  bool is_excluded = false;  // an operator has disabled its role
  std::string address{};     // by which the master lists its session

  friend bool operator==(const KeptReplica&, const KeptReplica&) = default;
};

// A source outside the cluster that is not declared, or no longer.
struct UndeclaredSource {
  InstanceKey server{};
  InstanceKey master{};  // that was last seen with its channel; none if the channel is to be removed from every member
  mysql::ChannelOptions options{};  // its filters, for a later set-source

  friend bool operator==(const UndeclaredSource&, const UndeclaredSource&) = default;
};

// A server outside the cluster that replicates from a member, or from another guest; see policy/guests.hpp.
struct Guest {
  enum class Role {
    reader,
    standby,
    former_primary,  // this cluster was promoted without proof that the server takes no writes
  };
  InstanceKey server{};
  Role role = Role::reader;
  std::chrono::sys_seconds stalled_since{};  // see OutsideSource
  std::chrono::sys_seconds sought_until{};   // zero once it has been discovered
  std::chrono::sys_seconds stopped_since{};  // zero while the applier of its channel runs

  friend bool operator==(const Guest&, const Guest&) = default;
};

// When a rebuild has deleted a member's binary logs.
struct LogStart {
  InstanceKey server{};
  std::chrono::sys_seconds at{};

  friend bool operator==(const LogStart&, const LogStart&) = default;
};

// Where the readers of the binary log are sent; see follow_stream().
struct Stream {
  InstanceKey replica{};
  std::optional<TransactionSet> floor{};  // during a move: what the next replica must have applied
  InstanceKey former{};                   // until the sessions of its readers have been ended
  Time since{};                           // when `replica` was chosen

  friend bool operator==(const Stream&, const Stream&) = default;
};

// What a restart does to a member's read_only; see supervisor/state/restart_guard.hpp.
struct MemberStart {
  InstanceKey server{};
  std::optional<bool> is_read_only{};  // by its own configuration; nothing if the server does not tell
  bool is_guarded = false;             // orchestrator has persisted super_read_only there, or is about to
  std::chrono::sys_seconds started{};  // the process that was read last
  bool is_guard_verified = false;      // its last reading has shown that it will start with super_read_only

  friend bool operator==(const MemberStart&, const MemberStart&) = default;
};

struct ClusterRecord {
  InstanceKey master{};
  Time since{};                        // when it was first seen as the master
  std::chrono::sys_seconds started{};  // the master
  KeptValue wait_count{};              // 0: asynchronous
  KeptValue timeout_ms{};
  KeptValue waits_after_sync{};
  std::vector<KeptReplica> replicas{};
  std::vector<mysql::ScheduledEvent> events{};          // that run on the master
  std::vector<mysql::ScheduledEvent> missing_events{};  // that ran on its predecessor, and have not been enabled here
  Durability durability = Durability::undeclared;       // the declaration that the wanted values follow
  CommitHolders holders{};                              // see WriteTerm
  std::vector<InstanceKey> members{};                   // sorted; see follow_members()
  std::vector<MemberNote> notes{};
  std::optional<InstanceKey> successor{};  // promoted since `master` was last seen to take writes
  std::uint64_t term_number = 0;
  bool has_former_source = false;  // the last writer's promotion could not remove its channel
  // Replicas whose threads orchestrator has stopped for a moment, and has not seen running since.
  std::vector<ReplicaProcess> interrupted{};
  bool limits_timeout = false;   // `lose` has replaced `wait`, whose endless timeout the option files may still have
  std::string master_address{};  // becomes its KeptReplica::address
  // Listed replicas that an operation has read detached or with another source in this term, and has not admitted
  // since.
  std::vector<InstanceKey> departed{};
  std::string restoration{};  // OperationStore::restoration() when the record was stored; "" in memory
  std::optional<OutsideSource> source{};
  std::vector<UndeclaredSource> undeclared_sources{};
  bool is_closed_by_hand = false;  // an operator has made the master read-only beside an undeclared source
  std::vector<LogStart> log_starts{};
  Stream stream{};
  std::vector<InstanceKey> second_writers{};  // by --allow second-writer, until they are read-only again
  std::vector<MemberStart> starts{};
  std::vector<Guest> guests{};
  bool is_fed_by_own_standby = false;  // it is a standby too, so no site takes writes
  std::optional<SitePair> pair{};
  std::chrono::sys_days unpaired_standby_seen{};  // see operations::announce_standby()

  [[nodiscard]] bool is_standby() const noexcept { return source && source->is_standby; }
  [[nodiscard]] bool waits_too_long() const noexcept { return limits_timeout && timeout_ms.actual > timeout_ms.wanted; }

  // The server that `holders` is about.
  [[nodiscard]] const InstanceKey& last_writer() const noexcept { return successor ? *successor : master; }

  // Whether the cluster has been seen with a master, and the server is that master or a member.
  [[nodiscard]] bool lists(const InstanceKey& server) const {
    return names_writer() && (last_writer() == server || std::ranges::binary_search(members, server));
  }

  // False until the cluster has been seen with a master. From then on, last_writer() outranks the topology.
  [[nodiscard]] bool names_writer() const noexcept { return last_writer().is_valid(); }
  // See policy/restored_cluster.hpp.
  [[nodiscard]] bool is_unconfirmed() const noexcept { return holders.is_restored; }
  [[nodiscard]] DurabilityRules rules() const noexcept { return rules_of(durability); }
  [[nodiscard]] bool needs_proof() const noexcept { return rules().needs_proof && names_writer(); }
  // The write term is stored in the fields that earlier releases read.
  [[nodiscard]] recovery::WriteTerm term() const { return {term_number, last_writer(), holders, rules().needs_proof}; }
  // Errors: those of recovery::next().
  [[nodiscard]] Result<void> change_term(const recovery::TermEvent& event);
  // For an event that cannot be refused. Returns whether the term has changed.
  bool observe(const recovery::TermEvent& event);

  [[nodiscard]] bool has_guest(const InstanceKey& server) const {
    return std::ranges::count(guests, server, &Guest::server) > 0;
  }
  // An empty one if nothing is on record.
  [[nodiscard]] MemberStart start_of(const InstanceKey& server) const;
  // The semi-sync settings that the servers had before any declaration ask for the proof of `wait`.
  [[nodiscard]] bool waits_endlessly() const noexcept {
    return wait_count.wanted > 0 && std::chrono::milliseconds(timeout_ms.wanted) >= shortest_endless_timeout;
  }

  // Returns whether the replica was in `interrupted`.
  bool end_interruption(const InstanceKey& replica);
  // Null if the server has not been seen as a replica of a semi-sync master.
  [[nodiscard]] const KeptReplica* find_replica(const InstanceKey& key) const;
  // It is in `departed`, and its relay log is in the baseline.
  [[nodiscard]] bool has_departed(const InstanceKey& replica) const;
  [[nodiscard]] bool excludes(const InstanceKey& replica) const;

  // It has something that a successor must get.
  [[nodiscard]] bool has_settings() const noexcept {
    return rules().manages_semi_sync || wait_count.wanted > 0 || !events.empty() || !missing_events.empty();
  }
  [[nodiscard]] bool is_worth_storing() const noexcept {
    return has_settings() || successor || members.size() > 1 || !notes.empty() || source || pair || !starts.empty();
  }
  friend bool operator==(const ClusterRecord&, const ClusterRecord&) = default;
};

using ClusterRecords = std::map<ClusterId, ClusterRecord>;

// The functions below are pure.

// The writable master that answered its last probe; null when the cluster has none, or is a replication group.
[[nodiscard]] const Node* serving_master(const Topology& topology, const Cluster& cluster);

// Stored with the end of a recovery or takeover, since the successor may be lost before its first probe.
[[nodiscard]] ClusterRecord with_successor(ClusterRecord record, const InstanceKey& successor);

// A recovery or takeover has made the server the master, and it has been seen to take writes.
[[nodiscard]] ClusterRecord inherited(ClusterRecord record, const InstanceKey& successor);

// A takeover gives the successor the settings that the master has at that moment, after its hooks. They may be newer
// than the record, which therefore keeps only what was missing before.
[[nodiscard]] ClusterRecord without_carried_settings(ClusterRecord record);
// An operation is changing the replica, and may undo what a probe shows.
using IsChanging = std::function<bool(const InstanceKey&)>;
// A value that falls while its server keeps running was lowered by an operator, and stays so. One that has fallen with
// a restart or a new master is still wanted. `events` is null while the master's are not known.
[[nodiscard]] ClusterRecord updated(ClusterRecord record, const Topology& topology, const Node& master,
                                    const std::vector<mysql::ScheduledEvent>* events,
                                    const IsChanging& is_changing = {});

// A new declaration asks for semi-sync once. An operator may lower it again.
[[nodiscard]] ClusterRecord declared(ClusterRecord record, Durability durability);

// What the master had in effect when it last took writes; nothing without semi-sync.
[[nodiscard]] std::optional<mysql::SemiSyncSource> last_source_role(const ClusterRecord& record);

// For people; "" when nothing is lowered.
[[nodiscard]] std::string describe_lowered_semi_sync(const ClusterRecord& record);

// What a successor would get, for people.
[[nodiscard]] std::string describe_wanted(const ClusterRecord& record);

// `restoration` is OperationStore::restoration(). The write term of a record that was encoded before it is marked as
// restored.
[[nodiscard]] std::string encode(ClusterRecord record, const std::string& restoration = "");
[[nodiscard]] Result<ClusterRecord> decode_cluster_record(std::string_view text, const std::string& restoration = "");

}  // namespace topology::supervisor
