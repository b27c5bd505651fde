// Checks the links of a failover that belong to the node: its group and its hooks.
#pragma once

#include "api/objects.hpp"
#include "node/hook_examiner.hpp"
#include "topology/supervisor/readiness.hpp"

namespace orchestrator {

// Confined to one executor, whose last handler it outlives. The settings, which may change, outlive it.
class ProgramChecks {
 public:
  ProgramChecks(const boost::asio::any_io_executor& executor, const HookSettings& hooks);

  // See SupervisorPorts::check_program.
  [[nodiscard]] boost::asio::awaitable<topology::supervisor::ProgramReadiness> check(api::GroupStatus group);

 private:
  const HookSettings& hooks_;
  HookExaminer examiner_;
};

}  // namespace orchestrator
