// A member that earlier releases lack keeps its default.
#include "client/results.hpp"

#include <algorithm>
#include <boost/json/value.hpp>

#include "client/fields.hpp"
#include "net/json.hpp"

namespace orchestrator::client {
namespace {

namespace json = boost::json;
using topology::InstanceKey;

// Null unless the problem has the report of an operation.
std::shared_ptr<const topology::operations::Report> report_of_problem(const json::value& problem) try {
  if (!field(field(problem, "report"), "End").is_string()) return nullptr;
  auto report = std::make_shared<topology::operations::Report>();
  decode(problem, *report);
  return report;
} catch (const std::exception&) {
  return nullptr;
}

// Adds what the enclosing object says, and drops a cause that a reader could not follow.
void complete(ClusterHealth& health, const json::value& around) {
  decode(around.at("Cluster"), health.cluster);
  health.master = key_at(around, "MasterKey");
  health.successor = key_at(around, "SuccessorKey");
  health.survives_crash = flag_at(around, "IsReady");
  for (auto& each : health.problems) {
    if (each.cause && (*each.cause >= health.problems.size() || health.problems[*each.cause].cause)) each.cause.reset();
  }
}

// The title of a problem repeats the report's errors and lines after the message.
std::string without_details(std::string title, const topology::operations::Report& report) {
  for (const auto* const details : {&report.lines, &report.errors}) {
    for (auto detail = details->rbegin(); detail != details->rend(); ++detail) {
      if (title.ends_with("\n" + *detail)) title.resize(title.size() - detail->size() - 1);
    }
  }
  return title;
}

// The steps of a drain are texts, unlike those of an operation.
std::vector<std::string> only_texts(const json::value& list) {
  std::vector<std::string> texts;
  if (!list.is_array()) return texts;
  for (const auto& each : list.get_array()) {
    if (each.is_string()) texts.emplace_back(each.get_string());
  }
  return texts;
}

// Nothing if the answer does not say whether the request took effect. A proxy may send a 503 after passing it on.
std::optional<ControlErrc> kind_of_problem(int status, const json::value& problem) {
  if (const auto* const named = std::ranges::find(control_error_names, text_at(problem, "kind"));
      named != control_error_names.end()) {
    return static_cast<ControlErrc>(named - control_error_names.begin());
  }
  const bool is_from_node = field(problem, "title").is_string();
  if (status == 401 || status == 403 || status == 429) return ControlErrc::access_denied;
  if (status == 404) return is_from_node ? ControlErrc::not_found : ControlErrc::invalid_argument;
  if (status == 503 && is_from_node) return ControlErrc::unavailable;
  if (status >= 400 && status < 500 && status != 422) return ControlErrc::invalid_argument;
  return std::nullopt;
}

}  // namespace

ControlError without_answer(const ControlRequest& request, const std::string& reason) {
  return {request.changes ? ControlErrc::outcome_unknown : ControlErrc::unavailable, reason};
}

ControlError error_of(const ControlRequest& request, const HttpFailure& failure) {
  if (failure.delivery == Delivery::not_sent) return {ControlErrc::unavailable, failure.reason};
  return without_answer(request, failure.reason);
}

ControlResult<json::value> body_or_error(const ControlRequest& request, const HttpOutcome& outcome) {
  if (const auto* const failure = std::get_if<HttpFailure>(&outcome)) return error_of(request, *failure);
  const auto& answer = std::get<HttpAnswer>(outcome);
  if (request.form == ControlRequest::Form::bytes && answer.status == 200) return json::value(answer.body);
  auto body = net::parse_json_or_null(answer.body, {.allow_invalid_utf8 = true});
  if (request.api == ControlRequest::Api::legacy && field(body, "Code") == "ERROR") {
    // The legacy API has one status for all errors. The word is part of the Go program's format.
    const auto text = text_at(body, "Message");
    return ControlError{text.contains("Unauthorized") ? ControlErrc::access_denied : ControlErrc::unavailable, text};
  }
  if (request.api == ControlRequest::Api::legacy && field(body, "Code") == "OK")
    body = json::value(field(body, "Details"));
  const bool has_form = request.form == ControlRequest::Form::list ? body.is_array() : body.is_object();
  const bool is_expected = request.body.empty() ? has_form : field(body, "message").is_string();
  if ((answer.status == 200 && is_expected) || text_at(field(body, "report"), "End") == "partial") return body;
  auto message = text_at(body, "title");
  if (message.empty()) message = "unexpected answer with status " + std::to_string(answer.status) + " " + answer.reason;
  auto kind = kind_of_problem(answer.status, body);
  if (!kind || kind == ControlErrc::outcome_unknown) kind = without_answer(request, message).code;
  const auto report = field(body, "report");
  return ControlError{*kind,
                      message,
                      text_at(body, "refusal"),
                      only_texts(field(report, "Steps")),
                      only_texts(field(report, "Warnings")),
                      report_of_problem(body)};
}

void decode(const json::value& from, InstanceSummary& instance) {
  instance = {
      .key = key_from(from.at("Key")),
      .source = key_at(from, "MasterKey"),
      .cluster_name = text_at(from, "ClusterName"),
      .cluster_alias = text_at(from, "SuggestedClusterAlias"),
      .version = text_at(from, "Version"),
      .data_center = text_at(from, "DataCenter"),
      .is_reachable = flag_at(from, "IsLastCheckValid"),
      .is_read_only = flag_at(from, "ReadOnly"),
      .is_replicating = flag_at(from, "Slave_IO_Running") && flag_at(from, "Slave_SQL_Running"),
      .is_downtimed = flag_at(from, "IsDowntimed"),
      .promotion_rule =
          topology::parse_promotion_rule(text_at(from, "PromotionRule")).value_or(topology::PromotionRule::neutral),
      .problems = texts_at(from, "Problems"),
      .is_semi_sync_source = flag_at(from, "SemiSyncMasterStatus"),
      .is_semi_sync_replica = flag_at(from, "SemiSyncReplicaStatus"),
      .executed_gtids = text_at(from, "ExecutedGtidSet")};
  const auto& position = field(from, "SelfBinlogCoordinates");
  instance.binary_log_position.file = text_at(position, "LogFile");
  instance.binary_log_position.position = number_at(position, "LogPos").value_or(0);
  if (const auto& lag = from.at("ReplicationLagSeconds"); flag_at(lag, "Valid")) {
    instance.lag = std::chrono::seconds(lag.at("Int64").as_int64());
  }
}

void decode(const json::value& from, FindingSummary& finding) {
  finding = {.key = key_from(from.at("AnalyzedInstanceKey")),
             .code = text_at(from, "Analysis"),
             .structure_warnings = texts_at(from, "StructureAnalysis"),
             .evidence = texts_at(from, "Evidence"),
             .is_actionable = flag_at(from, "IsActionableRecovery"),
             .is_downtimed = flag_at(from, "IsDowntimed"),
             .description = text_at(from, "Description")};
  decode(from.at("ClusterDetails"), finding.cluster);
}

void decode(const json::value& from, ReadinessSummary& readiness) {
  wire::read(from, readiness);
  if (readiness.health) complete(*readiness.health, from);
}

void decode(const json::value& from, ClusterHealth& health) {
  wire::read(from.at("Health"), health);
  complete(health, from);
}

void decode(const json::value& from, RecoverySummary& recovery) {
  recovery = {.uid = text_at(from, "UID"),
              .failed = key_from(from.at("AnalysisEntry").at("AnalyzedInstanceKey")),
              .successor = key_at(from, "SuccessorKey"),
              .is_successful = flag_at(from, "IsSuccessful"),
              .is_acknowledged = flag_at(from, "Acknowledged"),
              .errors = texts_at(from, "AllErrors")};
  std::erase(recovery.errors, "");
  const auto& analysis = from.at("AnalysisEntry");
  const auto& certificate = field(from, "Certificate");
  recovery.kind = text_at(analysis, "CommandHint") == "graceful-master-takeover" ? "Takeover" : text_at(from, "Type");
  recovery.cluster_alias = text_at(field(analysis, "ClusterDetails"), "ClusterAlias");
  recovery.started_at = time_at(from, "RecoveryStartTimestamp").value_or(std::chrono::sys_seconds());
  recovery.ended_at = time_at(from, "RecoveryEndTimestamp");
  recovery.verdict = topology::recovery::parse_certificate_verdict(text_at(certificate, "Verdict"));
  recovery.provisional_until = text_at(certificate, "ProvisionalUntil");
  recovery.is_provisional = !recovery.provisional_until.empty();
  recovery.survived_before = text_at(certificate, "SurvivedBefore");
  recovery.verdict_reason = text_at(certificate, "Reason");
  recovery.rescued_transactions = text_at(certificate, "Rescued");
  recovery.cause = text_at(analysis, "Analysis");
  // An operator's request is recorded as the death of the master, with this evidence; see Supervisor::recover().
  const auto evidence = texts_at(analysis, "Evidence");
  recovery.is_forced = !evidence.empty() && evidence.front() == topology::supervisor::forced_evidence;
  recovery.requested_command = text_at(analysis, "RequestedCommand");
  recovery.requested_by = text_at(analysis, "RequestedBy");
}

void decode(const json::value& from, RecoveryDetails::Step& step) {
  step = {time_at(from, "at").value(), text_at(from, "name"), text_at(from, "phase"), text_at(from, "message")};
  const auto time = text_at(from, "at");  // 2026-12-18T19:05:12.345678Z
  if (const auto point = time.find('.'); point != std::string::npos) {
    auto digits = time.substr(point + 1, time.find('Z') - point - 1);
    digits.resize(3, '0');
    step.at += std::chrono::milliseconds(std::stoi(digits));
  }
}

void decode(const json::value& from, RecoveryDetails& recovery) {
  decode(from, recovery.summary);
  recovery.missing_transactions = text_at(field(from, "Certificate"), "Missing");
  recovery.lost_replicas = list_at(from, "LostReplicas", key_from);
}

void decode(const json::value& from, ClusterExplanation& explanation) {
  const auto& plan = from.at("Plan");
  explanation = {.failed = key_at(from, "Key"),
                 .is_hypothetical = flag_at(from, "IsHypothetical"),
                 .successor = key_at(plan, "SuccessorKey"),
                 .message = text_at(plan, "Message"),
                 .member_problems = texts_at(from, "Problems")};
  decode(from.at("Cluster"), explanation.cluster);
  decode(field(from, "FormerMasters"), explanation.old_masters);
  if (field(from, "Health").is_object()) decode(from, explanation.health.emplace());
  decode(field(plan, "Blockers"), explanation.blockers);
  decode(field(from, "Analysis"), explanation.findings);
  decode(field(plan, "Verdicts"), explanation.candidates);
}

void decode(const json::value& from, DrainReport& report) {
  wire::read(from.at("report"), report);
  report.topology_version = text_at(from, "topology");
}

void decode(const json::value& from, ReplicaPlan& plan) {
  wire::read(from.at("report"), plan);
}

void decode(const json::value& from, RecoverResult& result) {
  const json::value report = field(from, "report");
  result = {.message = text_at(from, "message"),
            .uid = text_at(report, "UID"),
            .successor = key_at(report, "SuccessorKey"),
            .errors = texts_at(report, "Errors"),
            .tree = text_at(report, "Tree")};
  decode(field(report, "Statements"), result.statements);
}

void decode(const json::value& from, topology::supervisor::RunningOperation& operation) {
  operation.request = {text_at(from, "Operation"), key_at(from, "Key").value_or(InstanceKey())};
  operation.request.tag = text_at(from, "Tag");
  operation.request.id = text_at(from, "Id");
  decode(field(from, "Steps"), operation.steps);
}

void decode(const json::value& from, topology::operations::Report& report) {
  wire::read(from.at("report"), report);
  report.message = text_at(from, "message") + without_details(text_at(from, "title"), report);
  report.topology_version = text_at(from, "topology");
}

}  // namespace orchestrator::client
