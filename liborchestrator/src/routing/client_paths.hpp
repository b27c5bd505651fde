// Checks that the addresses which applications use lead to their cluster's master.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "net/tasks.hpp"
#include "topology/mysql/connect_options.hpp"
#include "topology/topology.hpp"
#include "views/store_status.hpp"

namespace orchestrator {

// Nothing but publishing and health depends on the results. Confined to one executor; its checks keep it alive.
class ClientPaths : public std::enable_shared_from_this<ClientPaths> {
 public:
  using Logins = std::function<std::vector<topology::mysql::ConnectOptions>(const topology::Cluster&)>;
  using OnWrong = std::function<void(const std::string& alias)>;

  ClientPaths(const boost::asio::any_io_executor& executor, OnWrong on_wrong);

  void configure(Logins logins) { logins_ = std::move(logins); }
  // Starts the checks that are due. Call it every second, with the masters that clients should reach.
  void check(const topology::Topology& topology, const std::vector<topology::InstanceKey>& masters);
  [[nodiscard]] bool is_configured() const { return logins_ != nullptr; }
  // An address has an error only when its checks have failed for ten seconds.
  void add_endpoints(std::vector<api::PublishedEndpoint>& endpoints) const;
  void stop() { on_wrong_ = nullptr; }

 private:
  using Clock = std::chrono::steady_clock;
  struct Path {
    std::string alias;
    topology::InstanceKey master;
    Clock::time_point due{};
    Clock::time_point failing_since{};
    bool is_failing = false;
    api::PublishedEndpoint shown{};
  };

  boost::asio::awaitable<void> check_path(std::shared_ptr<Path> path, topology::mysql::ConnectOptions login,
                                          topology::ServerIdentity master);

  net::Tasks tasks_;
  OnWrong on_wrong_;
  Logins logins_;
  std::map<std::pair<topology::ClusterId, topology::InstanceKey>, std::shared_ptr<Path>> paths_;
};

}  // namespace orchestrator
