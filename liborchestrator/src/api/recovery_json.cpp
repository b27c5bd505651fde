// The legacy forms of TopologyRecovery, TopologyRecoveryStep and BlockedTopologyRecovery.
#include "api/recovery_json.hpp"

#include <algorithm>
#include <map>

#include "api/objects.hpp"
#include "shared/json_writer.hpp"
#include "topology/detail/certificate_json.hpp"
#include "topology/text.hpp"
#include "views/analysis_json.hpp"

namespace orchestrator::api {
namespace {

// Earlier releases recorded a takeover without it.
std::string with_command_hint(std::string entry) {
  constexpr std::string_view no_hint = R"("CommandHint":"")";
  const auto at = entry.find(no_hint);
  if (at != std::string::npos && entry.find(topology::supervisor::takeover_evidence, at) != std::string::npos) {
    entry.insert(at + no_hint.size() - 1, "graceful-master-takeover");
  }
  return entry;
}

// The columns that detections and recoveries have in common.
template <class Record>
void write_recorded_analysis(JsonWriter& out, const Record& record, topology::SystemTime at) {
  out.key("AnalysisEntry");
  if (record.analysis_entry.starts_with('{')) {
    out.raw(with_command_hint(record.analysis_entry));
    return;
  }
  topology::Finding finding;
  finding.key = record.key;
  finding.cluster.name = record.cluster_name;
  finding.cluster.alias = record.cluster_alias;
  finding.code = topology::parse_analysis_code(record.analysis).value_or(topology::AnalysisCode::no_problem);
  finding.recovery = info(finding.code).recovery;
  finding.is_actionable = is_actionable(finding.recovery);
  if (!record.analysis_entry.empty()) {
    finding.evidence = {record.analysis_entry};
  }
  write_analysis(out, finding, {at, record.node_hostname, record.node_token});
}

bool is_active(const state::Recovery& recovery, const RecoveryView& view) {
  return recovery.is_running() || view.with_hooks.contains(recovery.uid) ||
         (recovery.successful && !recovery.acknowledgement.given && recovery.ended_at + view.block > view.now);
}

std::string time_text(topology::SystemTime time, const RecoveryView& view) {
  const bool is_rfc3339 = view.times == RecoveryView::Times::rfc3339 && time != topology::SystemTime();
  return is_rfc3339 ? topology::rfc3339(std::chrono::floor<std::chrono::seconds>(time)) : topology::timestamp(time);
}

void write_successor(JsonWriter& out, const state::Recovery& recovery) {
  write_optional_key(out.key("SuccessorKey"), recovery.successor);
  out.key("SuccessorAlias").text(recovery.successor_alias).key("SuccessorBinlogCoordinates");
  const auto coordinates = topology::parse_binlog_coordinates(recovery.successor_coordinates);
  if (coordinates) {
    write_coordinates(out, *coordinates);
  } else {
    out.null();
  }
}

void write_acknowledgement(JsonWriter& out, const state::Acknowledgement& acknowledgement) {
  out.key("Acknowledged")
      .boolean(acknowledgement.given)
      .key("AcknowledgedAt")
      .text(topology::timestamp(acknowledgement.at));
  out.key("AcknowledgedBy").text(acknowledgement.by).key("AcknowledgedComment").text(acknowledgement.comment);
}

void write_recovery(JsonWriter& out, const state::Recovery& recovery, const RecoveryView& view) {
  out.begin_object().key("Id").number(recovery.id).key("UID").text(recovery.uid);
  write_recorded_analysis(out, recovery, recovery.started_at);
  write_successor(out, recovery);
  out.key("IsActive").boolean(is_active(recovery, view)).key("IsSuccessful").boolean(recovery.successful);
  write_keys(out.key("LostReplicas"), recovery.lost_replicas);
  write_keys(out.key("ParticipatingInstanceKeys"), recovery.participants);
  out.key("AllErrors").texts(recovery.errors);
  out.key("RecoveryStartTimestamp").text(time_text(recovery.started_at, view));
  out.key("RecoveryEndTimestamp").text(time_text(recovery.ended_at, view));
  out.key("ProcessingNodeHostname").text(recovery.node_hostname);
  out.key("ProcessingNodeToken").text(recovery.node_token);
  write_acknowledgement(out, recovery.acknowledgement);
  out.key("LastDetectionId").number(recovery.detection_id);
  out.key("RelatedRecoveryId").number(recovery.related_recovery_id);
  out.key("Type").text(recovery.type).key("RecoveryType").text(recovery.recovery_type);
  out.key("PostProcessingPending").boolean(recovery.is_running() || view.with_hooks.contains(recovery.uid));
  if (recovery.certificate.starts_with('{')) {
    out.key("Certificate").raw(topology::recovery::certificate_json_at(recovery.certificate, view.now));
  }
  out.end_object();
}

void write_detection(JsonWriter& out, const state::Detection& detection, std::uint64_t recovery_id) {
  out.begin_object().key("Id").number(detection.id).key("UID").text("");
  write_recorded_analysis(out, detection, detection.detected_at);
  write_successor(out, {});
  out.key("IsActive").boolean(detection.active).key("IsSuccessful").boolean(false);
  out.key("LostReplicas").begin_array().end_array().key("ParticipatingInstanceKeys").begin_array().end_array();
  out.key("AllErrors").null();
  out.key("RecoveryStartTimestamp")
      .text(topology::timestamp(detection.detected_at))
      .key("RecoveryEndTimestamp")
      .text("");
  out.key("ProcessingNodeHostname").text(detection.node_hostname);
  out.key("ProcessingNodeToken").text(detection.node_token);
  write_acknowledgement(out, {});
  out.key("LastDetectionId").number(0).key("RelatedRecoveryId").number(recovery_id);
  out.key("Type").text("").key("RecoveryType").text("").end_object();
}

// The legacy form has a message alone, so the step's name and phase go before it.
std::string message_of(const state::RecoveryStep& step) {
  return step.name.empty() ? step.message : step.name + " " + step.phase + ": " + step.message;
}

}  // namespace

std::string recovery_json(const state::Recovery& recovery, const RecoveryView& view) {
  JsonWriter out;
  write_recovery(out, recovery, view);
  return out.take();
}

std::string recoveries_json(const std::vector<state::Recovery>& recoveries, const RecoveryView& view) {
  return list_json(recoveries, [&](JsonWriter& out, const auto& recovery) { write_recovery(out, recovery, view); });
}

std::string detections_json(const std::vector<state::Detection>& detections,
                            const std::vector<state::Recovery>& recoveries) {
  std::map<std::uint64_t, std::uint64_t> latest;  // by detection
  for (const auto& recovery : recoveries) {
    auto& id = latest[recovery.detection_id];
    id = std::max(id, recovery.id);
  }
  return list_json(detections, [&](JsonWriter& out, const auto& each) { write_detection(out, each, latest[each.id]); });
}

std::string analysis_changelog_json(std::vector<state::Detection> detections) {
  std::ranges::sort(detections, std::less(), &state::Detection::id);
  std::map<topology::InstanceKey, std::vector<std::string>> changelogs;
  for (const auto& each : detections) {
    changelogs[each.key].push_back(topology::timestamp(each.detected_at) + ";" + each.analysis + ",");
  }
  JsonWriter out;
  out.begin_array();
  for (const auto& [key, changelog] : changelogs) {
    write_key(out.begin_object().key("AnalyzedInstanceKey"), key);
    out.key("Changelog").texts(changelog).end_object();
  }
  return out.end_array().take();
}

std::string recovery_steps_json(const std::vector<state::RecoveryStep>& steps) {
  return list_json(steps, [](JsonWriter& out, const state::RecoveryStep& step) {
    out.begin_object().key("Id").number(step.id).key("RecoveryUID").text(step.recovery_uid);
    out.key("AuditAt").text(topology::timestamp(step.at)).key("Message").text(message_of(step)).end_object();
  });
}

std::string blocked_recoveries_json(const std::vector<state::BlockedRecovery>& blocked) {
  return list_json(blocked, [](JsonWriter& out, const state::BlockedRecovery& each) {
    write_key(out.begin_object().key("FailedInstanceKey"), each.key);
    out.key("ClusterName").text(each.cluster_name).key("Analysis").text(each.analysis);
    out.key("LastBlockedTimestamp").text(topology::timestamp(each.blocked_at));
    out.key("BlockingRecoveryId").number(each.blocking_recovery_id).end_object();
  });
}

}  // namespace orchestrator::api
