// Tests of what people read of failures and recoveries.
#include "catch.hpp"
#include "client/answer.hpp"

using namespace orchestrator::client;

namespace {

constexpr std::string_view dead_master =
    R"({"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},"ClusterDetails":{"ClusterName":"db1:3306"},)"
    R"("Analysis":"DeadMaster","Description":"Master cannot be reached","StructureAnalysis":null,)"
    R"("IsDowntimed":false,"Evidence":["db2:3306 and db10:3306 cannot connect to it: error 2003"]})";
constexpr std::string_view errant =
    R"({"AnalyzedInstanceKey":{"Hostname":"::1","Port":3306},"ClusterDetails":{"ClusterName":"[::1]:3306"},)"
    R"("Analysis":"NoProblem","Description":"","StructureAnalysis":["ErrantGTIDStructureWarning"],)"
    R"("IsDowntimed":false,"Evidence":[]})";
constexpr std::string_view verdicts =
    R"([{"Key":{"Hostname":"db10","Port":3306},"Verdict":"excluded","Reason":"log_bin is off"},)"
    R"({"Key":{"Hostname":"db2","Port":3306},"Verdict":"successor","Reason":""}])";
constexpr std::string_view blockers =
    R"([{"Kind":"global-switch","Reason":"recoveries are disabled for all clusters",)"
    R"("Remedy":"orchestrator-client enable-global-recoveries"},)"
    R"({"Kind":"downtime","Reason":"db1:3306 is downtimed by me: disk","Remedy":""}])";
constexpr std::string_view steps =
    R"([{"Name":"claim","Key":null,"Message":"","Failed":false},)"
    R"({"Name":"promote","Key":{"Hostname":"db2","Port":3306},"Message":"allow writes","Failed":false}])";

std::string plan(std::string_view successor, std::string_view message, std::string_view obstacles = "[]",
                 std::string_view candidates = verdicts) {
  return R"({"Outcome":"recovered","FailedKey":{"Hostname":"db1","Port":3306},"SuccessorKey":)" +
         std::string(successor) + R"(,"UID":"","Message":")" + std::string(message) + R"(","Steps":)" +
         std::string(steps) + R"(,"Verdicts":)" + std::string(candidates) + R"(,"Blockers":)" + std::string(obstacles) +
         "}";
}

constexpr std::string_view db2 = R"({"Hostname":"db2","Port":3306})";

std::string envelope(std::string_view code, std::string_view details) {
  return R"({"Code":")" + std::string(code) + R"(","Message":"m","Details":)" + std::string(details) + "}";
}

std::string explanation(std::string_view findings, std::string_view hypothetical, const std::string& would_be) {
  return envelope("OK", R"({"Cluster":{"ClusterName":"db1:3306","ClusterAlias":"shop"},"Analysis":[)" +
                            std::string(findings) + R"(],"Key":{"Hostname":"db1","Port":3306},"IsHypothetical":)" +
                            std::string(hypothetical) + R"(,"Plan":)" + would_be + "}");
}

Result<std::string> answered(std::string_view name, const std::string& body, const Options& options = {}) {
  return render(find_command(name).value(), options, HttpAnswer{200, "OK", body});
}

}  // namespace

TEST_CASE("each problem is a line as scripts know it", "[client]") {
  CHECK(
      answered("replication-analysis", envelope("OK", "[" + std::string(dead_master) + "," + std::string(errant) + "]"))
          .value() ==
      "db1:3306 (cluster db1:3306): DeadMaster\n"
      "[::1]:3306 (cluster [::1]:3306): ErrantGTIDStructureWarning\n");
  CHECK(answered("replication-analysis", envelope("OK", "[]")).value().empty());
}

TEST_CASE("an explanation says what is wrong, what blocks the recovery, and who would be promoted", "[client]") {
  CHECK(answered("explain",
                 explanation(std::string(dead_master) + "," + std::string(errant), "false", plan(db2, "", blockers)))
            .value() ==
        "Cluster shop (db1:3306):\n"
        "  db1:3306 DeadMaster: Master cannot be reached\n"
        "    db2:3306 and db10:3306 cannot connect to it: error 2003\n"
        "  [::1]:3306 ErrantGTIDStructureWarning\n"
        "Automatic recovery: BLOCKED\n"
        "  recoveries are disabled for all clusters -> orchestrator-client enable-global-recoveries\n"
        "  db1:3306 is downtimed by me: disk\n"
        "Recovery now: db2:3306 would take the place of db1:3306\n"
        "Candidates:\n"
        "  db2:3306   successor\n"
        "  db10:3306  excluded: log_bin is off\n"
        "To recover by hand: orchestrator-client recover db1:3306\n");
}

TEST_CASE("a cluster without a candidate has a problem", "[client]") {
  CHECK(answered("explain",
                 explanation("", "true", plan("null", "db1:3306 could not be replaced: log_bin is off", "[]", "[]")))
            .value() ==
        "Cluster shop (db1:3306):\n"
        "  no replica can be promoted\n"
        "Automatic recovery: on\n"
        "If db1:3306 failed now: db1:3306 could not be replaced: log_bin is off\n");
}

