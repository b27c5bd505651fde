// An operator's order is audited by its route.
#include "recovery/supervisor_events.hpp"

#include "logging/log.hpp"
#include "logging/logged_tasks.hpp"
#include "state/operation_end.hpp"
#include "topology/text.hpp"

namespace orchestrator {

namespace supervisor = topology::supervisor;

namespace {

// Log alerts that were written for the Go program look for these. "" for none.
std::string legacy_audit_type(const topology::Finding& finding) {
  using topology::RecoveryKind;
  return finding.recovery == RecoveryKind::master                ? "recover-dead-master"
         : finding.recovery == RecoveryKind::co_master           ? "recover-dead-co-master"
         : finding.recovery == RecoveryKind::intermediate_master ? "recover-dead-intermediate-master"
                                                                 : "";
}

state::Command recovery_line(std::string type, const topology::Finding& finding,
                             const topology::recovery::RecoveryReport& report) {
  const auto outcome =
      report.successful() && report.successor == finding.key ? "the master was read-only, and has been made writable"
      : report.successful() && report.successor              ? "recovered by " + report.successor->to_string()
                                                             : fmt::format("not recovered ({})", to_string(report.end));
  return state::RecordAudit{
      {.at = supervisor::stored_now(),
       .type = std::move(type),
       .key = finding.key,
       .cluster_name = finding.cluster.name,
       .message = topology::log_text(fmt::format("{}: {}; recovery {}", to_string(finding.code), outcome, report.uid)),
       .cluster_id = finding.cluster.id}};
}

boost::asio::awaitable<void> record_in_background(api::OperatorStore& operators, std::vector<state::Command> lines) {
  const auto written = co_await operators.apply(std::move(lines));
  if (!written) {
    log_warning("cannot record the end of a recovery or an operation: {}", written.error().message());
  }
}

}  // namespace

void log_supervisor(supervisor::LogLevel level, const supervisor::LogFields& fields, const std::string& text) {
  constexpr std::array levels{LogLevel::info, LogLevel::warning, LogLevel::error};
  log(levels.at(static_cast<std::size_t>(level)), {fields.cluster, fields.instance, fields.recovery_uid}, text);
}

supervisor::SupervisorEvents supervisor_events(const boost::asio::any_io_executor& executor, Metrics& metrics,
                                               api::OperatorStore& operators) {
  const auto tasks = logged_tasks(executor);
  supervisor::SupervisorEvents events;
  events.on_log = log_supervisor;
  events.on_analyzed = [&metrics](const auto& findings, auto lasted) { metrics.fleet_analysed(findings, lasted); };
  events.on_recovery_begun = [&metrics](const topology::Finding& finding) {
    metrics.recovery_begun(finding);
    log_warning({.cluster = finding.cluster.alias, .instance = finding.key.to_string()},
                "recovery of cluster {} begins: {} of {}", finding.cluster.alias, to_string(finding.code),
                finding.key.to_string());
  };
  events.on_recovery_ended = [tasks, &metrics, &operators](const topology::Finding& finding,
                                                           const topology::recovery::RecoveryReport& report,
                                                           bool is_automatic) {
    metrics.recovery_ended(finding, report);
    std::vector<state::Command> lines;
    if (auto type = legacy_audit_type(finding); !type.empty()) {
      lines.push_back(recovery_line(std::move(type), finding, report));
    }
    if (is_automatic) {
      lines.push_back(recovery_line("automatic-recovery", finding, report));
    }
    if (!lines.empty() && report.epoch != 0 && report.end != topology::recovery::RecoveryEnd::unfinished) {
      tasks.spawn("auditing a recovery", record_in_background(operators, std::move(lines)));
    }
  };
  const auto audit = [tasks, &operators](const char* type, const topology::ClusterInfo& cluster,
                                         const topology::InstanceKey& server, const std::string& message) {
    const state::RecordAudit line{{.at = supervisor::stored_now(),
                                   .type = type,
                                   .key = server,
                                   .cluster_name = cluster.name,
                                   .message = topology::log_text(message),
                                   .cluster_id = cluster.id}};
    tasks.spawn("audit entry", record_in_background(operators, {line}));
  };
  events.on_repair = std::bind_front(audit, "automatic-repair");
  events.on_prediction = [audit](const topology::Finding& finding, const auto& /*report*/, const std::string& message) {
    audit("observed-failure", finding.cluster, finding.key, message);
  };
  events.on_interruption_ended = [tasks, &operators](const topology::operations::Request& request, const auto& report) {
    if (!request.id.empty()) {
      tasks.spawn("recording an operation",
                  record_in_background(operators, state::commands_to_end(state::ended_operation(request, report))));
    }
  };
  return events;
}

}  // namespace orchestrator
