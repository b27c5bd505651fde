// Many clusters that answer with the recorded protocol traffic of one real cluster.
#pragma once

#include <thread>
#include <vector>

#include "sandbox/topology.hpp"

namespace bench {

// A real MariaDB master and two replicas answer each distinct statement once. Every copy then sends those bytes, with
// its own addresses and data directory in them. The copies listen on loopback addresses, and each thousand clusters are
// served by one thread. The account that the constructor creates has no password.
class ReplayedFleet {
 public:
  ReplayedFleet(std::size_t clusters, const std::string& account);

  // "host:port".
  [[nodiscard]] std::string master(std::size_t cluster) const;

 private:
  sandbox::Topology real_;
  std::uint16_t master_port_;
  std::vector<std::jthread> threads_;
};

}  // namespace bench
