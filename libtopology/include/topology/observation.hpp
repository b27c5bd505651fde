// What is known of an instance now: its last measurement, and how the latest attempts to reach it went.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "topology/check_status.hpp"
#include "topology/instance.hpp"

namespace topology {

// An immutable value. The instance is null until the first success: the server is then known only by name, because
// somebody replicates from it or a user asked for it.
struct Observation {
  InstanceKey key;
  std::shared_ptr<const Instance> instance;
  CheckStatus check;
  std::vector<ProbeWarning> warnings;
  std::string address{};  // the IP address at which the latest successful probe reached the server
  // When a replica was first found unreachable, or with a receiver that is not connected. Zero while it receives, and
  // for a server that is not a replica.
  SystemTime not_receiving_since{};
  // When read_only was turned off, as far as probes tell: the last time that it was seen on, but at most five seconds
  // before it was seen off. Zero while it is on, and after a restart, which turns it off without anyone's decision.
  SystemTime writable_since{};
  // Its master, from the moment it stops being a read-only replica until that master is seen alive again. While this
  // is set, a writable server may have been promoted by hand.
  InstanceKey left_master{};
};

}  // namespace topology
