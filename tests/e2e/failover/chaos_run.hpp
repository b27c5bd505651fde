// Rounds of chaos: servers are hurt, clients go on, everything heals, and whatever was wrong is collected.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "failover/client.hpp"
#include "failover/cluster_state.hpp"
#include "failover/history.hpp"
#include "failover/installation.hpp"
#include "failover/nemesis.hpp"
#include "failover/published_masters.hpp"
#include "failover/recorded_recoveries.hpp"

namespace e2e {

// What the group promises, whatever happens to a minority of it and to two servers of a cluster.
struct ChaosLimits {
  std::chrono::seconds until_written{15};   // until a client writes again, while nothing is repaired
  std::chrono::seconds until_followed{10};  // from then until the replicas that were left alone replicate
  std::chrono::seconds until_whole{30};     // from the moment when everything runs and reaches everything
};

class ChaosRun {
 public:
  ChaosRun(Installation& installation, std::uint64_t seed);

  // Hurts, waits for the clients, heals, checks and lets an operator rebuild servers that have diverged. False when a
  // cluster is in a state from which a test cannot go on.
  [[nodiscard]] bool round();
  // After the last round: the clients stop, and all servers have to have the same rows.
  void finish();

  // A sentence for each, in the order in which they were noticed.
  [[nodiscard]] const std::vector<std::string>& faults() const { return faults_; }
  // "7 rounds, 15 disturbances, …"
  [[nodiscard]] std::string summary() const;

 private:
  void report(const std::string& fault);
  void start_clients(DatabaseCluster& cluster);
  void check_plain_kill(DatabaseCluster& cluster);
  void check_clients();
  void check_followers();
  void note_longest_pause();
  [[nodiscard]] bool check_whole();
  [[nodiscard]] bool check_rebuilt();
  [[nodiscard]] bool rebuild(DatabaseCluster& cluster, const ClusterState& state);
  [[nodiscard]] std::vector<ClusterState> look();
  // What was seen last, when all were so or the time was over.
  [[nodiscard]] std::vector<ClusterState> wait_until_all(const std::function<bool(const ClusterState&)>& is_well,
                                                         std::chrono::seconds limit);
  void check_rows();
  void judge();
  [[nodiscard]] ClusterHistory history_of(std::size_t cluster, const std::vector<Recovery>& recoveries);

  Installation& installation_;
  PublicationWatch publications_;
  RecoveryWatch recoveries_;
  std::deque<std::deque<Client>> clients_;  // of each cluster; the first asks Consul before each row
  Nemesis nemesis_;
  ChaosLimits limits_;
  std::vector<std::string> faults_;
  std::set<std::string> reported_;
  std::vector<ClusterHistory> histories_;  // as judged last
  std::size_t rounds_ = 0;
  std::size_t rebuilt_ = 0;
  std::chrono::milliseconds longest_pause_{0};
  std::size_t round_of_longest_pause_ = 0;
};

}  // namespace e2e
