// Finds out whether a recovery could still log in.
#pragma once

#include <unordered_map>
#include <utility>

#include "net/tasks.hpp"
#include "topology/supervisor/master_monitor.hpp"

namespace topology::supervisor {

// Confined to one executor. Its trials keep it alive.
class LoginTrials : public std::enable_shared_from_this<LoginTrials> {
 public:
  enum class Frequency { leader, follower };

  // The trials themselves do not use the detector, so they may outlive it.
  LoginTrials(boost::asio::any_io_executor executor, const FailureDetector& detector)
      : tasks_(std::move(executor)), detector_(detector) {}

  void watch(const std::vector<WatchedMaster>& masters);
  void start_due(const mysql::ProbeSettings& settings, Frequency frequency);
  void repeat_soon();
  // Tries each server of the cluster, unless the master is replaced in the usual time.
  void try_all_soon(const InstanceKey& master);
  // See MasterMonitor::confirm_login().
  [[nodiscard]] bool confirm(const InstanceKey& server);
  [[nodiscard]] std::vector<RefusedLogin> failures() const;
  [[nodiscard]] std::vector<InstanceKey> unresolved() const;
  [[nodiscard]] MasterMonitor::ChangedLogins take_changes() { return std::exchange(changed_, {}); }
  [[nodiscard]] const net::Tasks& tasks() const { return tasks_; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Trial {
    InstanceKey server;
    Clock::time_point began{};
    Clock::time_point due = Clock::time_point::max();  // of a trial out of turn
    Clock::time_point asked{};                         // when confirm() began to ask for a trial
    bool is_running = false;
    bool is_down = false;  // it has not answered on the detector's connection either, which explains a silence
    // The result of the last trial that has ended:
    Clock::time_point ended{};
    Error error{};
    bool accepts_previous = false;
    bool was_quick = true;   // it has succeeded within a second
    std::size_t grants = 0;  // a hash of SHOW GRANTS
  };
  struct ClusterTrials {
    std::vector<Trial> servers{};  // the master first
    std::size_t turn = 0;
    Clock::time_point next_turn{};
  };

  boost::asio::awaitable<void> try_server(InstanceKey master, mysql::ConnectOptions login);
  [[nodiscard]] static bool hangs(const Trial& trial, const ClusterTrials& cluster);

  net::Tasks tasks_;
  const FailureDetector& detector_;
  std::unordered_map<InstanceKey, ClusterTrials> clusters_;  // by master
  std::size_t server_count_ = 0;
  MasterMonitor::ChangedLogins changed_;
};

}  // namespace topology::supervisor
