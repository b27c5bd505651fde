// Prepares the resumption of a recovery that another node has begun.
#pragma once

#include <optional>
#include <vector>

#include "policy/failure_scope.hpp"
#include "policy/recovery_history.hpp"
#include "topology/analysis.hpp"
#include "topology/recovery/ports.hpp"
#include "topology/supervisor/master_monitor.hpp"

namespace topology::supervisor {

// The failure that the recovery is about. Pure.
[[nodiscard]] Finding failure_of(const Recovery& recovery, const Topology& topology);

// The replicas that the journal names, whatever they replicate from by now; those that the topology no longer has are
// left out. Pure.
[[nodiscard]] std::vector<recovery::Contender> journaled_replicas(const std::vector<recovery::JournalEntry>& journal,
                                                                  const FleetView& view,
                                                                  const SupervisorPolicy& settings);

// The part of the report that hooks receive. Pure.
[[nodiscard]] recovery::RecoveryReport report_of(const Recovery& recovery);

// The failed server was judged by an earlier leader, and its replicas may have been frozen since, so that they cannot
// confirm anything. This node's detector decides if it has a verdict; otherwise the other voters and new connections
// do.
class ResumedCheck final : public recovery::Witness {
 public:
  // Monitor and options outlive it.
  ResumedCheck(MasterMonitor& monitor, const recovery::RecoveryOptions& options, InstanceKey failed)
      : monitor_(monitor), options_(options), failed_(std::move(failed)) {}

  boost::asio::awaitable<Judgement> look(std::chrono::steady_clock::time_point deadline) override;

 private:
  [[nodiscard]] std::optional<Judgement> detector_verdict() const;
  boost::asio::awaitable<Judgement> try_to_connect(std::chrono::steady_clock::time_point deadline);

  MasterMonitor& monitor_;
  const recovery::RecoveryOptions& options_;
  InstanceKey failed_;
};

}  // namespace topology::supervisor
