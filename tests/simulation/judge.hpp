// Checks the promises of the product against what the simulated servers have really done.
#pragma once

#include <set>

#include "group.hpp"
#include "policy/cluster_record.hpp"
#include "topology/supervisor/readiness.hpp"

namespace orchestrator::simulation {

// Those of its relay log too.
[[nodiscard]] Rows received_rows(const Server& server);

// The invariants and the exceptions are described in docs/develop/simulator.md.
class Judge {
 public:
  using Report = std::function<void(const std::string& name, const std::string& details)>;

  Judge(Group& group, Report report) : group_(group), world_(group.world), report_(std::move(report)) {}

  // Call it with World::advance().
  void advance();
  // Call it after each change, which a fault may follow within the same step. Returns whether the leader reaches them.
  bool note_ackers();
  void committed(Host server, const Transaction& transaction, const std::vector<Host>& replicas);
  void made_writable(Host server);
  // Returns the cluster's new record for people; "" if the commands have none.
  std::string stored(const std::vector<topology::supervisor::Command>& commands);
  void note_statement(const Session& session, std::string_view statement);
  // Call each before the operator's action.
  void note_bypass(Host server);
  void note_shutdown(Host server);
  void note_write_on_replica(const Transaction& transaction) { written_on_replicas_.set(transaction.row); }
  void note_relay_log_deletion();
  void note_opening_by_sql(Host server);
  void note_promotion_by_sql(Host server);
  void note_backup();
  void note_restore();
  // Call it when no node runs any more.
  void note_end_of_nodes();
  // The server has lost rows in a crash, because of a setting that no leader can know of.
  void note_unseen_crash_risk(Host server, std::size_t lost_rows);

  void check_certificates();
  // The name of the reason why the cluster may be without commits; "" if it may not.
  [[nodiscard]] std::string why_waiting() const;
  // An earlier recovery may keep the next one from starting.
  [[nodiscard]] bool may_be_blocked() const;
  // The leader reaches a replica that has every acknowledged row, whether or not it can prove that.
  [[nodiscard]] bool has_complete_replica() const;
  // What keeps the healed cluster from being whole; "" if nothing does.
  [[nodiscard]] std::string defect() const;
  // For a cluster without a defect.
  void check_end_state(const std::optional<topology::supervisor::ClusterReadiness>& status);

  // What keeps a healed standby from being whole; "" if nothing does.
  [[nodiscard]] std::string standby_defect() const;
  [[nodiscard]] bool is_standby() const { return record_ && record_->is_standby(); }
  [[nodiscard]] bool was_restored() const { return was_restored_; }

  // The server that was last made writable, or stored as the writer or as the master of a standby.
  [[nodiscard]] Host writer() const { return writer_; }
  [[nodiscard]] bool has_committed_since(Time time) const { return committed_at_ > time; }
  // By no documented limit.
  [[nodiscard]] bool has_lost_commits() const { return has_lost_commits_; }
  [[nodiscard]] const topology::ClusterId& cluster() const { return cluster_; }
  [[nodiscard]] bool has_all_commits(Host server) const;
  [[nodiscard]] bool is_readable(Host server) const;
  // One leader has reached the server for some seconds since then.
  [[nodiscard]] bool has_watched(Host server, Time since) const {
    return world_.now - std::max({since, unreadable_at_[server], group_.elected_at()}) > time_to_notice;
  }
  // A recovery is running, or a node has just changed a server.
  [[nodiscard]] bool is_changing() const;
  // No leader has recorded the writer since a restore, or a promotion by SQL.
  [[nodiscard]] bool is_record_outdated() const { return is_record_outdated_; }
  // The stored note of the server says that a crash can damage its rows, or has done so.
  [[nodiscard]] bool is_crash_risk_stored(Host server) const;
  [[nodiscard]] bool is_drained(Host server) const;
  // By a drain or an operator's downtime.
  [[nodiscard]] bool is_held(Host server) const;
  [[nodiscard]] bool has_holds() const;
  // The others that have no row that the writer lacks, are not in doubt, and are not behind a gap in its log.
  [[nodiscard]] std::vector<Host> possible_replicas() const;

 private:
  static constexpr Time time_to_notice = std::chrono::seconds(5);

  using ProcessId = std::pair<Host, Time>;  // with its start

  struct Commit {
    Transaction transaction;
    Time at;
  };
  // A loss of these rows is a documented limit, unless the leader has had time to notice its cause.
  struct Exception {
    std::string name;
    Rows rows{};
    Host writer = 0;
    Time noticed_at{};              // on watched_time_
    std::optional<Time> process{};  // the start of the writer's process whose commits join `rows`
    bool excuses_verdict = true;
  };
  struct RunningRecovery {
    bool is_needless = false;
  };

