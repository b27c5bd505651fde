// What only the leader does to the outside: probing instances, recording what was seen, publishing masters, recovering
// from failures.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <memory>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "leader/publishing.hpp"
#include "leader/recorder.hpp"
#include "recovery/readiness_service.hpp"
#include "recovery/recovery_service.hpp"
#include "topology/discovery.hpp"

namespace orchestrator {

// All of it outlives the services.
struct LeaderPorts {
  StateClient& state;
  api::OperatorStore& operators;
  MasterMonitor& monitor;
  Metrics& metrics;
};

// One object for each time that this node leads, so that nothing is left of the time before. Confined to one executor.
class LeaderServices : public std::enable_shared_from_this<LeaderServices> {
 public:
  // Errors: settings of the key-value stores that cannot be used.
  [[nodiscard]] static kvstore::Result<std::shared_ptr<LeaderServices>> make(boost::asio::any_io_executor executor,
                                                                             const Configuration& configuration,
                                                                             const LeaderPorts& ports,
                                                                             topology::Probing probing);
  LeaderServices(const LeaderServices&) = delete;
  LeaderServices& operator=(const LeaderServices&) = delete;

  // Begins with what the state knows, also of instances that this node has never seen; their number.
  [[nodiscard]] boost::asio::awaitable<state::Result<std::size_t>> start(const Configuration& configuration);
  void reconfigure(const Configuration& configuration);
  // Records what is not recorded yet.
  [[nodiscard]] boost::asio::awaitable<state::Result<void>> finish();
  // Ends everything at once.
  void stop();

  [[nodiscard]] topology::Discovery& discovery() { return *discovery_; }
  [[nodiscard]] Recorder& recorder() { return *recorder_; }
  [[nodiscard]] Publishing& publishing() { return *publishing_; }
  [[nodiscard]] RecoveryService& recoveries() { return *recoveries_; }
  [[nodiscard]] ReadinessService& readiness() { return *readiness_; }

 private:
  LeaderServices(StateClient& state, topology::Probing probing) : state_(state), probing_(probing) {}
  [[nodiscard]] RecoveryParts recovery_parts(const LeaderPorts& ports);
  [[nodiscard]] topology::DiscoveryPolicy policy(const Configuration& configuration) const;

  StateClient& state_;
  topology::Probing probing_;
  std::unique_ptr<Recorder> recorder_;
  std::unique_ptr<topology::Discovery> discovery_;
  std::unique_ptr<Publishing> publishing_;
  std::unique_ptr<RecoveryService> recoveries_;
  std::unique_ptr<ReadinessService> readiness_;
};

}  // namespace orchestrator
