// Joins the configuration, Consul's list of data centers and the published keys.
#include "leader/store_set.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "logging/log.hpp"
#include "net/try.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using std::chrono::steady_clock;
using Datacenter = PublishedKeys::Datacenter;

namespace {

constexpr std::chrono::seconds datacenter_timeout{2};

}  // namespace

void StoreSet::Member::stop() const {
  reconciler->stop();
  if (replicas) {
    replicas->stop();
  }
}

kvstore::Result<void> StoreSet::open() {
  TRY_ASSIGN(auto stores, configured_stores(settings_));
  configured_ = std::move(stores);
  configured_.insert(configured_.end(), targets_.begin(), targets_.end());
  update();
  return {};
}

void StoreSet::start() {
  phase_ = Phase::started;
  update();
}

void StoreSet::stop() {
  phase_ = Phase::stopped;
  for (const auto& member : members_) {
    member.stop();
  }
}

std::shared_ptr<kvstore::ConsulDatacenters> StoreSet::consul() const {
  const auto store = std::ranges::find_if(configured_, [](const auto& each) { return each.datacenters != nullptr; });
  return store == configured_.end() ? nullptr : store->datacenters;
}

// Until the agent has named its data centers, its own one stands for them.
std::vector<std::string> StoreSet::datacenters() const {
  std::set<std::string> names(listed_.begin(), listed_.end());
  for (const auto& [name, state] : keys_.datacenters()) {
    if (state == Datacenter::retired) {
      names.erase(name);
    } else {
      names.insert(name);
    }
  }
  if (names.empty() || !settings_.consul_cross_data_center_distribution) {
    names.emplace();
  }
  return {names.begin(), names.end()};
}

// A member that stays keeps its reconciler, which knows the epochs that it has written.
void StoreSet::add(const ConfiguredStore& store, const std::string& datacenter, std::vector<Member>& unused) {
  std::vector<KeyPlace> places{{store.kind, keys_.prefix()}};
  for (const auto& place : keys_.places()) {
    if (place.store == store.kind && place.prefix != keys_.prefix() && !store.clusters.masters) {
      places.push_back(place);
    }
  }
  for (auto& place : places) {
    Member member{std::move(place), datacenter};
    const auto known = std::ranges::find_if(unused, [&](const Member& each) {
      return each.place == member.place && each.datacenter == member.datacenter &&
             each.reconciler->name() == store.store->name();
    });
    if (known == unused.end()) {
      member.clusters = store.clusters;
      member = make_(std::move(member), store);
    } else {
      member = std::move(*known);
      unused.erase(known);
    }
    member.reconciler->reconnect(store.store);
    if (member.replicas) {
      member.replicas->reconnect(store.replica_store);
    }
    members_.push_back(std::move(member));
  }
}

void StoreSet::update() {
  if (phase_ == Phase::stopped) {
    return;
  }
  auto unused = std::exchange(members_, {});
  for (const auto& each : configured_) {
    for (const auto& name : each.datacenters ? datacenters() : std::vector<std::string>(1)) {
      auto store = each;
      const auto opened = name.empty() ? each.store : each.datacenters->store(name);
      if (opened) {
        store.replica_store = store.replica_store == store.store ? *opened : store.replica_store;
        store.store = *opened;
        add(store, name, unused);
      } else if (const auto error = opened.error().message(); std::exchange(logged_error_, error) != error) {
        log_error("cannot publish to Consul data center {}: {}; retrying", name, error);
      }
    }
  }
  for (const auto& member : unused) {
    member.stop();
  }
  for (const auto& member : members_) {
    if (phase_ == Phase::started) {
      member.reconciler->start();
      if (member.replicas) {
        member.replicas->start();
      }
    }
  }
}

asio::awaitable<bool> StoreSet::is_available(std::string datacenter) {
  if (std::ranges::count(listed_, datacenter) == 0) {
    co_return false;
  }
  const auto store = consul()->store(datacenter);
  if (!store) {
    co_return false;
  }
  auto prefix = keys_.prefix();
  const auto deadline = steady_clock::now() + datacenter_timeout;
  const auto entries = co_await (*store)->list(std::move(prefix), deadline);
  co_return entries.has_value();
}

asio::awaitable<void> StoreSet::refresh_datacenters() {
  const auto agent = consul();
  if (!agent || !settings_.consul_cross_data_center_distribution) {
    co_return;
  }
  const auto deadline = steady_clock::now() + datacenter_timeout;
  const auto names = co_await agent->names(deadline);
  if (!names) {
    co_return;  // each member reports the agent's error
  }
  listed_ = *names;
  update();
  for (const auto& name : *names) {
    const auto known = keys_.datacenters().find(name);
    if (known == keys_.datacenters().end() || known->second != Datacenter::retired) {
      continue;
    }
    if (co_await is_available(name)) {
      log_info("retired Consul data center {} answers again; masters are published there", name);
      keys_.set_datacenter(name, Datacenter::in_use);
      update();
    }
  }
}

asio::awaitable<topology::Result<KeyRegistry::Change>> StoreSet::retirement_of(std::string name) {
  constexpr auto refused = topology::Errc::invalid_argument;
  if (is_configured(name)) {
    co_return topology::make_error(refused, name + " is in use; remove it from the configuration of every node first");
  }
  const bool is_kind = std::ranges::count(unconfigured(), name) > 0;
  if (!is_kind && std::ranges::count(datacenters(), name) == 0) {
    co_return topology::make_error(refused, "no store or data center " + name + " has keys; kv-status lists them");
  }
  if (co_await is_available(name)) {
    co_return topology::make_error(refused,
                                   "data center " + name + " answers, and ConsulCrossDataCenterDistribution is set");
  }
  const KeyRegistry::Change change = [name, is_kind](PublishedKeys& keys) {
    if (is_kind) {
      keys.retire_store(name);
    } else {
      keys.set_datacenter(name, Datacenter::retired);
    }
    return topology::Result<void>();
  };
  co_return change;
}

bool StoreSet::is_configured(const std::string& kind) const {
  return std::ranges::count(configured_, kind, &ConfiguredStore::kind) > 0;
}

std::vector<std::string> StoreSet::unconfigured() const {
  std::set<std::string> kinds;
  for (const auto& place : keys_.places()) {
    if (!is_configured(place.store)) {
      kinds.insert(place.store);
    }
  }
  return {kinds.begin(), kinds.end()};
}

}  // namespace orchestrator
