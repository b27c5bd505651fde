// Keeps the record of each cluster's settings, and runs the repairs that the rules find.
#pragma once

#include "policy/repair_rules.hpp"
#include "supervisor/master_inspection.hpp"
#include "supervisor/planned_operations.hpp"
#include "supervisor/term_reviews.hpp"

namespace topology::supervisor {

// Nothing is recorded or repaired in a cluster while a recovery or an operation runs there, and only essential
// repairs run while recoveries are disabled. Belongs to one term of leadership, and is confined to one executor.
class Repairs : public std::enable_shared_from_this<Repairs> {
 public:
  struct Parts {
    std::shared_ptr<ActiveRecoveries> active;
    std::shared_ptr<PlannedOperations> operations;
    std::shared_ptr<MasterInspection> inspection;
    std::shared_ptr<RecordKeeper> keeper;
    std::shared_ptr<TermReviews> reviews;
  };

  explicit Repairs(Parts parts);

  // In the background, unless a check is running. Call it about once a second.
  void check_soon();
  void stop() noexcept { is_stopped_ = true; }

  [[nodiscard]] std::vector<ReadinessPoint> points(const Cluster& cluster, const FleetView& view) const;
  // See AnalysisEvidence.
  [[nodiscard]] std::unordered_map<InstanceKey, std::string> lowered_semi_sync() const;

  // Fills in the changes of a request for a repair; returns any other as it is.
  [[nodiscard]] operations::Request completed(operations::Request request) const;
  // Runs an operator's request. What it disables is no longer restored.
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request);

 private:
  using Task = boost::asio::awaitable<void>;
  using Clock = std::chrono::steady_clock;
  using Subject = std::pair<InstanceKey, ReadinessPoint::Kind>;
  struct Attempts {
    Clock::time_point found_at{};  // since when the finding has lasted
    Clock::time_point seen_at{};
    Clock::time_point next{};
    Clock::duration backoff{};
    std::string error{};  // of the last one
  };

  static Task check(std::shared_ptr<Repairs> self);
  Task follow(const Cluster& cluster, const Topology& topology);
  void keep_id_with_writer(const ClusterId& cluster, const FleetView& view);
  void check_holders(const FleetView& view);
  void record_members(const InstanceKey& server);
  void consider(const Cluster& cluster, const FleetView& view, Repair repair);
  static Task attempt(std::shared_ptr<Repairs> self, ClusterInfo cluster, Repair repair);
  void note_done(const operations::Request& request, const ClusterId& cluster, bool has_moved_events);
  [[nodiscard]] bool is_busy(const ClusterId& cluster) const;
  [[nodiscard]] std::vector<Repair> find(const Cluster& cluster, const FleetView& view) const;
  [[nodiscard]] std::vector<Repair> find_around_master(const Cluster& cluster, const FleetView& view) const;

  std::shared_ptr<ActiveRecoveries> active_;
  std::shared_ptr<PlannedOperations> operations_;
  std::shared_ptr<MasterInspection> inspection_;
  std::shared_ptr<RecordKeeper> keeper_;
  std::shared_ptr<TermReviews> reviews_;
  RecoveryTools tools_;
  ClusterRecords& records_ = *tools_.parts.records;
  MemberNotes& notes_ = *tools_.parts.notes;
  std::shared_ptr<const Topology> checked_topology_ = std::make_shared<const Topology>();
  std::map<Subject, Attempts> attempts_;
  std::set<ClusterId> repairing_;  // one repair at a time in each
  Clock::time_point last_check_{};
  Clock::time_point next_purge_ = Clock::now() + std::chrono::hours(1);
  bool is_checking_ = false;
  bool is_stopped_ = false;
};

}  // namespace topology::supervisor
