// Checks now and then, while all is well, whether the clusters could fail over: one of the leader's services.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <optional>

#include "api/readiness.hpp"
#include "api/services.hpp"
#include "api/store_status.hpp"
#include "configuration/configuration.hpp"
#include "topology/discovery.hpp"

namespace orchestrator {

// All of it outlives the service.
struct ReadinessParts {
  topology::Discovery& discovery;
  api::OperatorStore& operators;
  // Keeps all of this alive for as long as the result is held: a check may outlast this node's leadership.
  std::function<std::shared_ptr<const void>()> hold = [] { return nullptr; };
  std::function<std::vector<api::StoreHealth>()> stores = [] { return std::vector<api::StoreHealth>(); };
};

// Confined to one executor, which must run one handler at a time. Servers are asked by one check after the other, so
// that many requests open no more connections than one does.
class ReadinessService {
 public:
  ReadinessService(boost::asio::any_io_executor executor, const Configuration& configuration, ReadinessParts parts);
  ~ReadinessService();
  ReadinessService(const ReadinessService&) = delete;
  ReadinessService& operator=(const ReadinessService&) = delete;

  // Checks the clusters that a recovery filter names as soon as their servers have been looked at, when there are
  // others, and every ten minutes; logs what is new.
  void start();
  void stop();
  void reconfigure(const Configuration& configuration);

  // See api::FailoverReadiness.
  using Answer = topology::Result<api::FailoverReadiness::Clusters>;
  [[nodiscard]] boost::asio::awaitable<Answer> readiness(std::optional<topology::ClusterId> cluster,
                                                         api::FailoverReadiness::Settings settings);
  // Of the clusters that a recovery filter names, without those that a failover left behind. Uses recent settings.
  [[nodiscard]] boost::asio::awaitable<Answer> readiness_of_recovered_clusters();

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace orchestrator
