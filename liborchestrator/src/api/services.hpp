// What the routes need of the rest of the server: small ports, so that tests run the real routes without servers.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/discovery_metrics.hpp"
#include "api/objects.hpp"
#include "api/operations.hpp"
#include "api/readiness.hpp"
#include "api/recoveries.hpp"
#include "http/authentication.hpp"
#include "http/router.hpp"
#include "orchestrator/group_types.hpp"
#include "setup/replica_preparation.hpp"
#include "state/operator_store.hpp"
#include "topology/problems.hpp"
#include "topology/topology.hpp"
#include "views/store_status.hpp"

namespace orchestrator::api {

// Discovery as the routes use it; see topology::Discovery for what each call means. Called on the server's executor.
class Fleet {
 public:
  using Probed = topology::Result<std::shared_ptr<const topology::Observation>>;

  virtual ~Fleet() = default;
  virtual boost::asio::awaitable<Probed> discover(topology::InstanceKey key) = 0;
  virtual void discover_later(const topology::InstanceKey& key) = 0;
  virtual boost::asio::awaitable<Probed> refresh(topology::InstanceKey key) = 0;
  // False when it was not known.
  virtual bool forget(const topology::InstanceKey& key) = 0;
  virtual std::size_t forget_cluster(const topology::ClusterId& id) = 0;
  // Ends when all that happened so far is recorded and survives a restart; an error when it cannot be.
  virtual boost::asio::awaitable<topology::Result<void>> recorded() = 0;
  virtual boost::asio::awaitable<topology::Result<topology::InstanceKey>> resolve(topology::InstanceKey key) = 0;
  [[nodiscard]] virtual topology::InstanceKey resolved(const topology::InstanceKey& key) const = 0;
  virtual void expire_resolved_names() {}
  // Never null.
  [[nodiscard]] virtual std::shared_ptr<const topology::Topology> topology() = 0;
  [[nodiscard]] virtual std::vector<topology::ProbeSample> probes(std::chrono::seconds last) const = 0;
};

struct SubmittedMasters {
  std::vector<KeyValuePair> pairs;
  std::size_t count = 0;  // what "Submitted N masters" says
  std::string error;      // "" when every store took everything
};

// Writes masters to the key-value stores; of one cluster or of all. Suspends at most for the stores' own deadline.
class MasterSubmission {
 public:
  virtual ~MasterSubmission() = default;
  virtual boost::asio::awaitable<SubmittedMasters> submit(std::shared_ptr<const topology::Topology> topology,
                                                          std::optional<topology::ClusterIndex> cluster) = 0;
  // Reads them back.
  virtual boost::asio::awaitable<topology::Result<std::vector<StoreStatus>>> status(
      std::shared_ptr<const topology::Topology> topology, std::optional<topology::ClusterIndex> cluster) = 0;
  // Stops updating a former key or an unused store.
  virtual boost::asio::awaitable<topology::Result<void>> retire(Retirement retirement) = 0;
  // Reads the runtime table of each ProxySQL.
  virtual boost::asio::awaitable<topology::Result<std::vector<ProxyServers>>> proxy_servers() {
    co_return std::vector<ProxyServers>();
  }
  // Why the instance should get no clients in this role; "" if it should.
  [[nodiscard]] virtual std::string problem_as(ServingRole, const topology::InstanceKey&) const {
    return "this node checks no instances";
  }
  // Another number whenever status() may have changed.
  [[nodiscard]] virtual std::uint64_t revision() const = 0;
};

// What may be done to the group of servers. Each call ends within seconds, with an error if it has not been done.
class GroupControl {
 public:
  template <class T>
  using Outcome = boost::asio::awaitable<topology::Result<T>>;

