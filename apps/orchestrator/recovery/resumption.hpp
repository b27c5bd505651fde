// Turns what the state has of an unfinished recovery into what its next node needs to go on.
#pragma once

#include <optional>
#include <vector>

#include "recovery/failure_scope.hpp"
#include "recovery/master_monitor.hpp"
#include "recovery/recovery_history.hpp"
#include "topology/analysis.hpp"
#include "topology/recovery/ports.hpp"

namespace orchestrator {

// The failure that it is about. Pure.
[[nodiscard]] topology::Finding failure_of(const state::Recovery& recovery, const topology::Topology& topology);

// The replicas that the journal names, whatever they replicate from by now; those that the picture has lost are left
// out. Pure.
[[nodiscard]] std::vector<topology::recovery::Contender> journaled_replicas(
    const std::vector<topology::recovery::JournalEntry>& journal, const FleetView& view,
    const RecoverySettings& settings);

// As far as hooks are told of it. Pure.
[[nodiscard]] topology::recovery::RecoveryReport report_of(const state::Recovery& recovery);

// The failed server was judged by an earlier leader, and its replicas may have been frozen since, so that they cannot
// confirm anything. This node's detector decides if it has a verdict; otherwise the other voters and new connections
// do.
class ResumedWitness final : public topology::recovery::Witness {
 public:
  // Monitor and options outlive it.
  ResumedWitness(MasterMonitor& monitor, const topology::recovery::RecoveryOptions& options,
                 topology::InstanceKey failed)
      : monitor_(monitor), options_(options), failed_(std::move(failed)) {}

  boost::asio::awaitable<topology::Judgement> look(std::chrono::steady_clock::time_point deadline) override;

 private:
  [[nodiscard]] std::optional<topology::Judgement> detector_verdict() const;
  boost::asio::awaitable<topology::Judgement> try_to_connect(std::chrono::steady_clock::time_point deadline);

  MasterMonitor& monitor_;
  const topology::recovery::RecoveryOptions& options_;
  topology::InstanceKey failed_;
};

}  // namespace orchestrator
