// Reads a topology once and answers questions about it, for a short program without an event loop.
#pragma once

#include <memory>
#include <set>
#include <vector>

#include "topology/discovery.hpp"
#include "topology/supervisor/order.hpp"
#include "topology/supervisor/policy.hpp"
#include "topology/topology.hpp"

namespace topology {

// Changes no server. Each call blocks, and nothing runs between calls. Use it on one thread at a time.
// It does not know the maintenance, downtimes, promotion rules or recoveries of a running group.
class Inspector {
 public:
  // Follows replication from the seed, and returns when each server has answered or failed. A server other than the
  // seed that fails is no error.
  // Errors: Errc::invalid_argument for a seed without a host or port, or an account without a user; those of the seed's
  // probe, such as Errc::connection_failed and access_denied; Errc::timeout after a minute.
  [[nodiscard]] static Result<Inspector> scan(const InstanceKey& seed, const mysql::Credentials& account);
  // The same with the account and TLS options of policy.probe. what_if() and dry_run() follow the policy.
  [[nodiscard]] static Result<Inspector> scan(const InstanceKey& seed, const supervisor::SupervisorPolicy& policy);
  // Connects to no server, and takes each for what it was when the memory was made. The memory may come from memory(),
  // from load_memory() in topology/stored_observation.hpp, or from observations of your own.
  [[nodiscard]] static Inspector from(DiscoveryMemory memory, const supervisor::SupervisorPolicy& policy);

  Inspector(Inspector&&) noexcept;
  Inspector& operator=(Inspector&&) noexcept;
  ~Inspector();

  // As scan() found it; never null.
  [[nodiscard]] std::shared_ptr<const Topology> topology() const;
  // For from() and save_memory().
  [[nodiscard]] DiscoveryMemory memory() const;
  // What the death of these servers would do to each of their clusters. Connects to no server.
  // Errors: Errc::invalid_argument if there are none, or one is not in the topology.
  [[nodiscard]] Result<std::vector<supervisor::WhatIf>> what_if(const std::set<InstanceKey>& dead) const;
  // Reads the servers, and runs the operation on a model of them. Errors are in the report, as for operations::run().
  [[nodiscard]] operations::Report dry_run(operations::Request request) const;

 private:
  struct Impl;
  explicit Inspector(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace topology
