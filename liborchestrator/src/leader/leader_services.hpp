// What only the leader does to the outside: probing instances, recording what was seen, publishing masters, recovering
// from failures.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <cstddef>
#include <deque>
#include <memory>

#include "configuration/configuration.hpp"
#include "group/state_client.hpp"
#include "hooks/hook_runner.hpp"
#include "leader/master_events.hpp"
#include "leader/member_events.hpp"
#include "leader/publishing.hpp"
#include "leader/recorder.hpp"
#include "recovery/replicated_store.hpp"
#include "recovery/supervisor_events.hpp"
#include "topology/discovery.hpp"
#include "topology/supervisor.hpp"

namespace orchestrator {

using CheckProgram = decltype(topology::SupervisorPorts::check_program);

// All of it outlives the services.
struct LeaderPorts {
  StateClient& state;
  api::OperatorStore& operators;
  MasterMonitor& monitor;
  Metrics& metrics;
  CheckProgram check_program;
};

// One object for each time that this node leads, so that nothing is left of the time before. Confined to one executor.
class LeaderServices : public std::enable_shared_from_this<LeaderServices> {
 public:
  // Errors: settings of the key-value stores that cannot be used.
  [[nodiscard]] static kvstore::Result<std::shared_ptr<LeaderServices>> make(
      const boost::asio::any_io_executor& executor, const Configuration& configuration, const LeaderPorts& ports,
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
  // Raises the epochs of the publishing commands, whose targets may be shared with another group.
  [[nodiscard]] boost::asio::awaitable<topology::Result<void>> raise_epochs();
  [[nodiscard]] topology::Supervisor& supervisor() { return *supervisor_; }
  [[nodiscard]] const HookRunner& hooks() const { return hooks_; }
  // Returns when the present state of these servers' clusters is in the event log, or cannot be written.
  [[nodiscard]] boost::asio::awaitable<void> record_members(const std::vector<topology::InstanceKey>& servers);

 private:
  LeaderServices(const boost::asio::any_io_executor& executor, const LeaderPorts& ports, topology::Probing probing);

  [[nodiscard]] topology::SupervisorPorts supervisor_ports(const boost::asio::any_io_executor& executor,
                                                           const Configuration& configuration,
                                                           const LeaderPorts& ports);
  void stop_supervising();
  [[nodiscard]] kvstore::Result<std::unique_ptr<Publishing>> make_publishing();
  boost::asio::awaitable<state::Result<void>> load_keys(Publishing& publishing);
  boost::asio::awaitable<void> replace_publishing(std::uint64_t change);
  void add_seeds(const Configuration& configuration, const std::vector<std::string>& skipped);
  [[nodiscard]] topology::DiscoveryPolicy policy(const Configuration& configuration) const;

  boost::asio::any_io_executor executor_;
  Configuration configuration_;
  StateClient& state_;
  topology::Probing probing_;
  Metrics& metrics_;
  ReplicatedStore store_;
  HookRunner hooks_;
  MasterEvents master_events_;
  HookSettings hook_settings_;
  std::shared_ptr<const NodePorts> functions_;
  std::unique_ptr<Recorder> recorder_;
  std::unique_ptr<topology::Discovery> discovery_;
  PublishingSettings publishing_settings_;
  std::uint64_t target_changes_ = 0;  // a stop counts as one
  bool has_old_targets_ = false;
  std::deque<std::unique_ptr<Publishing>> retired_;
  std::unique_ptr<Publishing> publishing_;
  std::unique_ptr<topology::Supervisor> supervisor_;
  std::optional<MemberEvents> member_events_;
};

}  // namespace orchestrator
