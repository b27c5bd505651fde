// The settings that `orchestrator setup` writes for a group, as far as they affect a benchmark.
#pragma once

#include <stdexcept>
#include <string>

#include "certificates.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

[[nodiscard]] inline e2e::Settings wait_durability(const std::string& match = "*") {
  return {{"Clusters", R"([{"Durability": "wait", "Match": )" + e2e::quoted(match) + "}]"}};
}

// TLS between the nodes, and `Durability: wait` for the clusters that match. All nodes share one certificate, whose
// files last until the program exits.
[[nodiscard]] inline e2e::Settings recommended_settings(const std::string& match = "*") {
  static const test::Certificate authority({.name = "authority"});
  static const test::Certificate node({.name = "node", .alternative_names = "IP:127.0.0.1"}, &authority);
  auto settings = wait_durability(match);
  settings.insert({{"RaftSSLCAFile", e2e::quoted(authority.certificate_file())},
                   {"RaftSSLCertFile", e2e::quoted(node.certificate_file())},
                   {"RaftSSLPrivateKeyFile", e2e::quoted(node.key_file())},
                   {"ReplicationCredentialsQuery", e2e::quoted("")},
                   {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                   {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)}});
  return settings;
}

// The leader first raises the master's semi-sync timeout. A failover before that would wait for an operator.
inline void await_durability(const e2e::RunningServer& leader, const std::string& cluster) {
  std::string answer;
  const auto is_ready = [&] {
    answer = leader.get("v3/clusters/" + cluster + "/readiness").body;
    return answer.find(R"("IsReady":true)") != std::string::npos;
  };
  if (!support::wait_until(is_ready, std::chrono::seconds(60))) throw std::runtime_error("not ready: " + answer);
}
