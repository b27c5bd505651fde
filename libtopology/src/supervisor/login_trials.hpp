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
  [[nodiscard]] std::vector<RefusedLogin> refused() const;
  [[nodiscard]] const net::Tasks& tasks() const { return tasks_; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Trials {
    std::vector<InstanceKey> replicas{};
    std::size_t turn = 0;  // the master's comes first
    Clock::time_point due{};
    std::optional<RefusedLogin> refused{};
  };

  boost::asio::awaitable<void> try_server(InstanceKey master, mysql::ConnectOptions login);

  net::Tasks tasks_;
  std::unordered_map<InstanceKey, Trials> clusters_;  // by master
};

}  // namespace topology::supervisor
