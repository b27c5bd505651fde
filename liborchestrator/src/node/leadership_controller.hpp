// Starts and stops what only the leader does, as the group says.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string_view>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "leader/leader_services.hpp"
#include "node/operator_store.hpp"
#include "topology/topology.hpp"

namespace orchestrator {

class GoMigration;

struct LeadershipParts {
  const group::Group& group;
  StateClient& state;
  GroupOperatorStore& operators;
  MasterMonitor& monitor;
  Metrics& metrics;
  GoMigration& migration;
  CheckProgram check_program;
};

// Confined to one executor, whose last handler it outlives; what it refers to outlives it.
class LeadershipController {
 public:
  // The configuration may change while the server runs; see reconfigure(). `probing` is how this node probes as leader.
  LeadershipController(boost::asio::any_io_executor executor, const LeadershipParts& parts,
                       const Configuration& configuration, topology::Probing probing);
  LeadershipController(const LeadershipController&) = delete;
  LeadershipController& operator=(const LeadershipController&) = delete;

  // Errors: settings with which this node could not lead.
  [[nodiscard]] kvstore::Result<void> check() const;
  void start();
  // Records what the leader has seen, and stops its services for good.
  [[nodiscard]] boost::asio::awaitable<void> finish();
  // The same without recording.
  void stop();
  void reconfigure();

  // What the group says; see GroupEvents.
  void on_leading();
  void on_other_leader(std::string_view name);
  void on_failed();

  // Null while this node does not lead.
  [[nodiscard]] std::shared_ptr<LeaderServices> leader_services() const { return leader_services_; }
  // What the state showed when it was last looked at, for those who ask while nobody leads. Never null.
  [[nodiscard]] std::shared_ptr<const topology::Topology> standby() const { return standby_; }
  [[nodiscard]] boost::asio::awaitable<void> look_at_state();
  // Comes back when this node leads and its services have started, or when the group cannot go on here.
  [[nodiscard]] boost::asio::awaitable<void> wait_until_leading();

 private:
  boost::asio::awaitable<void> follow_leadership();
  boost::asio::awaitable<void> start_leading();
  void stop_leading();
  void notice() { changed_.cancel(); }
  boost::asio::awaitable<void> wait_for_change();

  boost::asio::any_io_executor executor_;
  const group::Group& group_;
  StateClient& state_;
  GroupOperatorStore& operators_;
  MasterMonitor& monitor_;
  Metrics& metrics_;
  GoMigration& migration_;
  CheckProgram check_program_;
  const Configuration& configuration_;
  topology::Probing probing_;
  boost::asio::steady_timer changed_;
  std::shared_ptr<LeaderServices> leader_services_;
  std::shared_ptr<const topology::Topology> standby_ = std::make_shared<const topology::Topology>();
  bool is_led_by_other_ = false;
  bool is_standby_old_ = false;  // another node has led since
  bool has_failed_ = false;
  bool stopping_ = false;
};

}  // namespace orchestrator
