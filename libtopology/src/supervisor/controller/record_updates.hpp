// Brings the records of the clusters up to date with the probes, the pings and what operators have done.
#pragma once

#include "supervisor/controller/term_reviews.hpp"
#include "supervisor/inspection/data_examinations.hpp"
#include "supervisor/inspection/master_inspection.hpp"
#include "supervisor/state/context.hpp"
#include "supervisor/state/record_keeper.hpp"

namespace topology::supervisor {

// A part of the controller. No setting is recorded of a cluster while it is in flux.
class RecordUpdates {
 public:
  using Task = boost::asio::awaitable<void>;

  RecordUpdates(Context& context, std::shared_ptr<MasterInspection> inspection)
      : inspection_(std::move(inspection)), reviews_(std::make_shared<TermReviews>(context)), context_(context) {}

  // The steps of a round, in this order. The arguments must outlive the tasks.
  void check_semi_sync_replicas(const FleetView& view);
  Task update(const Cluster& cluster, const FleetView& view);
  // Deletes the records of forgotten servers and clusters.
  void purge(const FleetView& view);
  Task update_losses(const FleetView& view, const std::function<bool(const InstanceKey&)>& awaits_move);

  // Records the members of the server's cluster. Call it before an operation on the server.
  void record_members(const InstanceKey& server);
  // Call it before an operation too, so that no repair undoes --allow second-writer.
  void record_second_writer(const operations::Request& request);
  // Call it after an operation has succeeded. A setting that an operator has disabled is no longer restored.
  void record_success(const operations::Request& request, const ClusterId& cluster, bool has_moved_events);

 private:
  Task update_master(const Cluster& cluster, const Node& master, const FleetView& view);
  void confirm(const ClusterId& cluster, const Node& writer, const FleetView& view);
  void update_guests(const Cluster& cluster, const FleetView& view);
  void update_boundary(const Cluster& cluster, const FleetView& view);
  void fence_abandoned_masters(const Cluster& cluster, const Node& master, const FleetView& view);
  void distrust_first_probes(const ClusterRecord& record, const Topology& earlier, const FleetView& view);

  std::shared_ptr<MasterInspection> inspection_;
  std::shared_ptr<TermReviews> reviews_;
  Context& context_;
  std::shared_ptr<DataExaminations> examinations_ = std::make_shared<DataExaminations>(context_);
  RecordKeeper& keeper_ = *context_.keeper;
  ClusterRecords& records_ = keeper_.records();
  std::map<ClusterId, SystemTime> next_search_;              // for a former primary
  std::map<ClusterId, SystemTime> next_reading_;             // of the options of an outside channel
  std::map<ClusterId, BinlogCoordinates> source_positions_;  // at the previous reading
  std::shared_ptr<const Topology> checked_topology_ = std::make_shared<const Topology>();
  std::chrono::steady_clock::time_point next_purge_ = std::chrono::steady_clock::now() + std::chrono::hours(1);
};

}  // namespace topology::supervisor
