// A MariaDB cluster and a single orchestrator that recovers it.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace fencing {

inline constexpr std::chrono::seconds deadline{20};

// False also while the server is down, or its sessions are being ended.
inline bool has_read_only(sandbox::Server& server, const std::string& value) {
  try {
    return server.query("SELECT @@GLOBAL.read_only").scalar() == value;
  } catch (const sandbox::SqlError&) {
    return false;
  }
}

inline bool becomes_writable(sandbox::Server& server) {
  return support::wait_until([&] { return has_read_only(server, "0"); }, deadline);
}

inline bool becomes_read_only(sandbox::Server& server) {
  return support::wait_until([&] { return has_read_only(server, "1"); }, deadline);
}

inline void insert_row(const sandbox::Server& server) {
  server.connect(sandbox::application_account()).execute("INSERT INTO app.t VALUES ()");
}

struct ManagedCluster {
  explicit ManagedCluster(const sandbox::Layout& layout, e2e::Settings more = {})
      : servers(layout), orchestrator(settings(std::move(more))) {
    master.execute("CREATE DATABASE app");
    master.execute("CREATE TABLE app.t (id BIGINT AUTO_INCREMENT PRIMARY KEY)");
    insert_row(master);
    REQUIRE(servers.wait_caught_up(master, deadline));
    orchestrator.start();
    REQUIRE(orchestrator.discover(master, servers.servers().size()));
  }

  static e2e::Settings settings(e2e::Settings more) {
    more.merge(e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                             {"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                             {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                             {"RecoverMasterClusterFilters", R"(["*"])"}});
    return more;
  }

  [[nodiscard]] bool logs(const std::string& text, std::size_t times = 1) const {
    const auto is_there = [&] { return std::cmp_greater_equal(e2e::occurrences(orchestrator.log(), text), times); };
    return support::wait_until(is_there, deadline);
  }
  [[nodiscard]] std::string audit() const { return orchestrator.answer({"-c", "audit-recovery"}); }
  [[nodiscard]] bool audit_shows(const std::string& text) const {
    return support::wait_until([&] { return e2e::contains(audit(), text); }, deadline, std::chrono::milliseconds(100));
  }
  void command(const std::vector<std::string>& arguments) const { static_cast<void>(orchestrator.answer(arguments)); }

  sandbox::Topology servers;
  sandbox::Server& master = servers.master();
  e2e::RunningServer orchestrator;
};

}  // namespace fencing
