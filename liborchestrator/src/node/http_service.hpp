// What this node answers over HTTP, from the first request to the last.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/discovery_metrics.hpp"
#include "api/legacy/reload_route.hpp"
#include "api/services.hpp"
#include "configuration/configuration.hpp"
#include "group/group.hpp"
#include "hooks/hook_runner.hpp"
#include "http/application.hpp"
#include "http/server.hpp"
#include "node/agreement_watch.hpp"
#include "node/api_ports.hpp"
#include "node/backend_watch.hpp"
#include "node/credential_watch.hpp"
#include "node/fitness_watch.hpp"
#include "node/graphite_sender.hpp"
#include "node/group_watch.hpp"
#include "node/leadership_controller.hpp"
#include "node/local_access.hpp"
#include "node/node_health.hpp"
#include "node/node_metrics.hpp"
#include "node/operation_port.hpp"
#include "node/operator_store.hpp"
#include "node/problem_watch.hpp"
#include "node/readiness_port.hpp"
#include "node/recovery_port.hpp"
#include "node/request_drain.hpp"
#include "node/shared_database_control.hpp"
#include "recovery/supervisor_events.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives; what it refers to outlives it.
class HttpService {
 public:
  struct Parts {
    const Configuration& configuration;
    const std::string& hostname;
    group::Group& group;
    LeadershipController& controller;
    GroupOperatorStore& operators;
    NodeHealth& health;
    MasterMonitor& monitor;
    VoterViews& voters;
    api::Reload reload;
    StateClient& state;
    Metrics& metrics;
    // The changed keys that the last reload could not apply.
    std::function<std::string()> restart_keys = [] { return std::string(); };
    // Gives a shared database up for a waiting server.
    std::function<void()> step_down = [] {};
    // See NodeOptions.
    std::filesystem::path control_socket{};
    std::function<std::string()> check_configuration;  // see Reloader::check()
  };

  HttpService(boost::asio::any_io_executor executor, const Parts& parts);
  HttpService(const HttpService&) = delete;
  HttpService& operator=(const HttpService&) = delete;

  // Serves from now on. Errors: an address that cannot be listened on, a file of TLS that cannot be used.
  [[nodiscard]] http::Result<void> start();
  // For people: where it serves.
  [[nodiscard]] std::string description() const { return server_->description(); }
  // Only after start().
  [[nodiscard]] http::Application& application() { return *application_; }
  void reconfigure();

  // Two steps to the end, each of which lasts as long as RequestDrain has patience: first what is being carried out is
  // finished while all else is still answered, and then nothing more is taken.
  [[nodiscard]] boost::asio::awaitable<void> finish_present_requests();
  [[nodiscard]] boost::asio::awaitable<void> stop();
  // Ends all waiting, now and later.
  void hurry();

 private:
  std::shared_ptr<const api::ApiServices> make_services();
  http::Result<std::optional<http::Forwarding>> make_forwarding();
  [[nodiscard]] http::Router make_router();
  void add_monitoring(http::Router& router);
  void listen_locally(const std::filesystem::path& socket);
  boost::asio::awaitable<CopyCheck> check_copy(topology::InstanceKey donor, topology::InstanceKey server);
  boost::asio::awaitable<ControlResult<ReplicaPlan>> prepare_replica(setup::ReplicaPreparation preparation);
  boost::asio::awaitable<void> count_queue();
  boost::asio::awaitable<void> sample_load();
  boost::asio::awaitable<void> measure_hold();

  boost::asio::any_io_executor executor_;
  Parts parts_;
  std::shared_ptr<const api::ApiSettings> settings_;
  DiscoveredFleet fleet_;
  StoreSubmission submission_;
  LeaderRecoveries recoveries_;
  LeaderReadiness readiness_;
  LeaderOperations operations_;
  ServerGroup control_;
  SharedDatabaseControl shared_control_{control_, parts_.step_down};
  api::QueueHistory queue_;
  net::PeriodicTask tick_;  // of the queue's samples
  Load load_;
  net::PeriodicTask load_tick_;
  net::PeriodicTask hold_tick_;
  BackendWatch backend_;
  GroupWatch group_watch_;
  FitnessWatch fitness_;
  AgreementWatch agreement_;
  CredentialWatch credentials_{executor_, parts_.configuration, parts_.health};
  RecoveryWatch recovery_watch_;
  ProblemWatch problem_watch_;
  HookRunner copy_checks_{executor_};
  std::optional<boost::asio::thread_pool> preparations_;  // of replicas; started by the first one
  NodeMetrics node_;
  GraphiteSender graphite_;
  std::shared_ptr<const api::ApiServices> services_;
  std::optional<http::Application> application_;
  std::unique_ptr<http::Server> server_;
  std::vector<std::unique_ptr<LocalAccess>> local_access_;
  std::optional<RequestDrain> request_drain_;
  bool is_stopping_ = false;
  bool hasty_ = false;  // nothing more is waited for
};

}  // namespace orchestrator
