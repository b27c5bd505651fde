// Looks addresses up and remembers them.
#include "leader/address_cache.hpp"

#include <boost/asio/ip/udp.hpp>
#include <string_view>
#include <utility>

namespace orchestrator {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds longest_delay{1};

bool is_loopback(std::string_view address) {
  return address.starts_with("127.") || address == "::1";
}

// The servers of its cluster, and then the first others: after a failover in a pair, the cluster has no other member.
std::vector<const topology::Node*> neighbors_of(const topology::Topology& topology,
                                                const topology::InstanceKey& server) {
  constexpr std::size_t most_others = 8;
  std::vector<const topology::Node*> neighbors;
  if (const auto* const cluster = cluster_with(topology, server)) {
    for (const auto index : cluster->members) neighbors.push_back(&topology.node(index));
  }
  for (const auto& node : topology.nodes().first(std::min(most_others, topology.nodes().size()))) {
    neighbors.push_back(&node);
  }
  return neighbors;
}

}  // namespace

// connect() on a datagram socket only chooses the route and the source address; see ip(7).
std::string own_address_toward(const asio::any_io_executor& executor, const std::string& address) {
  constexpr std::uint16_t any_port = 3306;
  boost::system::error_code error;
  const auto peer = asio::ip::make_address(address, error);
  asio::ip::udp::socket socket(executor);
  if (!error) {
    socket.connect({peer, any_port}, error);
  }
  const auto own = error ? asio::ip::udp::endpoint() : socket.local_endpoint(error);
  return error ? "" : own.address().to_string();
}

HostAddresses addresses_for_others(const std::string& hostname, const std::vector<std::string>& addresses) {
  const bool means_itself = is_loopback(hostname) || hostname.starts_with("localhost");
  HostAddresses first;
  for (const auto& address : addresses) {
    const bool is_of_no_use = is_loopback(address) && !means_itself;
    auto& place = is_of_no_use ? first.loopback : !address.contains(':') ? first.ipv4 : first.ipv6;
    if (place.empty()) {
      place = address;
    }
  }
  return first;
}

AddressCache::AddressCache(const asio::any_io_executor& executor, std::chrono::minutes lifetime)
    : executor_(executor), book_(executor), terms_{.lifetime = lifetime, .patience = longest_delay} {}

std::string AddressCache::local_address(const topology::Topology& topology, const topology::InstanceKey& server) {
  for (const auto* const neighbor : neighbors_of(topology, server)) {
    const auto& probed = neighbor->observation->address;
    const auto& address = probed.empty() ? neighbor_addresses_[neighbor->key().hostname] : probed;
    if (auto own = is_loopback(address) ? "" : own_address_toward(executor_, address); !own.empty()) {
      return own;
    }
  }
  return "";
}

// A leader that was elected when the master's host failed has never reached that master.
asio::awaitable<void> AddressCache::look_up_neighbors(std::shared_ptr<const topology::Topology> topology,
                                                      topology::InstanceKey server) {
  const auto neighbors = neighbors_of(*topology, server);
  for (const auto* const neighbor : neighbors) {
    book_.ask(neighbor->key().hostname, terms_);
  }
  for (const auto* const neighbor : neighbors) {
    const auto answer = co_await book_.look_up(neighbor->key().hostname, terms_);
    if (answer) {
      neighbor_addresses_[neighbor->key().hostname] = answer->addresses.front();
    }
  }
}

asio::awaitable<std::vector<HostAddresses>> AddressCache::addresses_of(
    std::vector<PublishedMaster> masters, std::shared_ptr<const topology::Topology> topology) {
  for (const auto& master : masters) {
    if (std::exchange(probed_addresses_[master.key], master.address) != master.address) {
      book_.expire(master.key.hostname);
    }
    book_.ask(master.key.hostname, terms_);
  }
  std::vector<HostAddresses> addresses;
  for (const auto& master : masters) {
    auto hostname = master.key.hostname;
    const auto answer = co_await book_.look_up(std::move(hostname), terms_);
    auto found = answer ? answer->addresses : std::vector<std::string>();
    if (!master.address.empty() && !topology::is_ip_address(master.key.hostname)) {
      found.insert(found.begin(), master.address);
    }
    if (topology && addresses_for_others(master.key.hostname, found).is_only_local()) {
      book_.expire(master.key.hostname);  // so that a corrected hosts file takes effect
      if (local_address(*topology, master.key).empty()) {
        co_await look_up_neighbors(topology, master.key);
      }
      found.push_back(local_address(*topology, master.key));
    }
    addresses.push_back(addresses_for_others(master.key.hostname, found));
  }
  co_return addresses;
}

}  // namespace orchestrator
