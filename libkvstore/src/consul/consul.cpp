// Consul as a key-value store: makes stores, and finds the datacenters.
#include "kvstore/consul.hpp"

#include <utility>

#include "consul/agent.hpp"
#include "consul/store.hpp"
#include "net/try.hpp"

namespace kvstore {

using boost::asio::awaitable;

namespace {

ConsulOptions without_datacenter(ConsulOptions options) {
  options.datacenter.clear();
  return options;
}

}  // namespace

Result<std::shared_ptr<KvStore>> make_consul_store(ConsulOptions options) {
  TRY_ASSIGN(auto agent, consul::Agent::make(std::move(options)));
  return std::shared_ptr<KvStore>(std::make_shared<consul::Store>(std::move(agent)));
}

awaitable<Result<std::vector<std::string>>> consul_datacenters(ConsulOptions options, Deadline deadline) {
  ConsulDatacenters all(std::move(options));
  co_return co_await all.names(deadline);
}

ConsulDatacenters::ConsulDatacenters(ConsulOptions options) : options_(without_datacenter(std::move(options))) {}

ConsulDatacenters::~ConsulDatacenters() = default;

awaitable<Result<std::vector<std::string>>> ConsulDatacenters::names(Deadline deadline) {
  if (!agent_) {
    CO_TRY_ASSIGN(auto agent, consul::Agent::make(options_));
    agent_ = std::move(agent);
  }
  constexpr std::string_view what = "list of datacenters";
  consul::Call call{.path = "/v1/catalog/datacenters"};
  CO_TRY_ASSIGN(auto response, co_await agent_->ask(std::move(call), what, deadline));
  if (response.status != 200) {
    co_return agent_->error(Errc::protocol_error, what, "HTTP " + std::to_string(response.status));
  }
  auto listed = consul::decode_datacenters(response.body);
  if (!listed) co_return agent_->with_name(listed.error(), what);
  co_return listed;
}

Result<std::shared_ptr<KvStore>> ConsulDatacenters::store(const std::string& datacenter) {
  if (const auto known = stores_.find(datacenter); known != stores_.end()) return known->second;
  ConsulOptions options = options_;
  options.datacenter = datacenter;
  auto made = make_consul_store(std::move(options));
  if (made) stores_.emplace(datacenter, *made);
  return made;
}

awaitable<Result<std::vector<std::shared_ptr<KvStore>>>> ConsulDatacenters::stores(Deadline deadline) {
  auto listed = co_await names(deadline);
  if (!listed && stores_.empty()) co_return listed.error();
  if (listed) {
    CO_TRY(keep(*listed));
  }
  std::vector<std::shared_ptr<KvStore>> stores;
  for (const auto& each : stores_) stores.push_back(each.second);
  co_return stores;
}

Result<void> ConsulDatacenters::keep(const std::vector<std::string>& datacenters) {
  std::map<std::string, std::shared_ptr<KvStore>> current;
  for (const std::string& name : datacenters) {
    TRY_ASSIGN(auto one, store(name));
    current.emplace(name, std::move(one));
  }
  stores_ = std::move(current);
  return {};
}

}  // namespace kvstore
