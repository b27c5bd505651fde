// The hosts of a whole installation, and the cuts between them.
#include "failover/network.hpp"

#include <arpa/inet.h>
#include <net/route.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <system_error>

#include "sandbox/private_network.hpp"

namespace e2e {
namespace {

bool holds(const sandbox::Hosts::Side& side, std::size_t host) {
  return std::find(side.begin(), side.end(), host) != side.end();
}

bool is_same(const Network::Cut& one, const Network::Cut& other) {
  return one.side == other.side && one.other_side == other.other_side;
}

}  // namespace

Network::Network(std::size_t programs, Use use) : programs_(programs) {
  if (use == Use::loopback) {
    obstacle_ = "the test wants loopback";
    return;
  }
  obstacle_ = sandbox::enter_private_network();
  if (!obstacle_.empty()) return;
  try {
    hosts_.emplace(programs + 1);
    outside_.emplace(*hosts_, programs);
  } catch (const std::system_error& failure) {
    hosts_.reset();
    obstacle_ = std::string("A private network cannot be made here: ") + failure.what();
  }
}

std::string Network::address(std::size_t host) const {
  return hosts_ ? sandbox::Hosts::address(host) : "127.0.0." + std::to_string(host + 2);
}

std::string Network::outside_address() const {
  return hosts_ ? sandbox::Hosts::address(programs_) : "127.0.0.1";
}

Network::Cut Network::isolation_of(std::size_t host) const {
  Cut cut{.side = {host}, .other_side = {}};
  for (std::size_t other = 0; other <= programs_; ++other) {
    if (other != host) cut.other_side.push_back(other);
  }
  return cut;
}

void Network::cut(const Cut& which) {
  hosts_.value().cut(which.side, which.other_side);
  cuts_.push_back(which);
}

bool Network::is_lost(std::size_t from, std::size_t to) const {
  return std::any_of(cuts_.begin(), cuts_.end(), [&](const Cut& cut) {
    return (holds(cut.side, from) && holds(cut.other_side, to)) || (holds(cut.other_side, from) && holds(cut.side, to));
  });
}

void Network::mend(const Cut& which) {
  const auto found = std::find_if(cuts_.begin(), cuts_.end(), [&](const Cut& each) { return is_same(each, which); });
  if (found == cuts_.end()) return;
  cuts_.erase(found);
  for (const std::size_t one : which.side) {
    for (const std::size_t other : which.other_side) {
      if (is_lost(one, other)) continue;
      hosts_->deliver(one, other);
      hosts_->deliver(other, one);
    }
  }
}

void Network::reject_routes(std::size_t host) {
  change_routes(host, SIOCADDRT);
}

void Network::restore_routes(std::size_t host) {
  change_routes(host, SIOCDELRT);
}

// Of two routes to the same address, the one that was added last counts.
void Network::change_routes(std::size_t host, unsigned long request) {
  sockaddr_in target{};
  target.sin_family = AF_INET;
  ::inet_pton(AF_INET, address(host).c_str(), &target.sin_addr);
  rtentry route{};
  std::memcpy(&route.rt_dst, &target, sizeof target);
  route.rt_flags = RTF_UP | RTF_HOST | RTF_REJECT;
  for (const auto other : isolation_of(host).other_side) {
    const sandbox::Hosts::Visit visit(hosts_.value(), other);
    const int handle = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const int error = ::ioctl(handle, request, &route) == 0 ? 0 : errno;
    ::close(handle);
    if (error != 0) throw std::system_error(error, std::generic_category(), "changing a route");
  }
}

}  // namespace e2e
