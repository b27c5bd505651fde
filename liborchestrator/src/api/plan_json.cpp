// Plans and explanations have no legacy form; their keys are written like the legacy ones.
#include "api/plan_json.hpp"

#include "api/objects.hpp"
#include "shared/error_names.hpp"
#include "topology/recovery/certificate_json.hpp"

namespace orchestrator::api {
namespace {

void write_steps(JsonWriter& out, const std::vector<topology::recovery::StepReport>& steps) {
  out.key("Steps").begin_array();
  for (const auto& step : steps) {
    out.begin_object().key("Name").text(to_string(step.step)).key("Key");
    write_optional_key(out, step.instance);
    out.key("OffsetMicroseconds").number(step.begun_after.count());
    out.key("DurationMicroseconds").number(step.lasted.count());
    out.key("Message").text(step.message).key("Failed").boolean(step.failed).end_object();
  }
  out.end_array();
}

void write_statements(JsonWriter& out, const std::vector<topology::operations::Statement>& statements,
                      const std::string& tree) {
  out.key("Statements").begin_array();
  for (const auto& each : statements) {
    write_key(out.begin_object().key("Key"), each.server);
    out.key("Statement").text(each.text).end_object();
  }
  out.end_array().key("Tree").text(tree);
}

void write_error(JsonWriter& out, const topology::Error& error) {
  out.begin_object().key("Code").text(error_name(error.code));
  out.key("Context").text(error.context).key("Number").number(static_cast<std::int64_t>(error.number));
  out.key("Refusal").text(error.refusal).end_object();
}

void write_outcome(JsonWriter& out, const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  out.begin_object().key("Outcome").text(topology::enum_name(outcome.end)).key("FailedKey");
  write_optional_key(out, failed);
  write_optional_key(out.key("SuccessorKey"), outcome.successor.value_or(topology::InstanceKey{}));
  out.key("UID").text(outcome.uid).key("Message").text(outcome.message);
  write_steps(out, outcome.steps);
  out.key("Verdicts").raw(verdicts_json(outcome.verdicts)).key("Blockers").begin_array();
  for (const auto& each : outcome.blockers) {
    out.begin_object().key("Kind").text(to_string(each.kind)).key("Reason").text(each.reason);
    out.key("Remedy").text(each.remedy).end_object();
  }
  out.end_array();
  if (!outcome.tree.empty()) {
    write_statements(out, outcome.statements, outcome.tree);
  }
  out.end_object();
}

}  // namespace

std::string outcome_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  JsonWriter out;
  write_outcome(out, failed, outcome);
  return out.take();
}

std::string recovery_report_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  JsonWriter out;
  write_key(out.begin_object().key("UID").text(outcome.uid).key("FailedKey"), failed);
  write_optional_key(out.key("SuccessorKey"), outcome.successor.value_or(topology::InstanceKey{}));
  out.key("Errors").texts(outcome.errors);
  write_statements(out, outcome.statements, outcome.tree);
  return out.end_object().take();
}

std::string report_json(const topology::operations::Request& request, const topology::InstanceKey& source,
                        const topology::operations::Report& report) {
  JsonWriter out;
  write_key(out.begin_object().key("End").text(to_string(report.end)).key("Key"), request.instance);
  write_optional_key(out.key("MasterKey"), source);
  write_optional_key(out.key("SuccessorKey"), report.successor.value_or(topology::InstanceKey()));
  out.key("Coordinates").text(report.coordinates.file.empty() ? "" : report.coordinates.to_string());
  out.key("Value").text(request.value).key("Replicas").begin_array();
  for (const auto& replica : report.replicas) {
    write_key(out.begin_object().key("Key"), replica.key);
    write_key(out.key("MasterKey"), replica.source);
    out.key("Method").text(replica.method).key("Error").text(replica.error);
    out.key("IsConnected").boolean(replica.is_connected).end_object();
  }
  out.end_array();
  out.key("Lines").texts(report.lines).key("Warnings").texts(report.warnings).key("Errors").texts(report.errors);
  out.key("IsPromoted").boolean(report.is_promoted).key("RefusalKind").text(to_string(report.refusal_kind));
  write_error(out.key("Cause"), report.error);
  out.key("ExtraTransactions").number(static_cast<std::int64_t>(report.extra_transactions));
  out.key("SavedTo").text(report.saved_to).key("RebuildMethod").text(to_string(report.method));
  out.key("LosesData").boolean(report.loses_data);
  write_steps(out, report.steps);
  write_statements(out, report.statements, report.tree);
  return out.end_object().take();
}

std::string running_json(const std::vector<topology::supervisor::RunningOperation>& operations) {
  JsonWriter out;
  out.begin_array();
  for (const auto& [request, steps] : operations) {
    out.begin_object().key("Tag").text(request.tag).key("Operation").text(request.operation);
    write_key(out.key("Key"), request.instance);
    write_steps(out, steps);
    out.end_object();
  }
  return out.end_array().take();
}

std::string explanation_json(const Explanation& explanation, std::string_view former_masters, std::string_view health,
                             const AnalysisView& view) {
  JsonWriter out;
  write_cluster_info(out.begin_object().key("Cluster"), explanation.cluster);
  out.key("Health").raw(health);
  out.key("Problems").texts(explanation.problems).key("FormerMasters").raw(former_masters);
  out.key("Analysis").raw(analyses_json(explanation.findings, view)).key("Key");
  write_optional_key(out, explanation.subject);
  out.key("IsHypothetical").boolean(explanation.occasion == Explanation::Occasion::hypothetical).key("Plan");
  write_outcome(out, explanation.subject, explanation.plan);
  return out.end_object().take();
}

}  // namespace orchestrator::api
