// The texts of recovery orders, and the port of a server that recovers nothing.
#include "api/recoveries.hpp"

namespace orchestrator::api {

std::string_view to_string(RecoveryCommand command) noexcept {
  return topology::enum_name(command);
}

}  // namespace orchestrator::api
