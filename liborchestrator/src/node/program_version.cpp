// The version that CMake gives.
#include "orchestrator/node.hpp"

namespace orchestrator {

std::string program_version() {
  return ORCHESTRATOR_VERSION;
}

}  // namespace orchestrator
