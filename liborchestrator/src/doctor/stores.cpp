// Examines the key-value stores, by asking the server of this configuration for kv-status.
#include <fmt/format.h>

#include "doctor/examination.hpp"
#include "doctor/server_question.hpp"
#include "topology/remedy.hpp"

namespace orchestrator::doctor {
namespace {

// The leader reads every store, and some of them may not answer.
constexpr std::chrono::seconds stores_timeout{15};

Finding out_of_sync(const std::string& subject, const StoreSummary::Entry& entry, const std::string& last_error) {
  const auto& alias = entry.cluster_alias;
  const auto& value = entry.value;
  const auto& master = entry.expected;
  const auto& problem = entry.problem;
  const auto stored =
      fmt::format("cluster {} is out of sync: the store has {}", alias, value.empty() ? "nothing" : value);
  if (master.empty()) {
    return {Grade::doubtful, subject, stored + ", and no writable master answers", problem};
  }
  if (!problem.empty() && value == master) {
    return {Grade::bad, subject, "clients of cluster " + alias + " may not reach its master", problem};
  }
  return {Grade::bad, subject,
          fmt::format("{}, {}{}", stored, value == master ? "but a key below it differs" : "the master is " + master,
                      last_error.empty() ? "" : "; last error: " + last_error),
          problem.empty() ? topology::client_command("submit-masters-to-kv-stores", alias) : problem};
}

void judge_store(const StoreSummary& store, Findings& findings) {
  const auto subject = "store " + store.name;
  if (!store.error.empty()) {
    findings.push_back({Grade::bad, subject, store.error,
                        "repair the store or its settings; until then its clients do not follow a failover"});
    return;
  }
  const auto before = findings.size();
  for (const auto& entry : store.masters) {
    if (!entry.is_in_sync) findings.push_back(out_of_sync(subject, entry, store.last_error));
  }
  if (findings.size() == before) findings.push_back({Grade::good, subject, "answers and is in sync", ""});
}

}  // namespace

void examine_stores(const Configuration& configuration, Findings& findings) {
  OwnServer server(configuration, stores_timeout);
  const auto stores = blocking(server.stores());
  if (!stores) {
    findings.push_back(not_checked("stores", stores.error().message));
    return;
  }
  for (const auto& store : *stores) judge_store(store, findings);
}

}  // namespace orchestrator::doctor
