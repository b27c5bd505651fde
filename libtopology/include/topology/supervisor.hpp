// Watches the masters of a fleet, replaces those that die, keeps old masters fenced, and runs planned operations.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <set>

#include "topology/discovery.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/supervisor/ports.hpp"

namespace topology::supervisor {

// What a recovery would do now.
struct RecoveryPlan {
  Finding finding;
  bool is_hypothetical = false;     // the server has not failed
  std::vector<Blocker> obstacles;   // why it does not start by itself
  recovery::RecoveryReport report;  // of the recovery on a model of the servers, without hooks
  std::vector<operations::Statement> statements;
  std::string tree;  // the cluster afterwards
};

// One object serves one term of leadership. Confined to the discovery's executor, which must run one handler at a time.
// Work that has begun goes on when its caller is cancelled.
//
// An exception in the background is logged as an error, and a loop that it has ended is restarted after a second. It is
// thrown from the executor's run() if there is no on_log, or if it has interrupted a recovery or an operation.
class Supervisor {
 public:
  Supervisor(boost::asio::any_io_executor executor, Discovery& discovery, SupervisorPolicy policy,
             SupervisorPorts ports);
  ~Supervisor();
  Supervisor(const Supervisor&) = delete;
  Supervisor& operator=(const Supervisor&) = delete;

  // Finishes or undoes what the store has as interrupted; then recovers, fences and rejoins automatically.
  void lead();
  // For good. Work that has begun goes on for as long as the store says that this program leads.
  void stop();
  // Stops it, and returns when nothing of it runs: recoveries, operations and their hooks have ended. The store, the
  // discovery and the ports may then be destroyed; call nothing but the destructor afterwards. Keep discovery running
  // until then. Do not await it from a hook or port, which it would wait for. It does not fail.
  [[nodiscard]] boost::asio::awaitable<void> shutdown();
  void reconfigure(SupervisorPolicy policy);
  // Analyzes now instead of within a second.
  void fleet_has_changed();

  enum class Healthy { left_out, included };
  // What is wrong now, downtimed instances included.
  [[nodiscard]] std::vector<Finding> findings(Healthy healthy = Healthy::left_out) const;
  // Another server has taken its place, and it has not been seen as a replica, or read-only, since.
  [[nodiscard]] bool is_replaced(const InstanceKey& instance) const;
  // The master that replaced it, until it has rejoined its cluster or an operator has released it.
  [[nodiscard]] std::optional<InstanceKey> successor_of(const InstanceKey& instance) const;
  // The outcomes so far and the running steps of this program's recoveries, without ids.
  [[nodiscard]] std::vector<RecoveryStep> live_steps() const;
  [[nodiscard]] std::vector<RunningOperation> running() const;
  // The members of these clusters as readiness() lists them, without advice. A cluster is left out while its master is
  // being replaced, and until its servers have been probed. What a failover has left of a cluster has no members.
  [[nodiscard]] std::map<ClusterId, std::vector<MemberStatus>> settled_members(
      const std::set<ClusterId>& clusters) const;
  // Has the operation with this Request::id undo its changes, or a drain stop after its present step. Does not wait;
  // the reason becomes the operation's message. Errors: Errc::invalid_argument if none is running; Errc::unsafe after
  // the point of no return of a takeover, the first change of a rebuild, or an interruption.
  [[nodiscard]] Result<void> abort(std::string_view id, const std::string& reason);
  // The ids of the operations that have a journal, and are therefore resumed. Errors: those of the store.
  [[nodiscard]] boost::asio::awaitable<Result<std::set<std::string>>> journaled_ids();

  // Ignores filters, downtimes, earlier recoveries and the global switch. Returns when the hooks have ended.
  // Errors: the server needs no recovery, or one of its cluster is running.
  [[nodiscard]] boost::asio::awaitable<Result<recovery::RecoveryReport>> recover(InstanceKey failed,
                                                                                 RecoveryOrder order);
  // The same as a dry run.
  [[nodiscard]] boost::asio::awaitable<Result<RecoveryPlan>> plan(InstanceKey failed, RecoveryOrder order);
  // The plan for the cluster's worst failure, or else for the death of its master. Errors: it has no replicas.
  [[nodiscard]] boost::asio::awaitable<Result<RecoveryPlan>> explain(ClusterId cluster);
  // Runs the recoveries that the death of these servers would start on a model of the latest probes, for each cluster
  // that has one of them. Connects to no server, so it does not see locks. Unknown servers are ignored.
  [[nodiscard]] boost::asio::awaitable<std::vector<WhatIf>> what_if(std::set<InstanceKey> dead);

