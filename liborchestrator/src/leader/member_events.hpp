// Records an event when the role or the state of a cluster's member changes.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "group/state_client.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor.hpp"

namespace orchestrator {

// Confined to one executor; what it refers to outlives its calls.
class MemberEvents {
 public:
  MemberEvents(StateClient& state, topology::Discovery& discovery, topology::Supervisor& supervisor)
      : state_(state), discovery_(discovery), supervisor_(supervisor) {}

  // The next record() assesses this server's cluster.
  void note_change(const topology::InstanceKey& server) { changed_.insert(server); }
  // Also assesses some other clusters in turn, for changes such as lag. After an error, the next call repeats the work.
  [[nodiscard]] boost::asio::awaitable<void> record();

 private:
  using Members = std::map<topology::InstanceKey, state::Member>;
  using Recorded = std::map<topology::ClusterId, Members>;

  [[nodiscard]] std::set<topology::ClusterId> due_clusters(const topology::Topology& topology);
  [[nodiscard]] std::vector<state::Command> changes();

  StateClient& state_;
  topology::Discovery& discovery_;
  topology::Supervisor& supervisor_;
  std::optional<Recorded> recorded_;
  std::set<topology::InstanceKey> changed_;
  std::size_t next_cluster_ = 0;
};

}  // namespace orchestrator
