// The commands that are a call of Control.
#pragma once

#include <string>
#include <string_view>

#include "client/api_session.hpp"
#include "client/commands.hpp"
#include "client/run.hpp"

namespace orchestrator::client {

struct Invocation {
  ApiSession& api;
  const Command& command;
  const Options& options;  // request_path() has accepted them
  const Warn& warn;

  // Of -alias, else of -i; "" for all.
  [[nodiscard]] const std::string& cluster() const { return options.alias.empty() ? options.instance : options.alias; }
  // Of --duration.
  [[nodiscard]] std::chrono::seconds duration_or(std::chrono::seconds usual) const;
  [[nodiscard]] topology::InstanceKey server(std::string_view name) const;
};

// Returns the output, or stops (client/json_access.hpp).
using TypedCommand = std::string (*)(const Invocation&);

// Null for the commands of the Go release, which use the legacy routes.
TypedCommand find_typed_command(std::string_view name);

}  // namespace orchestrator::client
