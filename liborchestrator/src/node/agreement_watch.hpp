// Keeps the nodes of a group in agreement: the leader compares their settings and logins, and reloads them.
#pragma once

#include "api/route_table.hpp"
#include "configuration/shared_settings.hpp"
#include "net/periodic_task.hpp"
#include "node/node_health.hpp"
#include "node/voter_views.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives; what it refers to outlives it.
class AgreementWatch {
 public:
  struct Parts {
    const Configuration& configuration;
    const group::Group& group;
    NodeHealth& health;
    const MasterMonitor& monitor;
    VoterViews& voters;
    // Of this node. Each returns "" or its error.
    std::function<std::string()> check;
    std::function<std::string()> reload;
  };
  AgreementWatch(const boost::asio::any_io_executor& executor, Parts parts);

  void start() { task_.start(); }
  void stop() { task_.stop(); }
  void reconfigure() { own_settings_ = shared_settings(parts_.configuration); }

  // By which a leader asks this node.
  void add_routes(api::RouteTable routes);
  // Also runs periodically.
  [[nodiscard]] boost::asio::awaitable<void> compare();
  // See ApiServices::reload_nodes.
  [[nodiscard]] boost::asio::awaitable<api::ApiServices::Reloaded> reload_nodes(const http::Request& request);

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] std::string own_report() const;
  void take_report(const std::string& member, std::string_view report);
  [[nodiscard]] boost::asio::awaitable<std::string> order(std::string member, std::string step,
                                                          const http::Request& request);

  Parts parts_;
  SettingDigests own_settings_;
  std::map<std::string, api::MemberStatus> members_;
  std::map<std::string, Clock::time_point> differs_since_;
  net::PeriodicTask task_;
};

}  // namespace orchestrator