  virtual ~GroupControl() = default;
  // Hands leadership to the member whose name or address contains the text; "": to any other.
  virtual Outcome<void> yield(std::string to) = 0;
  // The member's complete address.
  virtual Outcome<std::string> add(std::string address) = 0;
  virtual Outcome<std::string> remove(std::string address) = 0;
  virtual Outcome<void> take_snapshot() = 0;
  // The bytes of a backup file.
  virtual Outcome<std::string> backup() = 0;
};

// A list of hooks as it may be shown: arguments can hold secrets.
struct ShownHooks {
  std::string list;                   // "PreFailoverProcesses"
  std::vector<std::string> programs;  // one for each command; "" where it does not begin with a plain name
};

// Settings that may change while the server runs. The functions must not throw.
struct ApiSettings {
  topology::ViewPolicy view;
  // Beginning of every message, "Orchestrator <id> says: " or "" (PrependMessagesWithOrcIdentity).
  std::string message_prefix;
  std::function<bool(const std::string& hostname)> ignores_problems_of = [](const std::string&) { return false; };
  std::function<bool(const topology::Cluster&)> recovers_master = [](const auto&) { return false; };
  std::function<bool(const topology::Cluster&)> recovers_intermediate_master = [](const auto&) { return false; };
  std::function<bool(const topology::Cluster&)> is_protected_by_entry = [](const auto&) { return false; };
  std::function<bool(const topology::Cluster&)> has_durability = [](const auto&) { return false; };
  std::function<bool(const std::string& hostname)> ignores_for_osc = [](const std::string&) { return false; };
  bool saves_transactions = false;  // RebuildSaveDirectory
  RecoveryFilters recovery_filters;
  std::vector<ShownHooks> recovery_hooks;                                  // in the order in which they run
  std::uint16_t default_port = topology::default_mysql_port;               // DefaultInstancePort
  std::chrono::minutes candidate_lifetime{60};                             // CandidateInstanceExpireMinutes
  std::chrono::minutes pool_lifetime{60};                                  // InstancePoolExpiryMinutes
  std::chrono::seconds token_use_time{60};                                 // AccessTokenUseExpirySeconds
  std::chrono::minutes token_lifetime{1440};                               // AccessTokenExpiryMinutes
  std::chrono::seconds recovery_block{3600};                               // RecoveryPeriodBlockSeconds
  enum class PoolHosts { complete, fuzzy } pool_hosts = PoolHosts::fuzzy;  // SupportFuzzyPoolHostnames
  // ORCHESTRATOR_PROFILE=operator: health without a quorum, and the Go program's error texts and times.
  bool serves_kubernetes_operator = false;
  // For the login page.
  http::AuthenticationMethod authentication = http::AuthenticationMethod::none;
  http::Mutations mutations = http::Mutations::allowed;
  std::string web_message;       // WebMessage
  std::string hidden_host_text;  // RemoveTextFromHostnameDisplay
  // For the group of another site.
  bool uses_tls = false;   // UseSSL
  std::string ca_file;     // SSLCAFile
  std::string advertised;  // HTTPAdvertise
  std::string url_prefix;  // URLPrefix
};

// Paths are fixed when the routes are made.
struct ApiPaths {
  std::string url_prefix;                       // "" or "/path"
  std::string status_endpoint = "/api/status";  // StatusEndpoint
  // How browsers reach the routes, as far as the server knows: over TLS they keep cookies to it.
  http::Peer::Transport transport = http::Peer::Transport::plain;
  // Who may submit masters, tag instances and take snapshots of topologies; anyone in the legacy interface.
  http::Access submission = http::Access::anyone;
};

// How ApiServices::trouble begins if the node itself is well.
inline constexpr std::string_view no_quorum_text = "not part of a quorum: ";

// References and functions must outlive the router made from them.
struct ApiServices {
  Fleet& fleet;
  MasterSubmission& masters;
  GroupControl& control;
  OperatorStore& operators;
  const QueueHistory& queue;
  NodeIdentity node;
  std::function<topology::SystemTime()> now = [] { return std::chrono::system_clock::now(); };
  // Never null; asked at each request.
  std::function<std::shared_ptr<const ApiSettings>()> settings = [] { return std::make_shared<const ApiSettings>(); };
  std::function<GroupStatus()> group = [] { return group_of_one("", "", ""); };
  // The group's id if `restore` or `refound` has founded it, and "" otherwise.
  std::function<std::string()> restoration = [] { return std::string(); };
  // Why the server is not healthy (its state cannot be written …); "" when it is. Must not block.
  std::function<std::string()> trouble = [] { return std::string(); };
  struct Reloaded {
    std::string message;
    bool has_begun = false;
    bool is_complete = false;
  };
  // Checks the configuration on all nodes, then reloads them, with the rights of this request. May be empty.
  std::function<boost::asio::awaitable<Reloaded>(const http::Request&)> reload_nodes{};
  // Runs RebuildCheckProcesses on this node. May be empty.
  std::function<boost::asio::awaitable<CopyCheck>(topology::InstanceKey donor, topology::InstanceKey server)>
      check_copy{};
  // Runs setup::prepare_replica() on a thread. May be empty.
  std::function<boost::asio::awaitable<ControlResult<ReplicaPlan>>(setup::ReplicaPreparation)> prepare_replica{};
  Recoveries& recoveries;
  FailoverReadiness& readiness;
  Operations& operations;
  // Counts the calls of apply_protection_change(). Never null.
  struct ProtectionChanges {
    std::size_t begun = 0;
    std::size_t ended = 0;
  };
  std::shared_ptr<ProtectionChanges> protection_changes = std::make_shared<ProtectionChanges>();
  // The ids of the requests that this node is answering; see control/operation_record.hpp. Never null.
  struct OperationIds {
    std::set<std::string> locked;
    std::set<std::string> aborted;
  };
  std::shared_ptr<OperationIds> operation_ids = std::make_shared<OperationIds>();
};

}  // namespace orchestrator::api
