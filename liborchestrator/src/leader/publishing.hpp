// Keeps the key-value stores equal to the masters and healthy replicas that discovery sees.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "configuration/configuration.hpp"
#include "hooks/hook_report.hpp"
#include "kvstore/master_publisher.hpp"
#include "leader/key_registry.hpp"
#include "leader/published_masters.hpp"
#include "topology/detail/replica_health.hpp"
#include "topology/topology.hpp"
#include "views/store_status.hpp"

namespace orchestrator {

class RoutingTargets;

// What went wrong at any store, in one line; "" when nothing did.
[[nodiscard]] std::string trouble_of(const kvstore::PublishReport& report);

struct PublishingSettings {
  KvSettings kv;
  std::chrono::minutes address_lifetime{60};  // of looked-up IPv4 and IPv6 addresses
  // A picture may still show a master whose place has been taken. Must not throw.
  std::function<bool(const topology::InstanceKey&)> is_replaced = [](const auto&) { return false; };
  // The epoch of what is decided now: above 0, and never lower than before. Must not throw.
  std::function<std::uint64_t()> epoch = [] { return std::uint64_t{1}; };
  // Told what each publication came to, also those of submit(). Must not throw.
  std::function<void(const kvstore::PublishReport&)> on_report = [](const auto&) {};
  // Discovery::inspect(). Without it, what others wrote is replaced without a check.
  std::function<boost::asio::awaitable<std::shared_ptr<const topology::Observation>>(topology::InstanceKey)> inspect{};
  // Discovery::grant_claimed_alias().
  std::function<void(const topology::Cluster&)> grant_claimed_alias = [](const auto&) {};
  // Stores the list of published keys.
  KeyRegistry::Apply apply{};
  std::function<bool(const topology::InstanceKey&)> is_downtimed = [](const auto&) { return false; };
  std::chrono::seconds poll_interval{1};
  ProxySqlSettings proxysql{};
  HookSettings hooks{};  // for PublishMasterProcesses
  std::function<void(const std::string& list, const HookResult&)> on_command_ended{};
  // Supervisor::successor_of() and Discovery::resolved().
  std::function<std::optional<topology::InstanceKey>(const topology::InstanceKey&)> successor_of = [](const auto&) {
    return std::nullopt;
  };
  std::function<topology::InstanceKey(const topology::InstanceKey&)> resolve = std::identity();
  topology::ReplicaHealth::ChoiceOf reader_choice{};
  // Supervisor::stream_replicas(). May be empty.
  std::function<std::map<topology::ClusterId, topology::InstanceKey>()> stream_replicas{};
  std::function<bool(const topology::ClusterId&)> is_standby = [](const auto&) { return false; };
  // Given the topology about once a second, which saves others from having one built for them.
  std::function<void(const topology::Topology&)> on_upkeep = [](const auto&) {};
};

// Confined to one executor. Each store has a kvstore::Reconciler of its own, so that one that fails or hangs delays no
// other. The log also warns of each server that could be taken for a master and is not, with or without stores.
class Publishing {
 public:
  using Picture = std::function<std::shared_ptr<const topology::Topology>()>;
  // Whether this node still leads, asked before every write (kvstore::PublisherOptions::may_write).
  using MayWrite = std::function<boost::asio::awaitable<bool>()>;

  // Errors: those of configured_stores(). Without a configured store nothing is published,
  // and submit() only tells the pairs.
  [[nodiscard]] static kvstore::Result<std::unique_ptr<Publishing>> make(const boost::asio::any_io_executor& executor,
                                                                         const PublishingSettings& settings,
                                                                         Picture picture, MayWrite may_write = {});
  // The errors that make() would have.
  [[nodiscard]] static kvstore::Result<void> check(const KvSettings& settings);
  ~Publishing();
  Publishing(const Publishing&) = delete;
  Publishing& operator=(const Publishing&) = delete;

  // Takes the keys of earlier leaders from the state's key_value table. Call it, and apply the commands that it
  // returns, before start().
  std::vector<state::Command> load(const std::vector<state::KeyValue>& rows);
  void start();
  void stop();
  // Reads the TLS files of the stores again, for new connections. When they cannot be used, the log says so
  // and everything stays as it was. The settings are those of make().
  void renew();

  // Publishes the masters of a picture now: all, or that of one cluster. The report names what each store answered.
  // Ends within two seconds, and one more for each hundred clusters, even when a store does not answer. For all
  // clusters, what others wrote is checked first, which takes some seconds more if a server does not answer; for one
  // cluster it is replaced in any case.
  [[nodiscard]] boost::asio::awaitable<kvstore::PublishReport> submit(std::shared_ptr<const topology::Topology> picture,
                                                                      std::optional<topology::ClusterIndex> only);
  // Publishes a master that the picture does not show yet: one that has just been promoted, also to the
  // former keys of its cluster. Once a store has it, the
  // others are waited for only briefly; those that are late are errors in the report, and are written all the same.
  [[nodiscard]] boost::asio::awaitable<kvstore::PublishReport> submit(PublishedMaster master);
  // Reads what every store says of all clusters, or of one.
  [[nodiscard]] boost::asio::awaitable<std::vector<api::StoreStatus>> status(
      std::shared_ptr<const topology::Topology> picture, std::optional<topology::ClusterIndex> only);
  // Stops updating a former key, or a store that is no longer in use. Nothing is deleted from a store.
  [[nodiscard]] boost::asio::awaitable<topology::Result<void>> retire(api::Retirement retirement);
  // Why the instance should get no clients in this role; "" if it should. Needs no store.
  [[nodiscard]] std::string problem_as(api::ServingRole role, const topology::InstanceKey& instance) const;
  // One entry for each store. Makes no call to a store.
  [[nodiscard]] std::vector<api::StoreHealth> health() const;
  // The same for each key of each cluster.
  [[nodiscard]] std::vector<api::PublishedEndpoint> endpoints(const topology::Topology& picture) const;
  [[nodiscard]] const RoutingTargets& routing() const;
  // Grows whenever status() may have changed.
  [[nodiscard]] std::uint64_t revision() const noexcept;

 private:
  class Impl;
  explicit Publishing(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator
