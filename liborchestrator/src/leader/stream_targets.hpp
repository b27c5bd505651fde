// Publishes the stream replica of each cluster, as the master is published.
#pragma once

#include "kvstore/reconciler.hpp"
#include "leader/publishing.hpp"
#include "leader/routing_targets.hpp"

namespace orchestrator {

// One reconciler for each key-value store below KVClusterStreamPrefix, and one for PublishStreamProcesses. A cluster
// without a stream replica keeps what was published last. Confined to one executor.
class StreamTargets {
 public:
  // The stream replicas, with their addresses and the epoch. Not called after stop().
  using Wanted = std::function<boost::asio::awaitable<kvstore::Reconciler::Masters>()>;

  // Reads the TLS files of the stores, also when it is called again. Errors: those of configured_stores().
  [[nodiscard]] kvstore::Result<void> open(const boost::asio::any_io_executor& executor, const KvSettings& settings,
                                           const Wanted& wanted, const Publishing::MayWrite& may_write);
  // `prefix` is that of the target's keys.
  void add_commands(const boost::asio::any_io_executor& executor, const std::shared_ptr<CommandTarget>& commands,
                    const std::string& prefix, const Wanted& wanted);
  void start();
  void stop();

 private:
  std::map<std::string, std::unique_ptr<kvstore::Reconciler>> reconcilers_;  // by the name of the store
};

}  // namespace orchestrator
