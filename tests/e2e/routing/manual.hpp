// The configuration that docs/how-to/route.md shows.
#pragma once

#include <boost/json.hpp>

#include "program_run.hpp"
#include "running_server.hpp"

namespace e2e {

// See manual_block().
inline Settings routing_settings(const std::string& text, const std::map<std::string, std::string>& values) {
  const auto keys = boost::json::parse(manual_block("route.md", text, values)).as_object();
  Settings settings;
  for (const auto& [key, value] : keys) settings[key] = boost::json::serialize(value);
  return settings;
}

inline std::string routing_command(const std::string& script, const std::map<std::string, std::string>& values) {
  return std::string(
      boost::json::parse(routing_settings(script, values).at("PublishMasterProcesses")).at(0).as_string());
}

}  // namespace e2e
