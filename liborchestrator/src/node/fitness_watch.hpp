// Hands leadership to a voter that can do what the leader cannot.
#pragma once

#include <chrono>
#include <optional>

#include "http/router.hpp"
#include "logging/logged_tasks.hpp"
#include "net/periodic_task.hpp"
#include "node/fitness.hpp"
#include "node/leadership_controller.hpp"
#include "node/node_health.hpp"
#include "node/voter_views.hpp"

namespace orchestrator {

// Runs on every node, and costs no request while the leader is fit. Confined to one executor, whose last handler it
// outlives; what it refers to outlives it.
class FitnessWatch {
 public:
  struct Parts {
    const Configuration& configuration;
    group::Group& group;
    const LeadershipController& controller;
    const NodeHealth& health;
    MasterMonitor& monitor;
    VoterViews& voters;
  };
  FitnessWatch(const boost::asio::any_io_executor& executor, const Parts& parts);

  void start();
  void stop();

  // By which a leader asks this node.
  void add_routes(http::Router& router);

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] Fitness own_fitness() const;
  // The same, and has the stores tried in the background for the next call.
  [[nodiscard]] Fitness with_stores();

  [[nodiscard]] bool is_low_on_space(const std::string& member) const;
  boost::asio::awaitable<void> try_stores();
  boost::asio::awaitable<void> check();
  [[nodiscard]] boost::asio::awaitable<std::string> compare(std::string voter, Fitness own);
  [[nodiscard]] boost::asio::awaitable<bool> logs_in(std::string voter, topology::InstanceKey server,
                                                     Clock::time_point deadline);
  boost::asio::awaitable<void> hand_over(std::string voter, std::string reason);

  Parts parts_;
  net::PeriodicTask comparison_;
  net::PeriodicTask store_trial_;
  Clock::time_point stores_wanted_until_{};
  std::optional<std::size_t> lost_stores_;
  std::string fitter_voter_;  // by the latest comparisons
  Clock::time_point fitter_since_{};
  std::optional<Fitness> handed_over_with_;
  Clock::time_point handed_over_at_{};
};

}  // namespace orchestrator
