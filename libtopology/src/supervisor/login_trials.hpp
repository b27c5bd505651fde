// Finds out whether a recovery could still log in.
#pragma once

#include <unordered_map>

#include "net/tasks.hpp"
#include "topology/supervisor/master_monitor.hpp"

namespace topology::supervisor {

// Confined to one executor. Its trials keep it alive.
class LoginTrials : public std::enable_shared_from_this<LoginTrials> {
 public:
  explicit LoginTrials(const boost::asio::any_io_executor& executor) : tasks_(executor) {}

  void watch(const std::vector<WatchedMaster>& masters);
  void start_due(const mysql::ProbeSettings& settings);
  void repeat_soon();
  // Tries each server of the cluster, unless the master is replaced in the usual time.
  void try_all_soon(const InstanceKey& master);
  // See MasterMonitor::confirm_login().
  [[nodiscard]] bool confirm(const InstanceKey& server);
  [[nodiscard]] std::vector<RefusedLogin> refused() const;
  [[nodiscard]] const net::Tasks& tasks() const { return tasks_; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Trials {
    std::vector<InstanceKey> replicas{};
    std::size_t turn = 0;  // the master's comes first
    Clock::time_point due{};
    std::optional<RefusedLogin> refused{};
    std::optional<InstanceKey> accepted{};  // the server of the last trial, if that has succeeded
    Clock::time_point tried_at{};
    std::size_t urgent_turns = 0;
  };

  boost::asio::awaitable<void> try_server(InstanceKey master, mysql::ConnectOptions login);

  net::Tasks tasks_;
  std::unordered_map<InstanceKey, Trials> clusters_;  // by master
};

}  // namespace topology::supervisor