  // Waits for other operations on the same servers. A failover of the cluster cancels it, or refuses it.
  // An operation on several servers first waits up to three seconds for the discovery of their cluster.
  // Errors are in the report, as for operations::run().
  [[nodiscard]] boost::asio::awaitable<OperationResult> run(operations::Request request);
  [[nodiscard]] boost::asio::awaitable<OperationResult> dry_run(operations::Request request);

  // A drain moves the master role and replicas away from the servers, downtimes them, and stores their state. All
  // clusters are checked before the first is changed. An undrain restores that state, and waits until they have caught
  // up. A retirement drains, detaches and forgets servers that are not masters.
  [[nodiscard]] boost::asio::awaitable<DrainResult> drain(DrainRequest request);
  // Also after its downtime has ended. It should get no clients; neither should a server whose rebuild has not ended.
  [[nodiscard]] bool is_out_of_service(const InstanceKey& instance) const;
  // A recovery has gone on without the server, which has no place in its cluster yet.
  [[nodiscard]] bool is_lost(const InstanceKey& instance) const;
  // Ends the doubt about the server's data: its present errant transactions become harmless, and so do a crash, a
  // restore, and DestroyedGtids that the master has issued again. Returns the accepted GTIDs, else "the data", or "" if
  // there was no doubt. Errors: the store cannot be written.
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> acknowledge_errant(InstanceKey replica);
  // Lists a discovered server as a joining member of the master's cluster until it replicates. Changes no server.
  // Errors: either is unknown; the server belongs to another cluster; the store cannot be written.
  [[nodiscard]] boost::asio::awaitable<Result<void>> add_member(InstanceKey server, InstanceKey master);
  [[nodiscard]] std::optional<ClusterId> cluster_joined_by(const InstanceKey& instance) const;

  // With SupervisorPolicy::chooses_stream_replica: the replica to which each cluster's log readers are to be sent.
  // Under Durability::wait, every transaction that they get from it stays in the cluster.
  [[nodiscard]] std::map<ClusterId, InstanceKey> stream_replicas() const;
  // The cluster replicates from an outside source, and takes no writes until the operation "promote".
  [[nodiscard]] bool is_standby(const ClusterId& cluster) const;

  // Declares the cluster behind the link as the other site; see SitePort. Call it at the standby first, and then at the
  // primary. A cluster and its standby in the same supervisor are paired automatically. `address` leads to the other
  // site's master while that takes writes. Errors: no answer; neither is the other's standby; a change of site is
  // running.
  [[nodiscard]] boost::asio::awaitable<Result<void>> pair_site(ClusterId cluster, std::string link,
                                                               std::optional<InstanceKey> address);
  // Only this cluster's record is changed. Errors: the store cannot be written.
  [[nodiscard]] boost::asio::awaitable<Result<void>> unpair_site(ClusterId cluster);
  // JSON for the supervisor of the other site. Errors: the cluster has no record; this program no longer leads.
  [[nodiscard]] boost::asio::awaitable<Result<std::string>> describe_site(ClusterId cluster, SiteReading reading);

  // Of one cluster, or of all. Errors: the store cannot be read.
  using Readiness = Result<std::vector<ClusterReadiness>>;
  [[nodiscard]] boost::asio::awaitable<Readiness> readiness(std::optional<ClusterId> cluster, SettingsAge settings);
  // Of the clusters that are recovered automatically, without the servers that a failover left behind.
  [[nodiscard]] boost::asio::awaitable<Readiness> readiness_of_recovered_clusters();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace topology::supervisor

namespace topology {
using supervisor::Supervisor;
using supervisor::SupervisorPolicy;
using supervisor::SupervisorPorts;
}  // namespace topology
