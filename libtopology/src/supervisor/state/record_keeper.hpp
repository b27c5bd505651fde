// Loads, changes and stores the records of the clusters.
#pragma once

#include "engine/write_terms.hpp"
#include "supervisor/state/context.hpp"

namespace topology::supervisor {

// A record is changed in memory first, and has one write in flight at a time. Belongs to one term of leadership, and is
// confined to one executor. Call it only while the context is valid.
class RecordKeeper final : public WriteTerms, public std::enable_shared_from_this<RecordKeeper> {
 public:
  using Done = operations::Done;

  explicit RecordKeeper(Context& context) : context_(context) {}

  // Reads the records once. No recovery or operation may begin before that has succeeded.
  [[nodiscard]] boost::asio::awaitable<bool> load();
  [[nodiscard]] bool is_loaded() const noexcept { return is_loaded_; }
  // Stores the records that have changed, and are not being stored. After an error the next call tries again.
  [[nodiscard]] Done save();
  // Returns when the cluster's present record is stored.
  [[nodiscard]] Done save(ClusterId cluster);

  // Changes the note on a server, and returns when that is stored. After an error it may still be stored later.
  [[nodiscard]] Done amend(InstanceKey server, std::function<void(MemberNote&)> change);
  // Marks the servers that receive through this one. The next save() stores that.
  void add_doubt_below(const InstanceKey& server, const std::string& reason);
  // Changes that are made through these two are stored by the next save().
  [[nodiscard]] ClusterRecords& records() noexcept { return records_; }
  [[nodiscard]] MemberNotes& notes() noexcept { return notes_; }
  // The record of the cluster that the server belongs to, also while a promotion splits that cluster in the topology.
  // Null until the cluster has been seen with a master.
  [[nodiscard]] const ClusterRecords::value_type* record_of(const InstanceKey& server) const;
  // Tells discovery the writer and the old masters of the cluster, and indexes its members. Storing the record does
  // so too.
  void announce(const ClusterId& cluster);
  void announce_all();
  // The records as the store is known to have them.
  [[nodiscard]] const ClusterRecords& stored() const noexcept { return stored_; }
  // The command that stores the cluster's present record, for a proposal that must be atomic with others.
  [[nodiscard]] Command save_command(const ClusterId& cluster);
  // See OnServersRead. The change is stored in the background, ahead of the caller's next journal entry.
  void record_servers(const std::shared_ptr<const Topology>& topology, std::span<const ServerState* const> servers);
  void record_return(const InstanceKey& source) { returned_at_[source] = operations::Clock::now(); }
  [[nodiscard]] bool was_admitted_since(const InstanceKey& replica, operations::Clock::time_point time) const;

  // See ClusterBoundary.
  [[nodiscard]] std::optional<bool> is_outside(const Instance& server, const InstanceKey& source) const;
  // For ConnectOptions::is_outside.
  [[nodiscard]] std::vector<InstanceKey> outside_sources_of(const InstanceKey& server) const;
  // What the cluster declares for its writes, even while it is a standby.
  std::function<Durability(const Cluster&)> declared_durability;
  std::function<boost::asio::awaitable<Result<SiteState>>(ClusterId)> ask_site;  // for ask_other_site()

  [[nodiscard]] std::optional<recovery::WriteTerm> find(const InstanceKey& member) const override;
  [[nodiscard]] Done change(InstanceKey member, recovery::TermEvent event) override;
  void begin_interruption(const ReplicaProcess& replica) override;
  void end_interruption(const InstanceKey& replica) override;
  [[nodiscard]] bool is_interrupted(const InstanceKey& replica) const override;
  [[nodiscard]] std::vector<InstanceKey> possible_semi_sync_replicas(const InstanceKey& server) const override;
  [[nodiscard]] bool is_old_master(const InstanceKey& server) const override;
  [[nodiscard]] bool is_guarded(const InstanceKey& server) const override;
  [[nodiscard]] bool may_enlist(const InstanceKey& replica) const override;
  [[nodiscard]] std::optional<recovery::DataDoubt> data_doubt(const InstanceKey& server) const override;
  [[nodiscard]] Done add_doubt(InstanceKey server, recovery::DataDoubt doubt) override;
  [[nodiscard]] std::optional<recovery::UnflushedProcess> unflushed_process(const InstanceKey& server) const override;
  [[nodiscard]] std::optional<recovery::DataMark> data_mark(const InstanceKey& server) const override;
  [[nodiscard]] std::shared_ptr<const Instance> last_probe(const InstanceKey& server) const override;
  [[nodiscard]] std::optional<OutsideSource> outside_source(const InstanceKey& member) const override;
  [[nodiscard]] std::optional<SitePair> site_pair(const InstanceKey& member) const override;
  [[nodiscard]] boost::asio::awaitable<Result<SiteState>> ask_other_site(InstanceKey member) override;
  [[nodiscard]] bool keeps_declarations() const override { return true; }
  [[nodiscard]] Done declare(InstanceKey master, std::optional<OutsideSource> source) override;

 private:
  [[nodiscard]] std::vector<const ClusterRecords::value_type*> records_listing(const InstanceKey& server) const;
  // Starts the record of a cluster that has never been seen with a master. Null if the server is unknown.
  [[nodiscard]] const ClusterRecords::value_type* begin_record(const InstanceKey& master);
  [[nodiscard]] bool is_guest(const Instance& server) const;
  void record_move(const ServerState& replica) const;
  void add_own_replicas(recovery::term::Open& open) const;
  void file_notes();
  [[nodiscard]] Command command_for(const ClusterId& cluster, const ClusterRecord& record) const;
  [[nodiscard]] Done write(ClusterRecords records);
  static boost::asio::awaitable<void> save_later(std::shared_ptr<RecordKeeper> self, ClusterId cluster);

  Context& context_;
  ClusterRecords records_;
  MemberNotes notes_;
  std::multimap<InstanceKey, ClusterId> listed_in_;  // may also name records that no longer list the server
  ClusterRecords stored_;                            // as the store has them
  std::set<ClusterId> writing_;
  std::map<InstanceKey, InstanceKey> declaring_;  // the source of each master whose declaration is not on record yet
  boost::asio::steady_timer written_{context_.tasks.executor(), operations::Clock::time_point::max()};
  std::map<InstanceKey, operations::Clock::time_point> admitted_at_;
  std::map<InstanceKey, operations::Clock::time_point> returned_at_;  // after the detector had lost it
  bool is_loaded_ = false;
};

}  // namespace topology::supervisor
