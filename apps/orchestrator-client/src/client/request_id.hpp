// Gives an operation an id, so that its request survives the loss of the leader.
#pragma once

#include <string>

#include "orchestrator/control_error.hpp"

namespace orchestrator::client {

[[nodiscard]] std::string new_request_id();

// A group keeps no operations until each of its nodes has run once, so the call is then made without an id.
auto call_with_id(auto call) {
  auto result = call(new_request_id());
  return !result && result.error().refusal == incomplete_upgrade ? call("") : result;
}

}  // namespace orchestrator::client
