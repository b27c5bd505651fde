// What a supervisor reads about two sites outside an operation.
#pragma once

#include "core/site_pair.hpp"
#include "topology/mysql/session.hpp"
#include "topology/operations/run.hpp"

namespace topology::operations {

// Each call is about the cluster of this master. The object must outlive it.
struct SiteReadings {
  template <class Value>
  using Reading = boost::asio::awaitable<Result<Value>>;

  InstanceKey master;
  std::shared_ptr<const Topology> topology;
  Options options;

  // Whether the master of the source's site is read-only, and replicates from this cluster.
  [[nodiscard]] Reading<bool> is_fed_by_own_standby(InstanceKey source) const;
  // Whether the source is one of these servers, or replicates from one.
  [[nodiscard]] Reading<bool> leads_to(InstanceKey source, std::vector<ServerIdentity> servers) const;
  // Replaces what the state says about the master and its channel. After an error it has no SiteState::reading.
  [[nodiscard]] boost::asio::awaitable<SiteState> with_reading(SiteState state) const;

  // Behind a proxy, a source cannot tell a standby from any other reader of its binary log. The group of a standby
  // that is not paired therefore holds a user-level lock there, for as long as the returned session exists.
  [[nodiscard]] Reading<std::unique_ptr<mysql::Session>> announce_standby(InstanceKey source) const;
  [[nodiscard]] Reading<bool> has_announced_standby(InstanceKey member) const;
};

}  // namespace topology::operations
