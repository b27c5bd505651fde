// A cluster named shop and a single node that recovers it, without a key-value store.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "catch.hpp"
#include "failover/client.hpp"
#include "failover/database_cluster.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace e2e {

inline constexpr std::chrono::seconds patience{30};

// "" if it is not there.
inline std::string file_text(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

// A JSON list of one command that needs no escapes.
inline std::string one_command(const std::string& command) {
  return "[" + e2e::quoted(command) + "]";
}

// Whether the server has every row that the client was told was written.
[[nodiscard]] inline bool has_rows_of(const Client& client, sandbox::Server& server) {
  std::string rows = "0";
  const auto acknowledged = client.acknowledged();
  for (const auto& each : acknowledged) rows += "," + std::to_string(each.number);
  return server.query("SELECT COUNT(*) FROM app.written WHERE number IN (" + rows + ")").scalar() ==
         std::to_string(acknowledged.size());
}

struct WatchedCluster {
  explicit WatchedCluster(const ClusterPlan& plan = {}, Network::Use use = Network::Use::loopback)
      : network(plan.servers, use), servers(network, available(plan)) {}

  static ClusterPlan available(const ClusterPlan& plan) {
    static_cast<void>(sandbox::found_or_skip(plan.version.empty() ? sandbox::find_database(plan.flavour)
                                                                  : sandbox::find_mysql(plan.version)));
    return plan;
  }

  static Settings with_recovery(Settings settings) {
    settings.merge(Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                            {"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                            {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                            {"ReplicationUser", e2e::quoted(sandbox::replication_account().name)},
                            {"ReplicationPassword", e2e::quoted(sandbox::replication_account().password)},
                            {"RecoverMasterClusterFilters", R"(["*"])"}});
    return settings;
  }

  void start(Settings settings = {}) {
    node.configure(with_recovery(std::move(settings)));
    node.start();
    REQUIRE(node.discover(servers[0], servers.size()));
  }

  [[nodiscard]] bool logs(const std::string& text) const {
    return support::wait_until([&] { return contains(node.log(), text); }, patience);
  }

  // Runs the command until it has this exit status and prints this text.
  [[nodiscard]] bool shows(const std::vector<std::string>& command, int exit_status, const std::string& text) const {
    ProgramRun last;
    const auto matches = [&] {
      last = node.client(command);
      return last.exit_status == exit_status && contains(last.output, text);
    };
    const bool has_matched = support::wait_until(matches, patience, std::chrono::milliseconds(100));
    if (!has_matched) UNSCOPED_INFO("status " << last.exit_status << "\n" << last.output << last.errors);
    return has_matched;
  }

  // The one that runs and is writable, once there is exactly one.
  [[nodiscard]] std::size_t master() {
    std::vector<std::size_t> writable;
    const auto is_settled = [&] {
      writable.clear();
      for (std::size_t number = 0; number < servers.size(); ++number) {
        if (servers[number].running() && servers[number].query("SELECT @@read_only").scalar() == "0") {
          writable.push_back(number);
        }
      }
      return writable.size() == 1;
    };
    if (!support::wait_until(is_settled, patience)) FAIL("no single master:\n" << node.log());
    return writable.front();
  }

  [[nodiscard]] bool has_rows_of(const Client& client, std::size_t number) {
    return e2e::has_rows_of(client, servers[number]);
  }

  sandbox::TemporaryDirectory directory;
  Network network;
  DatabaseCluster servers;
  RunningServer node;
};

}  // namespace e2e
