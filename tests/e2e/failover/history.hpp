// What happened to a cluster, as it is seen from outside: by whom it was hurt, what Consul said, what clients were
// told.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace e2e {

using Time = std::chrono::system_clock::time_point;

enum class Harm {
  killed,
  frozen,
  cut_off,               // nobody reaches its host
  unseen,                // the nodes of the group do not reach it, its replicas and clients do
  unreachable,           // cut off, and the network says so
  killed_while_sending,  // in the middle of a large transaction
  restarted,             // killed and started again at once, writable and without semi-sync
  slow_logins,
  locked,  // by FLUSH TABLES WITH READ LOCK
  applier_stopped,
  receiver_stopped,
  forced_failover,
};

enum class Part { database, node, store };

struct Disturbance {
  std::string server{};  // "10.77.0.5:15001"
  Harm harm = Harm::killed;
  Time from{};
  std::optional<Time> until{};  // unset: it lasts
  Part part = Part::database;
};

// From then on Consul named this master.
struct Publication {
  Time at{};
  std::string master{};
};

// A row that a server has told a client is committed.
struct Acknowledgement {
  std::uint64_t number = 0;
  Time at{};
  std::string server{};
  Time sent{};  // when the client began the statement
};

// As audit-recovery shows it.
struct Recovery {
  std::string uid{};
  std::string failed{};
  std::string successor{};  // empty: nobody
  Time started{};           // to the second
  bool is_running = false;
  bool successful = false;
  std::string verdict{};                  // of its certificate: LOSSLESS, BOUNDED or UNKNOWN; empty when it has none
  std::optional<Time> survived_before{};  // what was committed before is there, it says
  std::string certificate{};              // all of it, as JSON
};

// A recovery as the leader showed it for a while, until its certificate changed.
struct ShownRecovery {
  Recovery recovery{};
  Time until{};
};

struct ClusterHistory {
  std::string alias{};
  std::vector<Disturbance> disturbances{};
  std::vector<Publication> publications{};  // in their order
  std::vector<Recovery> recoveries{};       // likewise
  std::vector<Acknowledgement> acknowledged{};
  std::set<std::uint64_t> present{};  // rows that the master has in the end
  std::vector<ShownRecovery> shown{};
};

}  // namespace e2e
