// Tells the node's health which of its certificates expire soon.
#pragma once

#include <future>

#include "net/periodic_task.hpp"
#include "node/node_health.hpp"

namespace orchestrator {

// Reads the files once a minute. Confined to one executor, whose last handler it outlives; what it refers to outlives
// it.
class CertificateWatch {
 public:
  CertificateWatch(const boost::asio::any_io_executor& executor, const Configuration& configuration,
                   NodeHealth& health);
  ~CertificateWatch();
  CertificateWatch(const CertificateWatch&) = delete;
  CertificateWatch& operator=(const CertificateWatch&) = delete;

  void start() { task_.start(); }
  void stop() { task_.stop(); }

 private:
  boost::asio::awaitable<void> check();

  const Configuration& configuration_;
  NodeHealth& health_;
  std::future<std::string> reading_;
  net::PeriodicTask task_;
};

}  // namespace orchestrator
