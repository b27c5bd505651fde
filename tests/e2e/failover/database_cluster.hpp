// A master and its replicas, each on a host of its own, for tests that break them again and again.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "failover/network.hpp"
#include "sandbox/layout.hpp"
#include "sandbox/server.hpp"
#include "sandbox/temporary_directory.hpp"

namespace e2e {

struct ClusterPlan {
  std::string alias = "shop";
  sandbox::Flavour flavour = sandbox::Flavour::mariadb;
  std::size_t servers = 3;
  std::size_t first_host = 0;  // the others are on the next ones
  // On: the master's commits wait AFTER_SYNC for a replica, with the server's own timeout.
  sandbox::SemiSync semi_sync = sandbox::SemiSync::off;
  sandbox::ReplicationTimers timers = sandbox::server_default_timers;
  std::vector<std::string> settings{};  // for the option file of each server
  bool shows_option_file = false;       // status sees that the master would start writable
  std::string version{};                // of MySQL; "" is the default of sandbox::find_mysql()
};

// Up and replicating when the constructor returns, with the table app.written of the clients; killed and removed by the
// destructor. What was acknowledged survives SIGKILL of a server. Not thread-safe. See sandbox::Process about the
// calling thread.
class DatabaseCluster {
 public:
  DatabaseCluster(const Network& network, const ClusterPlan& plan);
  DatabaseCluster(const DatabaseCluster&) = delete;
  DatabaseCluster& operator=(const DatabaseCluster&) = delete;
  ~DatabaseCluster();

  [[nodiscard]] const std::string& alias() const { return plan_.alias; }
  [[nodiscard]] const ClusterPlan& plan() const { return plan_; }
  [[nodiscard]] std::size_t size() const { return servers_.size(); }
  [[nodiscard]] sandbox::Server& operator[](std::size_t number) { return servers_.at(number); }
  [[nodiscard]] std::optional<std::size_t> find(const std::string& endpoint) const;
  [[nodiscard]] std::size_t host(std::size_t number) const { return plan_.first_host + number; }
  // A regular expression that matches what a cluster of these servers may be called, and nothing else.
  [[nodiscard]] std::string name_pattern() const;

  // After kill(), on the same host and port. Throws when it does not answer in time.
  void start(std::size_t number);
  void replicate(std::size_t number, std::size_t master);
  // What an operator does with a server that is lost: it gets an empty data directory and everything from the master.
  void rebuild(std::size_t number, std::size_t master);
  // What an operator does after a failover, with all servers in reach: the new master waits for its replicas from now
  // on if that is wanted, and each server keeps its role when it starts again. So every master that dies comes back
  // writable.
  void keep_roles(std::size_t master);
  // What its option file makes of it at its next start.
  enum class Role { replica, master, master_without_semi_sync };
  void set_role_at_start(std::size_t number, Role role) const;
  // Whether it waits for semi-sync acknowledgements right now.
  [[nodiscard]] bool waits_for_replicas(std::size_t number) const;
  void enable_semi_sync(std::size_t master) const;
  // Begins a transaction of that size on the master, and kills it when a replica has received a quarter of it, or after
  // 20 s. Returns the moment.
  std::chrono::steady_clock::time_point kill_while_sending(std::size_t master, std::size_t megabytes);

 private:
  void launch(std::size_t number);
  void wait_until_ready(std::size_t number);

  const Network& network_;
  ClusterPlan plan_;
  sandbox::DatabasePrograms programs_;
  sandbox::TemporaryDirectory directory_;
  std::deque<sandbox::Server> servers_;
  unsigned next_server_id_ = 1000;  // of those that are rebuilt
};

}  // namespace e2e
