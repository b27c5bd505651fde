// The certificate's reason is a sentence of the server's.
#include "client/recoveries.hpp"

#include "client/json_access.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;

// "; one; two"
std::string errors_of(const json::value& recovery) {
  std::string text;
  if (const json::value* errors = recovery.as_object().if_contains("AllErrors")) {
    for (const json::value& error : list_of(*errors)) text += "; " + text_of(error);
  }
  return text;
}

std::string outcome_of(const json::value& recovery) {
  if (text_member(recovery, "RecoveryEndTimestamp").empty()) return "is being recovered";
  const std::string errors = errors_of(recovery);
  if (member(recovery, "IsSuccessful") != true) return "not recovered" + errors;
  const json::value& successor = member(recovery, "SuccessorKey");
  const bool is_same = successor == member(member(recovery, "AnalysisEntry"), "AnalyzedInstanceKey");
  return (is_same ? "it takes writes again" : key_text(successor) + " has taken its place") +
         (errors.empty() ? "" : ", with errors:" + errors.substr(1));
}

// "2026-12-18 19:05:12 shop: DeadMaster of db1:3306: db2:3306 has taken its place"
std::string lines_of(const json::value& recovery) {
  const json::value& failure = member(recovery, "AnalysisEntry");
  std::string lines = text_member(recovery, "RecoveryStartTimestamp") + " " +
                      text_member(member(failure, "ClusterDetails"), "ClusterAlias") + ": " +
                      text_member(failure, "Analysis") + " of " + key_text(member(failure, "AnalyzedInstanceKey")) +
                      ": " + outcome_of(recovery) + "\n";
  if (const json::value* certificate = recovery.as_object().if_contains("Certificate")) {
    const std::string verdict = text_member(*certificate, "Verdict");
    const json::value* until = certificate->as_object().if_contains("ProvisionalUntil");
    const bool is_provisional = until != nullptr && until->is_string();
    lines += "  " + verdict + (is_provisional ? " (provisional until " + text_of(*until) + "): " : ": ");
    if (verdict == "BOUNDED") {
      lines += "what was committed before " + text_member(*certificate, "SurvivedBefore") +
               " is there, later commits may be lost: ";
    }
    lines += text_member(*certificate, "Reason") + "\n";
  }
  return lines + "  its steps: -c api -P audit-recovery-steps/" + text_member(recovery, "UID") + "\n";
}

}  // namespace

std::string recovery_lines(const json::value& recoveries) {
  std::string lines;
  for (const json::value& recovery : list_of(recoveries)) lines += lines_of(recovery);
  return lines;
}

}  // namespace orchestrator::client
