// What a supervisor needs of the program that runs it.
#pragma once

#include "topology/analysis.hpp"
#include "topology/hook_moment.hpp"
#include "topology/operations/request.hpp"
#include "topology/recovery/report.hpp"
#include "topology/server_identity.hpp"
#include "topology/supervisor/log.hpp"
#include "topology/supervisor/readiness.hpp"
#include "topology/supervisor/store.hpp"

namespace topology::supervisor {

class MasterMonitor;
struct RecoveryOrder;

// Tells clients that a cluster has another master. An error is reported, and undoes nothing.
using PublishMaster = std::function<boost::asio::awaitable<Result<void>>(std::string alias, InstanceKey master)>;

struct HookOutcome {
  std::string failure{};                // "" when all commands succeeded
  bool is_cut_off = false;              // this program stops; the next one runs the commands again
  std::vector<RecoveryStep> remarks{};  // for the recovery's history
  std::string output{};                 // the end of what the last command has printed
};

struct HookPort {
  using Show = std::function<void(std::vector<RecoveryStep>)>;  // progress while the commands run

  std::function<bool(HookMoment)> has_commands = [](HookMoment) { return false; };
  std::function<boost::asio::awaitable<HookOutcome>(HookMoment, HookValues, Show)> run{};
  // Makes the call of `run` for this recovery return soon.
  std::function<void(const std::string& recovery_uid)> cancel = [](const std::string&) {};
};

// With `fresh`, the site's master is read again.
enum class SiteReading { recent, fresh };

// Reaches the supervisor of another site, by the link that Supervisor::pair_site() was given. Each call must end within
// seconds. An error must not contain the link.
struct SitePort {
  // Returns the text of its Supervisor::describe_site().
  std::function<boost::asio::awaitable<Result<std::string>>(std::string link, SiteReading)> describe{};
  // Runs this promotion there, on the cluster's present master. It continues if the call ends first.
  std::function<boost::asio::awaitable<Result<operations::Report>>(std::string link, operations::Request)> promote{};
  // Asks the other group for the dry run of a promotion.
  std::function<boost::asio::awaitable<Result<operations::Report>>(std::string link, operations::Request)> predict{};
};

// Called on the supervisor's executor. They must not block. on_log must not throw; an exception of the others is
// logged, and interrupts nothing.
struct SupervisorEvents {
  LogSink on_log{};
  // After each analysis, without the findings about replaced masters.
  std::function<void(const std::vector<Finding>&, std::chrono::nanoseconds lasted)> on_analyzed = [](const auto&,
                                                                                                     auto) {};
  std::function<void(const Finding&)> on_recovery_begun = [](const auto&) {};
  std::function<void(const Finding&, const recovery::RecoveryReport&, bool is_automatic)> on_recovery_ended =
      [](const auto&, const auto&, bool) {};
  // An automatic repair has changed the server, or has failed to. For the audit.
  std::function<void(const ClusterInfo&, const InstanceKey&, const std::string& message)> on_repair =
      [](const auto&, const auto&, const auto&) {};
  // Under SupervisorPolicy::observes_only: what a recovery of this failure has done on a model. For the audit.
  std::function<void(const Finding&, const recovery::RecoveryReport&, const std::string& message)> on_prediction =
      [](const auto&, const auto&, const auto&) {};
  // An interrupted operation has been finished, undone or given up. Nobody waits for this report.
  std::function<void(const operations::Request&, const operations::Report&)> on_interruption_ended = [](const auto&,
                                                                                                        const auto&) {};
};

// Only the store is required.
struct SupervisorPorts {
  explicit SupervisorPorts(OperationStore& records) : store(records) {}

  OperationStore& store;
  PublishMaster publish;
  HookPort hooks;
  SupervisorEvents events;
  // A monitor that the program keeps while others lead. Without one the supervisor has its own.
  MasterMonitor* shared_monitor = nullptr;
  std::string hostname;  // of this machine, for records and hooks
  // The name that replicas are to use for a server.
  std::function<InstanceKey(const InstanceKey&)> unresolve = std::identity();
  // The text of Recovery::analysis_entry.
  std::function<std::string(const Finding&, const RecoveryOrder&)> describe = [](const Finding&, const RecoveryOrder&) {
    return std::string();
  };
  // Keeps the store, discovery and these functions alive while its result is held: work may outlast Supervisor::stop().
  // Not needed when they live until Supervisor::shutdown() has returned or the executor has stopped.
  std::function<std::shared_ptr<const void>()> hold = [] { return nullptr; };

  // For readiness: the stores that masters are published to, and the database server that holds the OperationStore.
  std::function<std::vector<StoreHealth>()> store_health = [] { return std::vector<StoreHealth>(); };
  std::function<boost::asio::awaitable<std::optional<ServerIdentity>>()> find_state_server;

  // For proxies that can hold back the writes of a cluster: called just before a takeover makes the master read-only,
  // and again if no other master is published. Each must return within two seconds. Both may be empty.
  std::function<boost::asio::awaitable<void>(std::string alias)> pause_writes;
  std::function<boost::asio::awaitable<void>(std::string alias)> resume_writes;

  // Stores the latest observations for the next leader without the usual delay, after a master's role has changed. It
  // reports its own errors. May be empty.
  std::function<boost::asio::awaitable<void>()> store_topology;

  // For readiness and what-if. It must return within a second or two. May be empty.
  std::function<boost::asio::awaitable<ProgramReadiness>()> check_program;

  SitePort other_sites;  // needed only for a pair of sites with two supervisors
  // Called when a standby has passed all checks of its promotion. An error refuses the promotion. May be empty.
  std::function<boost::asio::awaitable<Result<void>>()> before_promotion;
};

}  // namespace topology::supervisor
