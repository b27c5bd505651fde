// Plans and explanations have no legacy form; their keys are written like the legacy ones.
#include "api/plan_json.hpp"

#include "api/instance_document.hpp"

namespace orchestrator::api {
namespace {

using topology::recovery::Verdict;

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

std::string_view to_string(Verdict verdict) {
  switch (verdict) {
    case Verdict::successor:
      return "successor";
    case Verdict::eligible:
      return "eligible";
    case Verdict::excluded:
      return "excluded";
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
  out.end_array().end_object();
}

}  // namespace

std::string verdicts_json(const std::vector<topology::recovery::InstanceVerdict>& verdicts) {
  JsonWriter out;
  out.begin_array();
  for (const auto& each : verdicts) {
    out.begin_object().key("Key");
    write_key(out, each.key);
    out.key("Verdict").text(to_string(each.verdict)).key("Reason").text(each.reason).end_object();
  }
  return out.end_array().take();
}

std::string outcome_json(const topology::InstanceKey& failed, const RecoveryOutcome& outcome) {
  JsonWriter out;
  write_outcome(out, failed, outcome);
  return out.take();
}

std::string explanation_json(const Explanation& explanation, const AnalysisView& view) {
  JsonWriter out;
  out.begin_object().key("Cluster");
  write_cluster_info(out, explanation.cluster);
  out.key("Analysis").raw(analyses_json(explanation.findings, view)).key("Key");
  write_optional_key(out, explanation.subject);
  out.key("IsHypothetical").boolean(explanation.occasion == Explanation::Occasion::hypothetical).key("Plan");
  write_outcome(out, explanation.subject, explanation.plan);
  return out.end_object().take();
}

}  // namespace orchestrator::api
