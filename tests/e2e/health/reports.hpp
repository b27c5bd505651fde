// The places where a server reports on itself.
#pragma once

#include <chrono>
#include <string>

#include "running_server.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace health {

template <class Condition>
bool eventually(Condition condition) {
  return support::wait_until(condition, std::chrono::seconds(20), std::chrono::milliseconds(50));
}

inline e2e::ProgramRun doctor(const e2e::RunningServer& server) {
  return e2e::run({.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "doctor"},
                   .environment = {}});
}

inline sandbox::HttpReply page(const e2e::RunningServer& server, const std::string& path) {
  return sandbox::http_request({.host = server.host(), .port = server.port(), .target = path});
}

// RunningServer::start() waits for a route that needs no password and no URLPrefix.
inline sandbox::ProcessOptions command_of(const e2e::RunningServer& server) {
  sandbox::ProcessOptions options;
  options.command = {e2e::program("orchestrator"), "-config", server.configuration_file().string(), "http"};
  options.log = server.directory() / "log";
  return options;
}

// Whether /metrics comes to have this line.
inline bool serves(const e2e::RunningServer& server, const std::string& sample) {
  return eventually([&] { return e2e::contains(page(server, "/metrics").body, "\n" + sample + "\n"); });
}

inline bool logs(const e2e::RunningServer& server, const std::string& text) {
  return eventually([&] { return e2e::contains(server.log(), text); });
}

}  // namespace health