TEST_CASE("an explanation names broken replicas, old masters and a running recovery", "[client]") {
  const auto explained = [](const std::string& more, const std::string& blocked = "[]") {
    auto text = explanation("", "true", plan(db2, "", blocked));
    return answered("explain", text.insert(text.find(R"("Analysis")"), more)).value();
  };
  CHECK_THAT(explained(""), Catch::StartsWith("Cluster shop (db1:3306): no problem\n"));
  CHECK_THAT(explained(R"("Problems":["db2:3306 does not replicate"],)"),
             Catch::StartsWith("Cluster shop (db1:3306):\n  db2:3306 does not replicate\n"));
  CHECK(explained(R"("FormerMasters":[{"Key":{"Hostname":"db1","Port":3306},"ClusterName":"db2:3306",)"
                  R"("State":"fenced","SuccessorKey":)" +
                  std::string(db2) + "}],") ==
        "Cluster db2:3306:\n"
        "  db1:3306 is an old master, replaced by db2:3306; it is kept read-only\n"
        "    To make it a replica: orchestrator-client rejoin db1:3306\n");
  CHECK_THAT(explained("", R"([{"Kind":"running-recovery","Reason":"r","Remedy":""}])"),
             Catch::Contains("A recovery is running") && !Catch::Contains("BLOCKED"));
}

TEST_CASE("what-if fails when a cluster would have no master, and says why", "[client]") {
  const auto outcome = [](const std::string& more) {
    return envelope(
        "OK",
        R"([{"Cluster":{"ClusterAlias":"shop"},"Verdict":"BOUNDED","Warnings":[],"LostReplicas":[],)" + more + "}]");
  };
  CHECK(answered("what-if", outcome(R"("Survives":true,"Obstacles":[],"SuccessorKey":)" + std::string(db2))).value() ==
        "shop: would fail over to db2:3306, at best BOUNDED\n");
  CHECK(answered("what-if", outcome(R"("Survives":false,"Obstacles":["no filter"],"SuccessorKey":null)"))
            .error()
            .output == "shop: would have NO MASTER\n  blocker: no filter\n");
}

TEST_CASE("a cluster without replicas has nobody to explain", "[client]") {
  CHECK(answered("explain", envelope("OK", R"({"Cluster":{"ClusterName":"db1:3306","ClusterAlias":"shop"},)"
                                           R"("Analysis":[],"Key":null,"IsHypothetical":true,"Plan":{"FailedKey":null,)"
                                           R"("SuccessorKey":null,"Message":"there is no master with replicas"}})"))
            .value() ==
        "Cluster shop (db1:3306): no problem\n"
        "Recovery: there is no master with replicas\n");
}

TEST_CASE("a recovery prints the successor, a dry run the plan", "[client]") {
  CHECK(answered("recover", envelope("OK", db2)).value() == "db2:3306\n");
  CHECK(answered("recover-lite", envelope("OK", db2)).value() == "db2:3306\n");
  const std::string recovery = R"({"Id":1,"SuccessorKey":)" + std::string(db2) + "}";
  CHECK(answered("force-master-failover", envelope("OK", recovery)).value() == "db2:3306\n");
  CHECK(answered("force-master-takeover", envelope("OK", recovery)).value() == "db2:3306\n");
  const std::string text =
      "Dry run, nothing was changed: db2:3306 would take the place of db1:3306\n"
      "Candidates:\n"
      "  db2:3306   successor\n"
      "  db10:3306  excluded: log_bin is off\n"
      "Steps:\n"
      "  claim\n"
      "  promote db2:3306: allow writes\n";
  for (const char* name : {"recover", "recover-lite", "force-master-failover", "force-master-takeover"}) {
    CHECK(answered(name, envelope("OK", plan(db2, "")), {.dry_run = true}).value() == text);
  }
}

TEST_CASE("the dry run of a recovery ends with its statements and the resulting tree", "[client]") {
  const std::string details = R"({"Statements":[{"Key":)" + std::string(db2) +
                              R"(,"Statement":"STOP SLAVE"}],"Tree":"db2:3306\n",)" + plan(db2, "").substr(1);
  CHECK_THAT(answered("recover", envelope("OK", details), {.dry_run = true}).value(),
             Catch::EndsWith("Statements:\n  db2:3306: STOP SLAVE\nResulting topology:\ndb2:3306\n"));
}

TEST_CASE("a dry run without a successor fails and still says why", "[client]") {
  const auto failed =
      answered("recover", envelope("ERROR", plan("null", "they have diverged", blockers, "[]")), {.dry_run = true});
  REQUIRE(failed.has_error());
  CHECK(failed.error().message == "m");
  CHECK(failed.error().output ==
        "Dry run, nothing was changed: they have diverged\n"
        "Steps:\n"
        "  claim\n"
        "  promote db2:3306: allow writes\n"
        "Automatic recovery is blocked:\n"
        "  recoveries are disabled for all clusters -> orchestrator-client enable-global-recoveries\n"
        "  db1:3306 is downtimed by me: disk\n");
  const auto refused = answered("recover", envelope("ERROR", db2), {.dry_run = true});
  CHECK(refused.error().output == std::string(db2) + "\n");
}

TEST_CASE("what a recovery left behind is known by the reason of its downtime", "[client]") {
  CHECK(answered("which-lost-in-recovery",
                 R"([{"Key":{"Hostname":"db1","Port":3306},"DowntimeReason":"lost-in-recovery"},)"
                 R"({"Key":{"Hostname":"db2","Port":3306},"DowntimeReason":"disk"}])")
            .value() == "db1:3306\n");
}
