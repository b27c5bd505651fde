// The certificate's reason is a sentence of the server's.
#include "client/recoveries.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <vector>

#include "client/json_access.hpp"
#include "topology/detail/shell_command.hpp"
#include "topology/text.hpp"

namespace orchestrator::client {
namespace {

std::string outcome_of(const RecoverySummary& recovery) {
  if (!recovery.has_ended()) return "is being recovered";
  std::string errors;
  for (const auto& error : recovery.errors) errors += "; " + escaped(error);
  if (!recovery.is_successful) return "not recovered" + errors;
  const auto result = !recovery.successor                     ? "recovered"
                      : recovery.successor == recovery.failed ? "it takes writes again"
                                                              : key_text(*recovery.successor) + " has taken its place";
  return result + (errors.empty() ? "" : ", with errors:" + errors.substr(1));
}

// " (planned takeover, requested by alice)". Scripts parse the line, so this is at its end.
std::string request_of(const RecoverySummary& recovery) {
  const std::string what = recovery.kind == "Takeover" ? "planned takeover" : recovery.requested_command;
  const std::string& who = recovery.requested_by;
  return what.empty() ? "" : escaped(" (" + what + (who.empty() ? "" : ", requested by " + who) + ")");
}

std::string cause_of(const RecoverySummary& recovery, CauseAs cause) {
  if (cause == CauseAs::words && recovery.kind == "Takeover") return "switchover";
  if (cause == CauseAs::words && recovery.cause == "NoWriteableMasterStructureWarning") return "read-only state";
  return recovery.is_forced ? "forced failover" : escaped(recovery.cause);
}

using StepRow = std::array<std::string, 4>;

// The outcome of a step is recorded without a name, as "freeze: 2 of 2 receivers are stopped (after 35 ms)". Its
// time is that of the step's beginning.
StepRow step_row(const RecoveryDetails::Step& step) {
  std::string name = escaped(step.name);
  std::string details = escaped(step.message);
  std::string result = escaped(step.phase);
  const auto colon = details.find(": ");
  if (name.empty() && colon != std::string::npos && details.find(' ') == colon + 1 && details.ends_with(" ms)")) {
    name = details.substr(0, colon);
    details.erase(0, colon + 2);
    if (const auto end = details.rfind("(after "); end != std::string::npos) details.insert(end + 1, "ended ");
  }
  if (result == "failed") result = "FAILED";
  const auto time = topology::timestamp(step.at);
  const auto fraction = std::to_string(1000 + (step.at.time_since_epoch().count() % 1000)).substr(1);
  return {time.substr(time.find(' ') + 1) + "." + fraction, name, result, details};
}

// "2026-12-18 19:05:12 UTC shop: DeadMaster of db1:3306: db2:3306 has taken its place"
std::string lines_of(const RecoverySummary& recovery, CauseAs cause) {
  std::string lines = topology::timestamp(recovery.started_at) + " UTC " + escaped(recovery.cluster_alias) + ": " +
                      cause_of(recovery, cause) + " of " + key_text(recovery.failed) + ": " + outcome_of(recovery) +
                      request_of(recovery) + "\n";
  if (recovery.verdict) {
    lines += "  " + std::string(to_string(*recovery.verdict));
    lines += recovery.is_provisional ? " (provisional until " + escaped(recovery.provisional_until) + "): " : ": ";
    if (recovery.verdict == topology::recovery::CertificateVerdict::bounded) {
      lines +=
          "what was committed before " + escaped(recovery.survived_before) + " is there, later commits may be lost: ";
    }
    lines += escaped(recovery.verdict_reason) + "\n";
  }
  if (!recovery.rescued_transactions.empty()) {
    lines += "  rescued from the master's binary logs: " + escaped(recovery.rescued_transactions) + "\n";
  }
  return lines +
         "  steps: " + escaped(topology::shell_command("orchestrator-client audit-recovery-steps {}", recovery.uid)) +
         "\n";
}

}  // namespace

std::string recovery_step_table(std::vector<RecoveryDetails::Step> steps) {
  std::ranges::stable_sort(steps, {}, &RecoveryDetails::Step::at);  // they are recorded when they end
  std::vector<StepRow> rows;
  rows.reserve(steps.size() + 1);
  for (const auto& step : steps) rows.push_back(step_row(step));
  // A step is journaled before it begins, in case the node dies; its outcome makes that row redundant.
  std::set<std::string> ended;
  for (const StepRow& row : rows) {
    if (row[2] != "begins") ended.insert(row[1]);
  }
  std::erase_if(rows, [&](const StepRow& row) { return row[2] == "begins" && ended.contains(row[1]); });
  rows.insert(rows.begin(), {"BEGUN (UTC)", "STEP", "RESULT", "DETAILS"});
  std::array<std::size_t, 3> widths{};
  for (const StepRow& row : rows) {
    for (std::size_t at = 0; at < widths.size(); ++at) widths[at] = std::max(widths[at], row[at].size());
  }
  std::string lines;
  for (const StepRow& row : rows) {
    for (std::size_t at = 0; at < widths.size(); ++at)
      lines += row[at] + std::string(widths[at] + 2 - row[at].size(), ' ');
    lines += row.back() + "\n";
  }
  return lines;
}

std::string recovery_lines(const std::vector<RecoverySummary>& recoveries, CauseAs cause) {
  std::string lines;
  for (const auto& recovery : recoveries) lines += lines_of(recovery, cause);
  return lines;
}

}  // namespace orchestrator::client
