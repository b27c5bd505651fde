// Keeps the services for as long as an operation runs.
#include "node/operation_port.hpp"

namespace orchestrator {

std::shared_ptr<topology::Supervisor> LeaderOperations::supervisor() const {
  const auto services = leader_services_();
  return services ? std::shared_ptr<topology::Supervisor>(services, &services->supervisor()) : nullptr;
}

boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> LeaderOperations::run(
    topology::operations::Request request, api::RunMode mode) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto& supervisor = services->supervisor();
  auto work =
      mode == api::RunMode::dry_run ? supervisor.dry_run(std::move(request)) : supervisor.run(std::move(request));
  co_return co_await std::move(work);
}

boost::asio::awaitable<api::Operations::WhatIf> LeaderOperations::what_if(std::set<topology::InstanceKey> dead) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().what_if(std::move(dead));
}

boost::asio::awaitable<topology::Result<topology::supervisor::DrainResult>> LeaderOperations::drain(
    topology::supervisor::DrainRequest request) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  auto result = co_await services->supervisor().drain(std::move(request));
  // A router must learn of the drain before the caller stops the server.
  co_await services->record_members(result.report.servers);
  co_return result;
}

boost::asio::awaitable<topology::Result<std::string>> LeaderOperations::acknowledge_errant(
    topology::InstanceKey replica) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().acknowledge_errant(std::move(replica));
}

boost::asio::awaitable<topology::Result<void>> LeaderOperations::add_member(topology::InstanceKey server,
                                                                            topology::InstanceKey master) {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().add_member(std::move(server), std::move(master));
}

bool LeaderOperations::has_background_hook(const std::string& recovery_uid) const {
  const auto services = leader_services_();
  return services && services->hooks().runs_in_background(recovery_uid);
}

topology::Result<void> LeaderOperations::abort(const std::string& id, const std::string& reason) {
  const auto services = leader_services_();
  return services ? services->supervisor().abort(id, reason) : not_leading();
}

boost::asio::awaitable<topology::Result<std::set<std::string>>> LeaderOperations::journaled_ids() {
  const auto services = leader_services_();
  if (!services) {
    co_return not_leading();
  }
  co_return co_await services->supervisor().journaled_ids();
}

std::optional<topology::ClusterId> LeaderOperations::cluster_joined_by(const topology::InstanceKey& server) const {
  const auto services = leader_services_();
  return services ? services->supervisor().cluster_joined_by(server) : std::nullopt;
}

std::vector<topology::supervisor::RunningOperation> LeaderOperations::running() const {
  const auto services = leader_services_();
  return services ? services->supervisor().running() : std::vector<topology::supervisor::RunningOperation>();
}

}  // namespace orchestrator
