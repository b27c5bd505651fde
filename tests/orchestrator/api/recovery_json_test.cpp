// The exact text of recoveries, with every key of the legacy TopologyRecovery.
#include "api/recovery_json.hpp"

#include "catch.hpp"
#include "sample_fleet.hpp"
#include "views/analysis_json.hpp"

using namespace orchestrator;
using namespace orchestrator::api;
using Catch::Matchers::Contains;

namespace {

const auto now = std::chrono::time_point_cast<state::Time::duration>(sample::now);

state::Recovery recovery() {
  state::Recovery made;
  made.id = 7;
  made.uid = "u7";
  made.key = {"db1", 3306};
  made.cluster_name = "db1:3306";
  made.cluster_alias = "shop";
  made.analysis = "DeadMaster";
  made.analysis_entry = R"({"Analysis":"DeadMaster"})";
  made.type = "MasterRecovery";
  made.recovery_type = "MasterRecoveryGTID";
  made.started_at = now - std::chrono::minutes(2);
  made.ended_at = now - std::chrono::minutes(1);
  made.successful = true;
  made.successor = {"db2", 3306};
  made.successor_alias = "db2";
  made.successor_coordinates = "binlog.000004:157";
  made.lost_replicas = {{"db3", 3306}};
  made.participants = {{"db4", 3306}};
  made.errors = {"db3 is lost"};
  made.node_hostname = "node1";
  made.node_token = "token1";
  made.detection_id = 5;
  return made;
}

}  // namespace

TEST_CASE("a recovery has the legacy keys in the legacy order") {
  CHECK(recovery_json(recovery(), {sample::now}) ==
        R"({"Id":7,"UID":"u7","AnalysisEntry":{"Analysis":"DeadMaster"},"SuccessorKey":{"Hostname":"db2","Port":3306},)"
        R"("SuccessorAlias":"db2","SuccessorBinlogCoordinates":{"LogFile":"binlog.000004","LogPos":157,"Type":0},)"
        R"("IsActive":true,"IsSuccessful":true,"LostReplicas":[{"Hostname":"db3","Port":3306}],)"
        R"("ParticipatingInstanceKeys":[{"Hostname":"db4","Port":3306}],"AllErrors":["db3 is lost"],)"
        R"("RecoveryStartTimestamp":"2026-11-24 05:33:00","RecoveryEndTimestamp":"2026-11-24 05:34:00",)"
        R"("ProcessingNodeHostname":"node1","ProcessingNodeToken":"token1","Acknowledged":false,"AcknowledgedAt":"",)"
        R"("AcknowledgedBy":"","AcknowledgedComment":"","LastDetectionId":5,"RelatedRecoveryId":0,)"
        R"("Type":"MasterRecovery","RecoveryType":"MasterRecoveryGTID","PostProcessingPending":false})");
}

TEST_CASE("a master recovery has its certificate after the legacy keys") {
  auto each = recovery();
  each.certificate = R"({"Verdict":"UNKNOWN"})";
  CHECK_THAT(
      recovery_json(each, {sample::now}),
      Contains(
          R"("RecoveryType":"MasterRecoveryGTID","PostProcessingPending":false,"Certificate":{"Verdict":"UNKNOWN"}})"));
}

TEST_CASE("a recovery is active while it keeps others from starting") {
  const auto is_active = [](const state::Recovery& each) {
    return recovery_json(each, {sample::now, std::chrono::minutes(5)}).find(R"("IsActive":true)") != std::string::npos;
  };
  auto each = recovery();
  CHECK(is_active(each));
  each.acknowledgement.given = true;
  CHECK_FALSE(is_active(each));
  each = recovery();
  each.ended_at = now - std::chrono::minutes(6);
  CHECK_FALSE(is_active(each));
  each = recovery();
  each.successful = false;
  CHECK_FALSE(is_active(each));
  each.ended_at = {};
  CHECK(is_active(each));
}

TEST_CASE("an analysis that was recorded as a text is evidence, and the rest comes from the columns") {
  auto each = recovery();
  each.analysis_entry = "db2:3306 cannot connect to it";
  each.successor = {};
  each.successor_coordinates = "";
  const auto json = recovery_json(each, {sample::now});
  CHECK_THAT(json, Contains(R"("AnalysisEntry":{"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},)"));
  CHECK_THAT(json, Contains(R"("ClusterAlias":"shop")"));
  CHECK_THAT(json, Contains(R"("Analysis":"DeadMaster")"));
  CHECK_THAT(json, Contains(R"("Evidence":["db2:3306 cannot connect to it"])"));
  CHECK_THAT(json, Contains(R"("SuccessorKey":null,)"));
  CHECK_THAT(json, Contains(R"("SuccessorBinlogCoordinates":null,)"));
}

