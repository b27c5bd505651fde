// Connects the ports of the HTTP API with the leader's services and with the group.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/services.hpp"
#include "leader/leader_services.hpp"

namespace orchestrator {

// The services of this node as a leader; null while it does not lead.
using LeaderServicesNow = std::function<std::shared_ptr<LeaderServices>()>;
// What a port answers while there are none.
[[nodiscard]] topology::Error not_leading();

// Forwards to discovery. Without them every call fails, but the picture is that of the state when it was
// last looked at, so that an operator sees something while nobody leads.
class DiscoveredFleet final : public api::Fleet {
 public:
  using Picture = std::shared_ptr<const topology::Topology>;

  DiscoveredFleet(LeaderServicesNow leader_services, std::function<Picture()> standby)
      : leader_services_(std::move(leader_services)), standby_(std::move(standby)) {}

  // Ends when the instance is recorded; an error when it cannot be.
  boost::asio::awaitable<Probed> discover(topology::InstanceKey key) override;
  void discover_later(const topology::InstanceKey& key) override;
  boost::asio::awaitable<Probed> refresh(topology::InstanceKey key) override;
  bool forget(const topology::InstanceKey& key) override;
  std::size_t forget_cluster(const topology::ClusterId& id) override;
  boost::asio::awaitable<topology::Result<void>> recorded() override;
  boost::asio::awaitable<topology::Result<topology::InstanceKey>> resolve(topology::InstanceKey key) override;
  [[nodiscard]] topology::InstanceKey resolved(const topology::InstanceKey& key) const override;
  void expire_resolved_names() override;
  [[nodiscard]] Picture topology() override;
  [[nodiscard]] std::vector<topology::ProbeSample> probes(std::chrono::seconds last) const override;

 private:
  LeaderServicesNow leader_services_;
  std::function<Picture()> standby_;
};

class StoreSubmission final : public api::MasterSubmission {
 public:
  explicit StoreSubmission(LeaderServicesNow leader_services) : leader_services_(std::move(leader_services)) {}

  boost::asio::awaitable<api::SubmittedMasters> submit(std::shared_ptr<const topology::Topology> topology,
                                                       std::optional<topology::ClusterIndex> cluster) override;
  boost::asio::awaitable<topology::Result<std::vector<api::StoreStatus>>> status(
      std::shared_ptr<const topology::Topology> topology, std::optional<topology::ClusterIndex> cluster) override;
  boost::asio::awaitable<topology::Result<void>> retire(api::Retirement retirement) override;
  boost::asio::awaitable<topology::Result<std::vector<api::ProxyServers>>> proxy_servers() override;
  [[nodiscard]] std::string problem_as(api::ServingRole role, const topology::InstanceKey& instance) const override;
  [[nodiscard]] std::uint64_t revision() const override;

 private:
  LeaderServicesNow leader_services_;
};

class ServerGroup final : public api::GroupControl {
 public:
  // What the group's addresses have when they are written without a port.
  ServerGroup(group::Group& group, StateClient& state, std::uint16_t default_port)
      : group_(group), state_(state), default_port_(default_port) {}

  Outcome<void> yield(std::string to) override;
  Outcome<std::string> add(std::string address) override;
  Outcome<std::string> remove(std::string address) override;
  Outcome<void> take_snapshot() override;
  Outcome<std::string> backup() override;

 private:
  [[nodiscard]] std::string complete(const std::string& address) const;

  group::Group& group_;
  StateClient& state_;
  std::uint16_t default_port_;
};

}  // namespace orchestrator
