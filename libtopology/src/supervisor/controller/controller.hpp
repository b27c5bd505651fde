// Decides and starts all automatic work in each cluster, apart from failovers and the fence.
#pragma once

#include "policy/attempts.hpp"
#include "policy/stalled_master.hpp"
#include "supervisor/controller/connection_limit.hpp"
#include "supervisor/controller/record_updates.hpp"
#include "supervisor/operations/planned_operations.hpp"

namespace topology::supervisor {

// In each round it updates the record of every cluster, assesses the cluster, plans, and begins the repairs that
// nothing holds. A repair is an ordinary planned operation, so it is locked, journaled, read back and undone like any
// other. Health shows the same plan.
//
// Belongs to one term of leadership, and is confined to one executor.
class Controller : public std::enable_shared_from_this<Controller> {
 public:
  Controller(Context& context, std::shared_ptr<PlannedOperations> operations,
             std::shared_ptr<MasterInspection> inspection)
      : operations_(std::move(operations)),
        inspection_(std::move(inspection)),
        updates_(context, inspection_),
        context_(context) {}

  // Call it about once a second, before the analysis. The round follows in the background.
  void tick(const FleetView& view);

  [[nodiscard]] std::vector<ReadinessPoint> points(const Cluster& cluster, const FleetView& view) const;
  // Fills in ClusterReadiness::plan.
  void add_plans(std::vector<ClusterReadiness>& clusters) const;
  // Fills in the stalls and the lowered semi-sync settings.
  void add_evidence(AnalysisEvidence& evidence) const;
  // Fills in the changes of a request for a repair; returns any other as it is.
  [[nodiscard]] operations::Request completed(operations::Request request) const;

  // Runs an operator's request.
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request);

 private:
  using Task = boost::asio::awaitable<void>;
  using Clock = std::chrono::steady_clock;
  struct Comparison {
    std::string recovery_uid{};
    std::optional<Divergence> result{};
    Clock::time_point next{};
    Clock::duration interval{};
  };

  // controller.cpp
  void request_round();
  static Task run_rounds(std::shared_ptr<Controller> self);
  Task run_round();
  void begin_due_repairs(const ClusterState& state);
  static Task attempt(std::shared_ptr<Controller> self, ClusterInfo cluster, Repair repair);
  [[nodiscard]] boost::asio::awaitable<Result<void>> confirm(ClusterId cluster, Repair repair);
  void conclude(const ClusterInfo& cluster, const Repair& repair, const operations::Report& report);

  // controller_readings.cpp
  [[nodiscard]] ClusterState state_of(const Cluster& cluster, const FleetView& view, AbsentMembers absent = {}) const;
  [[nodiscard]] std::map<ClusterId, AbsentMembers> find_absent(const FleetView& view) const;
  [[nodiscard]] std::optional<CommitStall> stall_of(const InstanceKey& master) const;
  void update_stalls(const FleetView& view);
  void begin_due_comparisons(const ClusterState& state);
  static Task compare(std::shared_ptr<Controller> self, InstanceKey old_master);

  std::shared_ptr<PlannedOperations> operations_;
  std::shared_ptr<MasterInspection> inspection_;
  RecordUpdates updates_;
  Context& context_;
  Attempts attempts_;
  std::map<InstanceKey, StalledMaster> stalled_;
  std::map<InstanceKey, std::shared_ptr<ConnectionLimit>> connection_limits_;
  std::map<InstanceKey, Comparison> comparisons_;
  std::set<InstanceKey> withdrawn_;  // whose running repair was no longer needed or allowed when it had its locks
  std::set<InstanceKey> immovable_;  // lost replicas whose last move was refused for good
  std::set<InstanceKey> diverged_;   // lost replicas whose last move was refused for their extra transactions
  Clock::time_point next_round_;
  bool is_round_wanted_ = false;
  bool is_running_ = false;
};

}  // namespace topology::supervisor