TEST_CASE("a detection has the keys of a recovery") {
  state::Detection detection;
  detection.id = 5;
  detection.key = {"db1", 3306};
  detection.analysis = "UnreachableMaster";
  detection.analysis_entry = "{}";
  detection.active = true;
  detection.detected_at = now;
  CHECK(detections_json({detection}) ==
        R"([{"Id":5,"UID":"","AnalysisEntry":{},"SuccessorKey":null,"SuccessorAlias":"",)"
        R"("SuccessorBinlogCoordinates":null,"IsActive":true,"IsSuccessful":false,"LostReplicas":[],)"
        R"("ParticipatingInstanceKeys":[],"AllErrors":null,"RecoveryStartTimestamp":"2026-11-24 05:35:00",)"
        R"("RecoveryEndTimestamp":"","ProcessingNodeHostname":"","ProcessingNodeToken":"","Acknowledged":false,)"
        R"("AcknowledgedAt":"","AcknowledgedBy":"","AcknowledgedComment":"","LastDetectionId":0,)"
        R"("RelatedRecoveryId":0,"Type":"","RecoveryType":""}])");
}

TEST_CASE("steps and blocked recoveries have their legacy keys") {
  state::RecoveryStep remark;
  remark.id = 1;
  remark.recovery_uid = "u7";
  remark.at = now;
  remark.message = "a remark";
  auto step = remark;
  step.id = 2;
  step.name = "promote";
  step.phase = "begins";
  step.message = "db2:3306";
  CHECK(recovery_steps_json({remark, step}) ==
        R"([{"Id":1,"RecoveryUID":"u7","AuditAt":"2026-11-24 05:35:00","Message":"a remark"},)"
        R"({"Id":2,"RecoveryUID":"u7","AuditAt":"2026-11-24 05:35:00","Message":"promote begins: db2:3306"}])");
  state::BlockedRecovery blocked{.key = {"db1", 3306},
                                 .cluster_id = "c",
                                 .cluster_name = "db1:3306",
                                 .analysis = "DeadMaster",
                                 .blocked_at = now,
                                 .blocking_recovery_id = 7};
  CHECK(blocked_recoveries_json({blocked}) ==
        R"([{"FailedInstanceKey":{"Hostname":"db1","Port":3306},"ClusterName":"db1:3306","Analysis":"DeadMaster",)"
        R"("LastBlockedTimestamp":"2026-11-24 05:35:00","BlockingRecoveryId":7}])");
}

TEST_CASE("CommandHint has the Go program's values, and our name of the request has its own key") {
  const auto [command, hint] =
      GENERATE(table<std::string, std::string>({{"graceful-master-takeover-auto", "graceful-master-takeover"},
                                                {"force-master-failover", "force-master-failover"},
                                                {"force-master-takeover", "force-master-takeover"},
                                                {"recover", ""}}));
  CHECK_THAT(orchestrator::api::analysis_json({}, {.order = {.command = command, .requested_by = "alice"}}),
             Contains(R"("CommandHint":")" + hint + '"') &&
                 Contains(R"("RequestedCommand":")" + command + R"(","RequestedBy":"alice")"));
}

TEST_CASE("a takeover that an earlier release has recorded gets its CommandHint") {
  auto old = recovery();
  old.analysis_entry = R"({"CommandHint":"","Evidence":["an operator has asked for a takeover"]})";
  CHECK_THAT(recovery_json(old, {sample::now}), Contains(R"("CommandHint":"graceful-master-takeover",)"));
}

TEST_CASE("detections name their latest recovery, and make up the changelog") {
  const state::Detection first{.id = 1, .key = {"db1", 3306}, .analysis = "UnreachableMaster", .detected_at = now};
  const state::Detection second{.id = 2, .key = first.key, .analysis = "DeadMaster", .detected_at = now};
  const std::vector<state::Recovery> recoveries{{.id = 8, .detection_id = 2}, {.id = 7, .detection_id = 2}};
  CHECK_THAT(detections_json({first}, recoveries), Contains(R"("RelatedRecoveryId":0,)"));
  CHECK_THAT(detections_json({second}, recoveries), Contains(R"("RelatedRecoveryId":8,)"));
  CHECK(orchestrator::api::analysis_changelog_json({second, first}) ==
        R"([{"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},"Changelog":)"
        R"(["2026-11-24 05:35:00;UnreachableMaster,","2026-11-24 05:35:00;DeadMaster,"]}])");
}