  void check_holds(const topology::supervisor::Command& command);
  void note_old_sessions();
  void note_retired_at_opening();
  void note_unread_ackers();
  void check_proof();
  void check_lease(const Session& session, std::string_view statement);
  void check_old_masters();
  void read_stream();
  void check_reader(Host writer);
  // The documented limit by which an unlisted replica acknowledges; "" if there is none.
  [[nodiscard]] std::string limit_for(Host replica, Host writer) const;
  void check_record(Host server, const std::vector<Host>& replicas);
  void check_rows(Host server);
  void give_up_unreachable_commits(Host successor);
  // Null unless a successor may lack the row.
  [[nodiscard]] const Exception* exception_for(std::size_t row) const;
  void note_recovery(const topology::supervisor::Command& command);
  void check_reason_for_failover();
  [[nodiscard]] bool may_lose() const { return world_.options.has_timeout; }
  [[nodiscard]] bool is_undeclared() const { return may_lose() && !world_.options.is_declared; }
  [[nodiscard]] bool names_a_writer() const { return record_ && record_->last_writer().is_valid() && !is_standby(); }
  // Only "wait" keeps an old master from committing while no leader can fence it.
  [[nodiscard]] bool may_be_unfenced(Host server) const;
  void note_known_commits();
  [[nodiscard]] bool is_lossless(const topology::supervisor::Recovery& recovery) const;
  [[nodiscard]] bool is_listed(Host replica) const;
  [[nodiscard]] bool is_writer_alone() const;
  [[nodiscard]] bool is_writer_working() const;
  [[nodiscard]] bool follows_writer(Host server) const;
  [[nodiscard]] bool has_restarted(Host server) const;
  [[nodiscard]] std::string why_not_replaced() const;
  [[nodiscard]] std::string why_waiting_without_leader() const;

  Group& group_;
  World& world_;
  Report report_;
  Host writer_ = 0;
  Time chosen_at_{};      // when the writer was stored
  Host predecessor_ = 0;  // the writer of the previous term
  // A failover has chosen the writer, which had no replica and has been alone since.
  bool is_sole_survivor_ = false;
  std::vector<Commit> commits_;
  Time committed_at_{};  // last, and by no old master under a documented limit
  Rows acknowledged_;
  Rows written_on_replicas_;
  Rows known_;                     // the part of them that a leader has seen for some seconds
  std::size_t known_commits_ = 0;  // of commits_
  Rows inherited_;                 // by the writer; only its predecessor could tell which of them it has acknowledged
  bool has_lost_commits_ = false;
  Rows streamed_;                   // what the reader has got under the promise
  std::optional<Host> exposed_on_;  // it has been the writer since it was published as the stream replica
  std::vector<std::pair<Host, Time>> openings_;
  std::optional<std::pair<std::uint64_t, Time>> opened_alone_;  // the last such term, and the start of its process
  topology::ClusterId cluster_;
  std::optional<topology::supervisor::ClusterRecord> record_;
  std::map<std::string, topology::supervisor::Recovery> recoveries_;  // by uid
  std::map<std::string, std::string> acknowledgements_;               // the comment, by uid
  std::map<topology::ClusterId, std::vector<topology::supervisor::MemberNote>> notes_;
  std::map<Host, Time> downtimed_at_;  // by an operator
  std::tuple<decltype(cluster_), decltype(record_), decltype(recoveries_), decltype(acknowledgements_),
             decltype(notes_), decltype(downtimed_at_)>
      backup_;
  bool is_record_outdated_ = false;
  Time adopted_at_ = -time_to_notice;  // the record caught up with the writer, whose replicas the next probes show
  bool was_restored_ = false;
  bool was_promoted_by_sql_ = false;
  bool is_opened_by_sql_ = false;
  std::optional<RunningRecovery> running_recovery_;
  Time unpaused_at_{};
  Time led_at_{};
  Time changed_at_ = -time_to_notice;                         // by a node
  Time disturbed_at_{};                                       // the writer was not working
  std::array<std::optional<Host>, most_servers> moved_to_{};  // by a node, with rows that the writer lacked
  struct Listing {
    std::set<ProcessId> ever;
    std::set<Host> latest;
  };
  std::array<Listing, most_servers> listed_by_{};  // in the terms of each server
  // They were acknowledging, and no leader could read them or the writer since.
  std::set<ProcessId> unread_ackers_;
  enum class ReceiverChange { other, stopped_by_node, started_again_by_hand };
  std::array<ReceiverChange, most_servers> receiver_changes_{};  // the latest of each server
  std::vector<Exception> exceptions_;
  std::optional<std::pair<Time, Exception>> last_release_;  // by a shutdown that every node could see
  std::vector<Host> promoted_by_sql_;                       // since the record last named the writer
  std::array<Time, most_servers> unreadable_at_{};
  std::array<Time, most_servers> readable_at_{};  // or the writer was unreadable too

  // Advances only while a leader reaches a writer that commits, and the replicas that acknowledge. Until then it cannot
  // tell whether a lost replica has the only copy.
  Time committing_time_{};
  std::map<ProcessId, Time> could_acknowledge_at_;
  // Advances only while a leader reaches a writable writer.
  Time watched_time_{};
  Time without_acker_at_{};
  std::int64_t bypassed_commits_ = 0;   // of the writer
  std::optional<Time> unprotected_at_;  // semi-sync was off or bypassed, or a relay log was deleted
};

}  // namespace orchestrator::simulation
