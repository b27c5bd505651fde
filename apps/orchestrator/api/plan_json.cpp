// Plans and explanations have no legacy form; their keys are written like the legacy ones.
#include "api/plan_json.hpp"

#include "api/objects.hpp"
#include "topology/recovery/certificate_json.hpp"

namespace orchestrator::api {
namespace {

std::string_view to_string(RecoveryOutcome::End end) {
  switch (end) {
    case RecoveryOutcome::End::not_attempted:
      return "not-attempted";
    case RecoveryOutcome::End::no_successor:
      return "no-successor";
    case RecoveryOutcome::End::recovered:
      return "recovered";
  }
  return "";
}

// null for a default-made key.
void write_optional_key(JsonWriter& out, const topology::InstanceKey& key) {
  if (key == topology::InstanceKey{}) {
    out.null();
  } else {
    write_key(out, key);
  }
}

void write_steps(JsonWriter& out, const std::vector<RecoveryStepReport>& steps) {
  out.key("Steps").begin_array();
  for (const auto& step : steps) {
    out.begin_object().key("Name").text(step.name).key("Key");
    write_optional_key(out, step.instance);
    out.key("OffsetMicroseconds").number(step.offset.count());
    out.key("DurationMicroseconds").number(step.duration.count());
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

void write_steps(JsonWriter& out, const std::vector<topology::recovery::StepReport>& steps) {
  std::vector<RecoveryStepReport> named;
  std::ranges::transform(steps, std::back_inserter(named), step_report);
  write_steps(out, named);
}

void write_outcome(JsonWriter& out, const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  out.begin_object().key("Outcome").text(to_string(outcome.end)).key("FailedKey");
  write_optional_key(out, failed);
  out.key("SuccessorKey");
  write_optional_key(out, outcome.successor.value_or(topology::InstanceKey{}));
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
    out.key("Method").text(replica.method).key("Error").text(replica.error).end_object();
  }
  out.end_array();
  for (const auto& [name, texts] : {std::pair("Lines", &report.lines), std::pair("Warnings", &report.warnings),
                                    std::pair("Errors", &report.errors)}) {
    out.key(name).begin_array();
    for (const auto& text : *texts) {
      out.text(text);
    }
    out.end_array();
  }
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

std::string explanation_json(const Explanation& explanation, std::string_view former_masters,
                             const AnalysisView& view) {
  JsonWriter out;
  out.begin_object().key("Cluster");
  write_cluster_info(out, explanation.cluster);
  out.key("Problems").raw(texts_json(explanation.problems)).key("FormerMasters").raw(former_masters);
  out.key("Analysis").raw(analyses_json(explanation.findings, view)).key("Key");
  write_optional_key(out, explanation.subject);
  out.key("IsHypothetical").boolean(explanation.occasion == Explanation::Occasion::hypothetical).key("Plan");
  write_outcome(out, explanation.subject, explanation.plan);
  return out.end_object().take();
}

}  // namespace orchestrator::api
