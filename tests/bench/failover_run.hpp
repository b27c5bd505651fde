// One failover, measured from the loss of the master.
#pragma once

#include <cstddef>
#include <string>

#include "busy_cluster.hpp"
#include "failover/network.hpp"
#include "running_server.hpp"
#include "sandbox/layout.hpp"
#include "sandbox/programs.hpp"

enum class Loss {
  killed,                // SIGKILL: the kernel ends its connections and refuses new ones
  frozen,                // SIGSTOP: the kernel accepts connections, and nobody answers
  dropped,               // all packets from and to its host are lost
  killed_while_sending,  // SIGKILL when a replica has a quarter of a transaction of 20 MB
  frozen_in_turn,        // SIGSTOP; 1.2 s later of one of three replicas, and 2 s after the master of the leader
};

enum class Nodes {
  none,  // the baseline: a thread for each cluster promotes its first replica and publishes it, without any check
  one,
  three,
  three_without_leader,  // a group whose leader is lost, too: killed at the same moment, or frozen in turn
};

struct RunPlan {
  sandbox::Flavour flavour = sandbox::Flavour::mariadb;
  Loss loss = Loss::killed;
  Nodes nodes = Nodes::one;
  std::string server{};  // the program; "": the one that was built
  sandbox::SemiSync semi_sync = sandbox::SemiSync::off;
  e2e::Settings settings{};  // of the nodes, in addition to those that a failover needs
  Load load = Load::light;
  std::size_t writers = 0;   // of each cluster, which write a row every 20 ms until the loss
  std::size_t clusters = 1;  // whose masters are killed at once
  std::size_t replicas = 2;
  bool prints_log = false;  // what the nodes say of each failover
};

// In milliseconds, from the loss on; of several clusters, the slowest.
struct FailoverTimes {
  double published = 0;
  double writable = 0;
  double followed = 0;
};

// How many hosts a run needs.
inline constexpr std::size_t hosts_of_run = 7;

// Starts the database servers, Consul and the nodes, loses the master, and ends all of them. Throws
// std::runtime_error with the log when there is no failover within 90 s.
[[nodiscard]] FailoverTimes measure_failover(e2e::Network& network, const RunPlan& plan);
