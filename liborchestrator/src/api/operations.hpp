// What the routes need to run planned operations.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <set>
#include <utility>

#include "topology/error.hpp"
#include "topology/supervisor/order.hpp"

namespace topology::supervisor {
class Supervisor;
}

namespace orchestrator::api {

enum class RunMode { carry_out, dry_run };

// Called on the server's executor.
class Operations {
 public:
  virtual ~Operations() = default;

  [[nodiscard]] virtual bool leads() const = 0;
  // Null unless this node leads.
  [[nodiscard]] virtual std::shared_ptr<topology::supervisor::Supervisor> supervisor() const { return nullptr; }
  // Whether a hook of this recovery, whose command ends with "&", is running on this node.
  [[nodiscard]] virtual bool has_background_hook(const std::string& recovery_uid) const = 0;

  // See topology::Supervisor::run(). Errors: this node does not lead.
  virtual boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> run(
      topology::operations::Request request, RunMode mode) = 0;
  [[nodiscard]] virtual std::vector<topology::supervisor::RunningOperation> running() const = 0;
  // See topology::Supervisor.
  [[nodiscard]] virtual topology::Result<void> abort(const std::string& id, const std::string& reason) = 0;
  virtual boost::asio::awaitable<topology::Result<std::set<std::string>>> journaled_ids() = 0;
  // See topology::Supervisor::what_if(). Errors: this node does not lead.
  using WhatIf = topology::Result<std::vector<topology::supervisor::WhatIf>>;
  virtual boost::asio::awaitable<WhatIf> what_if(std::set<topology::InstanceKey> dead) = 0;

  // Likewise.
  virtual boost::asio::awaitable<topology::Result<topology::supervisor::DrainResult>> drain(
      topology::supervisor::DrainRequest request) = 0;
  virtual boost::asio::awaitable<topology::Result<std::string>> acknowledge_errant(topology::InstanceKey replica) = 0;
  virtual boost::asio::awaitable<topology::Result<void>> add_member(topology::InstanceKey server,
                                                                    topology::InstanceKey master) = 0;
  [[nodiscard]] virtual std::optional<topology::ClusterId> cluster_joined_by(
      const topology::InstanceKey& server) const = 0;
};

}  // namespace orchestrator::api
