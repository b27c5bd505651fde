// Knows when the node's certificates and the API tokens expire.
#pragma once

#include <future>

#include "api/services.hpp"
#include "configuration/certificate_files.hpp"
#include "metrics/node_figures.hpp"
#include "net/periodic_task.hpp"
#include "node/node_health.hpp"

namespace orchestrator {

// Reads them once a minute. Confined to one executor, whose last handler it outlives; what it refers to outlives
// it.
class CredentialWatch {
 public:
  CredentialWatch(const boost::asio::any_io_executor& executor, const Configuration& configuration, NodeHealth& health);
  ~CredentialWatch();
  CredentialWatch(const CredentialWatch&) = delete;
  CredentialWatch& operator=(const CredentialWatch&) = delete;

  void start(std::shared_ptr<const api::ApiServices> services);
  void stop() { task_.stop(); }
  [[nodiscard]] std::vector<CredentialFigures> figures() const;

 private:
  boost::asio::awaitable<void> check();
  boost::asio::awaitable<void> read_tokens();

  const Configuration& configuration_;
  NodeHealth& health_;
  std::shared_ptr<const api::ApiServices> services_;
  Validities certificates_;
  Validities tokens_;  // by name
  std::future<Validities> reading_;
  net::PeriodicTask task_;
};

}  // namespace orchestrator
