// The probes do not expect their functions to throw.
#include "node/embedded_ports.hpp"

#include "logging/log.hpp"

namespace orchestrator {
namespace {

// The exception's text is left out, since that of a secret store may contain a secret.
template <class Value>
void guard_port(const char* name, std::function<Value(const topology::InstanceKey&)>& port) {
  if (!port) return;
  auto next_message = std::make_shared<std::chrono::steady_clock::time_point>();
  port = [name, next_message, inner = std::move(port)](const topology::InstanceKey& server) {
    try {
      return inner(server);
    } catch (...) {
      if (const auto now = std::chrono::steady_clock::now(); now >= *next_message) {
        *next_message = now + std::chrono::minutes(1);
        log_error("NodePorts::{} threw an exception for {}; the configuration applies", name, server.to_string());
      }
      return Value();
    }
  };
}

}  // namespace

NodeResult<std::shared_ptr<const NodePorts>> checked_ports(NodePorts ports) {
  using topology::HookMoment;
  std::erase_if(ports.hooks, [](const auto& hook) { return !hook.second; });
  for (const auto moment : {HookMoment::rebuild, HookMoment::rebuild_check, HookMoment::rescue}) {
    if (ports.hooks.contains(moment)) {
      return NodeError{NodeErrc::invalid_argument, std::string(to_string(moment)) + " cannot be a function"};
    }
  }
  guard_port("credentials", ports.credentials);
  guard_port("promotion_rule", ports.promotion_rule);
  return std::make_shared<const NodePorts>(std::move(ports));
}

std::string port_names(const NodePorts* ports) {
  if (ports == nullptr) return {};
  std::string names = ports->credentials ? "credentials " : "";
  names += ports->promotion_rule ? "promotion_rule " : "";
  for (const auto& hook : ports->hooks) names += std::string(to_string(hook.first)) + " ";
  return names;
}

}  // namespace orchestrator
