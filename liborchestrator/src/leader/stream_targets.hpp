// Publishes the stream replica of each cluster, as the master is published.
#pragma once

#include "kvstore/reconciler.hpp"
#include "leader/publishing.hpp"
#include "leader/routing_targets.hpp"

namespace orchestrator {

// The stream replica of each cluster that has one, under the cluster's alias.
[[nodiscard]] std::vector<PublishedMaster> stream_replicas_in(const topology::Topology& topology,
                                                              const PublishingSettings& settings);

// One reconciler for each key-value store below KVClusterStreamPrefix, and one for PublishStreamProcesses. A cluster
// without a stream replica keeps what was published last. Confined to one executor.
class StreamTargets {
 public:
  using Replicas = kvstore::Reconciler::Masters;
  // The stream replicas, with their addresses and the epoch. Not called after stop().
  using Wanted = std::function<boost::asio::awaitable<Replicas>()>;

  StreamTargets(boost::asio::any_io_executor executor, Wanted wanted);

  // Reads the TLS files of the stores, also when it is called again. Errors: those of configured_stores().
  [[nodiscard]] kvstore::Result<void> open(const KvSettings& settings, const Publishing::MayWrite& may_write);
  // `prefix` is that of the target's keys.
  void add_commands(const std::shared_ptr<CommandTarget>& commands, const std::string& prefix);
  void start();
  void stop();

  // One entry for each target. No failover depends on the stream, so the entries publish no master.
  [[nodiscard]] std::vector<api::StoreHealth> health() const;
  // One call for each target, about all clusters or one. The topology must outlive the calls.
  [[nodiscard]] std::vector<boost::asio::awaitable<api::StoreStatus>> read_statuses(
      const topology::Topology& topology, std::optional<topology::ClusterIndex> only) const;

 private:
  void add(const std::shared_ptr<kvstore::KvStore>& store, const kvstore::PublisherOptions& options,
           std::shared_ptr<CommandTarget> commands);

  boost::asio::any_io_executor executor_;
  Wanted wanted_;
  std::shared_ptr<Replicas> latest_ = std::make_shared<Replicas>();          // the last answer of wanted_
  std::map<std::string, std::shared_ptr<kvstore::Reconciler>> reconcilers_;  // by the name of the store
};

}  // namespace orchestrator
