// Plans and explanations have no legacy form; their keys are written like the legacy ones.
#include "api/plan_json.hpp"

#include "api/objects.hpp"
#include "topology/detail/certificate_json.hpp"
#include "wire/write.hpp"

namespace orchestrator::api {
namespace {

void write_effect(JsonWriter& out, const RecoveryOutcome& outcome) {
  wire::write(out.key("Statements"), outcome.statements);
  out.key("Tree").text(outcome.tree);
}

void write_outcome(JsonWriter& out, const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  out.begin_object().key("Outcome").text(topology::enum_name(outcome.end)).key("FailedKey");
  write_optional_key(out, failed);
  write_optional_key(out.key("SuccessorKey"), outcome.successor.value_or(topology::InstanceKey{}));
  out.key("UID").text(outcome.uid).key("Message").text(outcome.message);
  wire::write(out.key("Steps"), outcome.steps);
  out.key("Verdicts").raw(verdicts_json(outcome.verdicts)).key("Blockers").begin_array();
  for (const auto& each : outcome.blockers) {
    wire::write(out, ClusterExplanation::Blocker{std::string(to_string(each.kind)), each.reason, each.remedy});
  }
  out.end_array();
  if (!outcome.tree.empty()) {
    write_effect(out, outcome);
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
  write_effect(out, outcome);
  return out.end_object().take();
}

std::string report_json(const topology::operations::Request& request, const topology::InstanceKey& source,
                        topology::operations::Report report) {
  report.instance = request.instance;
  report.source = wire::is_absent(source) ? std::nullopt : std::optional(source);
  JsonWriter out;
  wire::write_members(out.begin_object(), report);
  out.key("Value").text(request.value);
  return out.end_object().take();
}

std::string running_json(const std::vector<topology::supervisor::RunningOperation>& operations) {
  JsonWriter out;
  out.begin_array();
  for (const auto& [request, steps] : operations) {
    out.begin_object().key("Tag").text(request.tag).key("Operation").text(request.operation);
    out.key("Id").text(request.id);
    write_key(out.key("Key"), request.instance);
    wire::write(out.key("Steps"), steps);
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
