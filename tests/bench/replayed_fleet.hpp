// Many clusters that answer with the recorded protocol traffic of one real cluster.
#pragma once

#include <thread>
#include <vector>

#include "sandbox/topology.hpp"

namespace bench {

struct FleetShape {
  sandbox::Flavour flavour = sandbox::Flavour::mariadb;
  std::size_t clusters = 1;
  std::size_t members = 3;         // of each cluster; at least 3
  bool is_chain = false;           // each member after the third replicates from the one before it
  std::size_t former_masters = 0;  // MySQL: further UUIDs in each GTID set
  std::size_t holes = 0;           // in those, in all
};

// A real master and its replica answer each distinct statement once. Every copy then sends those rows, with its own
// addresses, ids and data directory in them. A master lists only its first two replicas. The copies listen on loopback
// addresses, and each thousand clusters are served by one thread. The account that the constructor creates has no
// password, and clients must not ask for TLS.
class ReplayedFleet {
 public:
  ReplayedFleet(const FleetShape& shape, const std::string& account);

  // "host:port". Member 0 is the master.
  [[nodiscard]] std::string server(std::size_t cluster, std::size_t member) const;

 private:
  FleetShape shape_;
  sandbox::Topology real_;
  std::uint16_t port_;
  std::vector<std::jthread> threads_;
};

}  // namespace bench
