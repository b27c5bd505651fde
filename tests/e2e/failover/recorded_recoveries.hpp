// What the nodes say of recoveries and of the servers that these have lost.
#pragma once

#include <map>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "failover/history.hpp"
#include "group_of_servers.hpp"
#include "running_server.hpp"

namespace e2e {

// All that audit-recovery lists, the oldest first. Throws when the node does not answer with a list.
[[nodiscard]] std::vector<Recovery> recorded_recoveries(const RunningServer& node);

// False after a second without an answer.
[[nodiscard]] bool is_leader(const RunningServer& node);

// Asks the leader for the latest recoveries several times a second, on a thread for each node. The group outlives it.
class RecoveryWatch {
 public:
  explicit RecoveryWatch(GroupOfServers& group);

  // Every certificate that was shown.
  [[nodiscard]] std::vector<ShownRecovery> shown() const;

 private:
  void follow(const RunningServer& node, const std::stop_token& stop);

  mutable std::mutex mutex_;
  std::map<std::string, ShownRecovery> shown_;  // by uid and certificate
  std::vector<std::jthread> threads_;
};

// One line for each step of audit-recovery-steps.
[[nodiscard]] std::string recorded_steps(const RunningServer& node, const std::string& uid);

struct LostServer {
  std::string endpoint{};
  std::string reason{};
};

// Those that are downtimed because a recovery has lost them.
[[nodiscard]] std::vector<LostServer> lost_servers(const RunningServer& node);

// The lines of a node's log that tell of failures, recoveries and leadership; at most so many, from the end.
[[nodiscard]] std::string telling_lines(const std::string& log, std::size_t count = 200);

}  // namespace e2e
