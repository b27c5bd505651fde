// Implements Inspector with a discovery and a supervisor that never leads, on an event loop that runs only during a
// call.
#include "topology/inspector.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <optional>
#include <utility>

#include "net/try.hpp"
#include "topology/supervisor.hpp"

namespace topology {

struct Inspector::Impl {
  explicit Impl(const SupervisorPolicy& policy)
      : discovery(loop.get_executor(), {.probing = Probing::on_request, .max_kept_connections = 0}, policy.probe, {}),
        predictor(loop.get_executor(), discovery, policy, SupervisorPorts(*store)) {}

  template <class Value>
  Value wait_for(boost::asio::awaitable<Value> call) {
    std::optional<Value> result;
    boost::asio::co_spawn(loop, std::move(call), [&result](const std::exception_ptr& thrown, Value value) {
      if (thrown) {
        std::rethrow_exception(thrown);
      }
      result = std::move(value);
    });
    while (!result) {
      loop.run_one();
    }
    return std::move(*result);
  }

  boost::asio::io_context loop{1};
  std::unique_ptr<supervisor::OperationStore> store = supervisor::make_memory_store();
  Discovery discovery;
  Supervisor predictor;
};

Inspector::Inspector(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Inspector::Inspector(Inspector&&) noexcept = default;
Inspector& Inspector::operator=(Inspector&&) noexcept = default;
Inspector::~Inspector() = default;

Result<Inspector> Inspector::scan(const InstanceKey& seed, const mysql::Credentials& account) {
  auto settings = std::make_shared<mysql::ProbeSettings>();
  settings->credentials = account;
  return scan(seed, SupervisorPolicy(std::move(settings)));
}

Result<Inspector> Inspector::scan(const InstanceKey& seed, const SupervisorPolicy& policy) {
  if (!policy.probe || policy.probe->credentials.user.empty()) {
    return make_error(Errc::invalid_argument, "the account has no user name");
  }
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(1);
  auto impl = std::make_unique<Impl>(policy);
  TRY(impl->wait_for(impl->discovery.discover(seed)));
  TRY(impl->wait_for(impl->discovery.settled(deadline)));
  return Inspector(std::move(impl));
}

Inspector Inspector::from(DiscoveryMemory memory, const SupervisorPolicy& policy) {
  auto impl = std::make_unique<Impl>(policy);
  memory.is_present = true;
  impl->discovery.restore(std::move(memory));
  return Inspector(std::move(impl));
}

DiscoveryMemory Inspector::memory() const {
  return impl_->discovery.memory();
}

std::shared_ptr<const Topology> Inspector::topology() const {
  return impl_->discovery.topology();
}

Result<std::vector<supervisor::WhatIf>> Inspector::what_if(const std::set<InstanceKey>& dead) const {
  if (dead.empty()) {
    return make_error(Errc::invalid_argument, "what_if needs at least one instance");
  }
  std::set<InstanceKey> known;
  for (const auto& key : dead) {
    const auto name = impl_->discovery.resolved(key);
    if (!topology()->find(name)) {
      return make_error(Errc::invalid_argument, "instance " + key.to_string() + " is not in the topology");
    }
    known.insert(name);
  }
  return impl_->wait_for(impl_->predictor.what_if(std::move(known)));
}

operations::Report Inspector::dry_run(operations::Request request) const {
  request.instance = impl_->discovery.resolved(request.instance);
  if (request.destination) {
    request.destination = impl_->discovery.resolved(*request.destination);
  }
  return impl_->wait_for(impl_->predictor.dry_run(std::move(request))).report;
}

}  // namespace topology
