// Examines the server of this configuration, if it runs, and puts the checks in order.
#include <fmt/format.h>

#include <boost/json.hpp>

#include "client/fields.hpp"
#include "doctor/examination.hpp"
#include "doctor/server_question.hpp"
#include "node/go_state.hpp"
#include "node/settings_data.hpp"
#include "node/state_directories.hpp"
#include "orchestrator/node.hpp"
#include "state/sqlite/sqlite_database.hpp"

namespace orchestrator::doctor {
namespace {

// ActiveNode may be another server; the list of available nodes has the one that was asked.
Finding compare_versions(const boost::json::value& health, const std::string& version) {
  const auto versions = client::list_at(client::field(health, "Details"), "AvailableNodes",
                                        [](const auto& node) { return client::text_at(node, "AppVersion"); });
  const auto running = versions.empty() ? std::string() : versions.front();
  if (running == version) {
    return {Grade::good, "version", "the server that runs is " + running + ", as this program is", ""};
  }
  return {Grade::doubtful, "version", fmt::format("the server that runs is {}, this program is {}", running, version),
          "restart the server when it suits, one node at a time"};
}

// Whether the server can be asked for more.
bool examine_server(const Configuration& configuration, const std::string& version, Findings& findings) {
  const auto health = ask_server(configuration, "/api/health");
  if (health.status == 0) {
    findings.push_back({Grade::doubtful, "server", "does not run: " + health.error, "start it: orchestrator http"});
    return false;
  }
  if (!health.body.is_object()) {
    findings.push_back({Grade::doubtful, "server", health.error,
                        health.status == 401
                            ? "the running server has other credentials or certificates; reload or restart it"
                            : "check that it is this server that listens there, with this URLPrefix"});
    return false;
  }
  findings.push_back(compare_versions(health.body, version));
  const bool is_healthy = health.error.empty();
  findings.push_back({is_healthy ? Grade::good : Grade::bad, "server", client::text_at(health.body, "Message"),
                      is_healthy ? "" : "see its log"});
  return true;
}

void examine_machine(const Configuration& configuration, Findings& findings) {
  examine_disks(configuration, findings);
  examine_certificates(configuration, std::chrono::system_clock::now(), findings);
  examine_backend(configuration, findings);
  // The Go program's file is no fault when the state is kept beside it.
  if (const std::string& named = configuration.backend.sqlite_file; sqlite_state_file(configuration) != named) {
    if (const auto examined = state::examine_sqlite(named); !examined) {
      std::erase_if(findings, [&](const Finding& each) { return each.message == examined.error().message(); });
    }
  }
}

}  // namespace

Findings examine_start(const Settings& settings) {
  const auto& configuration = SettingsData::of(settings).configuration;
  Findings findings;
  examine_machine(configuration, findings);
  examine_raft_bind(configuration, findings);
  for (const auto& problem : examine_state_directories(configuration)) {
    findings.push_back({Grade::bad, problem.key, problem.message, ""});
  }
  return findings;
}

Findings examine(const Settings& settings) {
  const auto& configuration = SettingsData::of(settings).configuration;
  Findings findings;
  examine_machine(configuration, findings);
  if (!examine_server(configuration, program_version(), findings)) {
    findings.push_back(not_checked("group, clock, stores and clusters", "the server cannot be asked"));
    examine_peers(configuration, findings);
    return findings;
  }
  const auto membership = examine_group(configuration, findings);
  examine_peers(configuration, findings, membership);
  examine_stores(configuration, findings);
  examine_clusters(configuration, findings);
  examine_copies(configuration, findings);
  return findings;
}

}  // namespace orchestrator::doctor
