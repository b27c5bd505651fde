// Remembers the IPv4 and IPv6 addresses of host names.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <string>
#include <unordered_map>
#include <vector>

#include "leader/published_masters.hpp"
#include "topology/detail/host_book.hpp"

namespace orchestrator {

struct HostAddresses {
  std::string ipv4;  // "" when the name has none
  std::string ipv6;
  std::string loopback;  // an address that the name has only on this machine, and that is no use to others

  [[nodiscard]] bool is_only_local() const { return ipv4.empty() && ipv6.empty() && !loopback.empty(); }

  friend bool operator==(const HostAddresses&, const HostAddresses&) = default;
};

// The first of each kind. Many a hosts file has the machine's own name at 127.0.1.1: readers elsewhere would connect to
// themselves, so that only what is itself a loopback address, or localhost, keeps one.
[[nodiscard]] HostAddresses addresses_for_others(const std::string& hostname,
                                                 const std::vector<std::string>& addresses);

// The source address of this machine's packets to the given address; "" if there is no route. Sends nothing.
[[nodiscard]] std::string own_address_toward(const boost::asio::any_io_executor& executor, const std::string& address);

// Confined to one executor. Answers are kept for the lifetime given; a name whose new look-up fails keeps the addresses
// it had, and is asked again after a minute.
class AddressCache {
 public:
  AddressCache(const boost::asio::any_io_executor& executor, std::chrono::minutes lifetime);

  // The addresses of each master, in the same order. The address that its probe reached comes before those in DNS, and
  // when it changes the name is looked up again. All names are looked up together; DNS is waited for at most a second
  // in all, and not again for a name that it had this second for. What is not known by then is empty.
  // A master that has only a loopback address runs on this machine, and gets the address of local_address().
  boost::asio::awaitable<std::vector<HostAddresses>> addresses_of(std::vector<PublishedMaster> masters,
                                                                  std::shared_ptr<const topology::Topology> topology);
  // The address from which this machine reaches the other servers, those of this server's cluster first. Returns "" if
  // no server of the topology is known to be on another machine. Does not wait for DNS.
  [[nodiscard]] std::string local_address(const topology::Topology& topology, const topology::InstanceKey& server);

 private:
  boost::asio::awaitable<void> look_up_neighbors(std::shared_ptr<const topology::Topology> topology,
                                                 topology::InstanceKey server);

  boost::asio::any_io_executor executor_;
  topology::mysql::HostBook book_;
  topology::mysql::LookUpTerms terms_;
  std::unordered_map<topology::InstanceKey, std::string> probed_addresses_;
  std::unordered_map<std::string, std::string> neighbor_addresses_;  // by host name, of servers that were not probed
};

}  // namespace orchestrator
