// Forwards from the API's ports.
#include "node/api_ports.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <string>
#include <utility>

#include "configuration/address.hpp"
#include "leader/routing_targets.hpp"
#include "net/try.hpp"
#include "node/node_registry.hpp"

namespace orchestrator {

namespace asio = boost::asio;
using topology::InstanceKey;

namespace {

// Seen only when leadership was lost after a request had arrived.

template <class T>
topology::Error translated(const group::Result<T>& refused) {
  return {refused.error().code, refused.error().context};
}

constexpr std::chrono::seconds group_patience{10};

}  // namespace

topology::Error not_leading() {
  return {consensus::make_error_code(consensus::Errc::not_leader),
          "orchestrator has no leader (see orchestrator-client raft-status); this node"};
}

// A coroutine keeps the services it began with, also when this node is deposed meanwhile.
asio::awaitable<api::Fleet::Probed> DiscoveredFleet::discover(InstanceKey key) {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  auto seen = co_await leader_services->discovery().discover(std::move(key));
  if (seen) {
    const auto recorded = co_await leader_services->recorder().flush();
    if (!recorded) {
      co_return topology::Error{
          recorded.error().code,
          (*seen)->key.to_string() + " is discovered but cannot be recorded: " + recorded.error().context};
    }
  }
  co_return seen;
}

void DiscoveredFleet::discover_later(const InstanceKey& key) {
  if (const auto leader_services = leader_services_()) {
    leader_services->discovery().discover_later(key);
  }
}

asio::awaitable<api::Fleet::Probed> DiscoveredFleet::refresh(InstanceKey key) {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  co_return co_await leader_services->discovery().refresh(std::move(key));
}

bool DiscoveredFleet::forget(const InstanceKey& key) {
  const auto leader_services = leader_services_();
  return leader_services && leader_services->discovery().forget(key);
}

std::size_t DiscoveredFleet::forget_cluster(const topology::ClusterId& id) {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->discovery().forget_cluster(id) : 0;
}

asio::awaitable<topology::Result<void>> DiscoveredFleet::recorded() {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  const auto flushed = co_await leader_services->recorder().flush();
  if (!flushed) {
    co_return topology::Error{flushed.error().code, "the change cannot be recorded: " + flushed.error().context};
  }
  co_return topology::Result<void>{};
}

asio::awaitable<topology::Result<InstanceKey>> DiscoveredFleet::resolve(InstanceKey key) {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  co_return co_await leader_services->discovery().resolve(std::move(key));
}

InstanceKey DiscoveredFleet::resolved(const InstanceKey& key) const {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->discovery().resolved(key) : key;
}

void DiscoveredFleet::expire_resolved_names() {
  if (const auto leader_services = leader_services_()) {
    leader_services->discovery().expire_resolved_names();
  }
}

DiscoveredFleet::Picture DiscoveredFleet::topology() {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->discovery().topology() : standby_();
}

std::vector<topology::ProbeSample> DiscoveredFleet::probes(std::chrono::seconds last) const {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->discovery().samples(last) : std::vector<topology::ProbeSample>();
}

asio::awaitable<api::SubmittedMasters> StoreSubmission::submit(std::shared_ptr<const topology::Topology> topology,
                                                               std::optional<topology::ClusterIndex> cluster) {
  api::SubmittedMasters submitted;
  const auto leader_services = leader_services_();
  if (!leader_services) {
    submitted.error = not_leading().message();
    co_return submitted;
  }
  const std::string name = cluster ? topology->cluster(*cluster).name : "";
  const auto report = co_await leader_services->publishing().submit(std::move(topology), cluster);
  for (const auto& pair : report.pairs) {
    submitted.pairs.push_back({pair.key, pair.value});
  }
  submitted.count = report.pairs.size();
  submitted.error = trouble_of(report);
  if (report.stores.empty()) {
    submitted.error =
        "no key-value store is configured, so nothing was written: set ConsulAddress, EtcdAddresses or ZkAddress";
  } else if (cluster && report.pairs.empty()) {
    submitted.error = "nothing was written: " + name + " has no writable master that answers";
  } else if (cluster && submitted.error.empty() &&
             std::ranges::all_of(report.stores, [](const auto& store) { return store.clusters.empty(); })) {
    submitted.error =
        "nothing was written: the alias of " + name + " is not in KubernetesMasterServices or ProxySQLHostgroups";
  }
  if (submitted.error.empty() && report.count(kvstore::PublishOutcome::superseded) > 0) {
    submitted.error = "a store does not have its master yet, and is written in the background; see kv-status";
  }
  if (report.count(kvstore::PublishOutcome::forbidden) > 0) {
    submitted.error = not_leading().message();
  }
  co_return submitted;
}

asio::awaitable<topology::Result<std::vector<api::StoreStatus>>> StoreSubmission::status(
    std::shared_ptr<const topology::Topology> topology, std::optional<topology::ClusterIndex> cluster) {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  co_return co_await leader_services->publishing().status(std::move(topology), cluster);
}

asio::awaitable<topology::Result<void>> StoreSubmission::retire(api::Retirement retirement) {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  co_return co_await leader_services->publishing().retire(std::move(retirement));
}

asio::awaitable<topology::Result<std::vector<api::ProxyServers>>> StoreSubmission::proxy_servers() {
  const auto leader_services = leader_services_();
  if (!leader_services) {
    co_return not_leading();
  }
  co_return co_await leader_services->publishing().routing().proxy_servers();
}

std::string StoreSubmission::problem_as(api::ServingRole role, const InstanceKey& instance) const {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->publishing().problem_as(role, instance) : not_leading().message();
}

std::uint64_t StoreSubmission::revision() const {
  const auto leader_services = leader_services_();
  return leader_services ? leader_services->publishing().revision() : 0;
}

// --- The group --------------------------------------------------------------------------------------------------

std::string ServerGroup::complete(const std::string& address) const {
  const auto parsed = parse_host_port(address, default_port_);
  return parsed ? to_text(*parsed) : address;
}

api::GroupControl::Outcome<void> ServerGroup::yield(std::string to) {
  const auto yielded = co_await group_.yield(std::move(to), group_patience);
  if (!yielded) {
    co_return translated(yielded);
  }
  co_return topology::Result<void>{};
}

// A node joins by itself, because only it knows what its log is. This admits it, and says whether it has joined.
api::GroupControl::Outcome<std::string> ServerGroup::add(std::string address) {
  constexpr std::chrono::seconds time_to_join{3};
  const auto wanted = complete(address);
  const auto is_member = [&] {
    return std::ranges::count(group_.status().members, wanted, &group::GroupMember::address) > 0;
  };
  if (!is_member() && !group_.admits_anybody()) {
    std::vector<state::Command> commands;
    commands.emplace_back(state::PutKeyValue{invitation(wanted)});
    CO_TRY(co_await state_.apply(std::move(commands)));
    const auto deadline = std::chrono::steady_clock::now() + time_to_join;
    boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor);
    while (!is_member() && std::chrono::steady_clock::now() < deadline) {
      pause.expires_after(std::chrono::milliseconds(50));
      co_await pause.async_wait(boost::asio::use_awaitable);
    }
  }
  if (!is_member()) {
    co_return state::make_error(
        state::Errc::invalid_argument,
        wanted +
            " is not a member yet, and may join for an hour. Stop it, move its RaftDataDir away if it has one (its "
            "state is discarded), and start it with RaftJoin set to [\"" +
            group_.status().address + "\"] and no RaftNodes");
  }
  co_return wanted;
}

api::GroupControl::Outcome<std::string> ServerGroup::remove(std::string address) {
  auto member = complete(address);
  const auto removed = co_await group_.remove(member, group_patience);
  if (!removed) {
    co_return translated(removed);
  }
  co_return member;
}

api::GroupControl::Outcome<std::string> ServerGroup::backup() {
  auto bytes = co_await group_.backup(group_patience);
  if (!bytes) {
    co_return translated(bytes);
  }
  co_return std::move(*bytes);
}

api::GroupControl::Outcome<void> ServerGroup::take_snapshot() {
  const auto taken = co_await group_.take_snapshot();
  if (!taken) {
    co_return translated(taken);
  }
  co_return topology::Result<void>{};
}

}  // namespace orchestrator
