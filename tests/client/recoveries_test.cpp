// Tests of what people learn of recoveries.
#include "client/recoveries.hpp"

#include <boost/json.hpp>

#include "catch.hpp"
#include "client/decoded.hpp"

using namespace orchestrator::client;

namespace {

boost::json::value recovery(const std::string& more) {
  return boost::json::parse(
      R"([{"UID":"ab12","AnalysisEntry":{"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},"Analysis":"DeadMaster",)"
      R"("ClusterDetails":{"ClusterAlias":"shop"}},"SuccessorKey":{"Hostname":"db2","Port":3306},)"
      R"("RecoveryStartTimestamp":"2026-12-18 19:05:12",)" +
      more + "}]");
}

std::string shown_recoveries(const boost::json::value& answer) {
  return recovery_lines(decoded_list<orchestrator::RecoverySummary>(answer));
}

}  // namespace

TEST_CASE("a recovery is a line with its outcome, what was lost, and where its steps are", "[client]") {
  CHECK(shown_recoveries(recovery(R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                                  R"("Certificate":{"Verdict":"LOSSLESS","Reason":"db2 has all"})")) ==
        "2026-12-18 19:05:12 UTC shop: DeadMaster of db1:3306: db2:3306 has taken its place\n"
        "  LOSSLESS: db2 has all\n"
        "  steps: orchestrator-client audit-recovery-steps ab12\n");
  CHECK_THAT(shown_recoveries(recovery(
                 R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                 R"("Certificate":{"Verdict":"BOUNDED","Reason":"semi-sync was off","SurvivedBefore":"19:05:11Z"})")),
             Catch::Contains("  BOUNDED: what was committed before 19:05:11Z is there, later commits may be lost: "
                             "semi-sync was off\n"));
  CHECK(shown_recoveries(recovery(R"("IsSuccessful":false,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                                  R"("AllErrors":["one","two"])")) ==
        "2026-12-18 19:05:12 UTC shop: DeadMaster of db1:3306: not recovered; one; two\n"
        "  steps: orchestrator-client audit-recovery-steps ab12\n");
  CHECK(shown_recoveries(recovery(R"("IsSuccessful":false,"RecoveryEndTimestamp":"")")) ==
        "2026-12-18 19:05:12 UTC shop: DeadMaster of db1:3306: is being recovered\n"
        "  steps: orchestrator-client audit-recovery-steps ab12\n");
  CHECK(shown_recoveries(nullptr).empty());
}

TEST_CASE("failed parts, a provisional verdict and a reopened master are shown as such", "[client]") {
  const std::string ended = R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)";
  CHECK_THAT(shown_recoveries(recovery(ended + R"("AllErrors":["one","two"])")),
             Catch::Contains("db2:3306 has taken its place, with errors: one; two\n"));
  CHECK_THAT(shown_recoveries(recovery(
                 ended + R"("Certificate":{"Verdict":"LOSSLESS","Reason":"r","ProvisionalUntil":"19:05:22Z"})")),
             Catch::Contains("  LOSSLESS (provisional until 19:05:22Z): r\n"));
  CHECK_THAT(shown_recoveries(recovery(ended + R"("SuccessorKey":{"Hostname":"db1","Port":3306})")),
             Catch::Contains("of db1:3306: it takes writes again\n"));
}

TEST_CASE("the steps of a recovery are a table, in the order of their beginnings", "[client]") {
  CHECK(recovery_step_table(decoded_list<orchestrator::RecoveryDetails::Step>(boost::json::parse(R"js([
    {"at":"2026-12-18T19:05:12.345678Z","name":"freeze","phase":"begins","message":"stopping"},
    {"at":"2026-12-18T19:05:13.000Z","name":"hook","phase":"failed","message":"exit\nstatus 3"},
    {"at":"2026-12-18T19:05:12.346Z","name":"","phase":"done","message":"freeze: 2 of 2 (after 935 ms)"}])js"))) ==
        "BEGUN (UTC)   STEP    RESULT  DETAILS\n"
        "19:05:12.346  freeze  done    2 of 2 (ended after 935 ms)\n"
        "19:05:13.000  hook    FAILED  exit\\nstatus 3\n");
}

TEST_CASE("the end of the line tells a takeover from a crash, and who asked", "[client]") {
  auto list = recovery(R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13")");
  auto& entry = list.as_array().front().as_object()["AnalysisEntry"].as_object();
  entry["RequestedCommand"] = "recover";
  CHECK_THAT(shown_recoveries(list), Catch::Contains("has taken its place (recover)\n"));
  entry["CommandHint"] = "graceful-master-takeover";
  entry["RequestedBy"] = "alice";
  CHECK_THAT(
      shown_recoveries(list),
      Catch::Contains("DeadMaster of db1:3306: db2:3306 has taken its place (planned takeover, requested by alice)\n"));
}

TEST_CASE("a terminal calls neither a switchover nor a restart by its analysis code", "[client]") {
  auto list = decoded_list<orchestrator::RecoverySummary>(
      recovery(R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13")"));
  CHECK_THAT(recovery_lines(list, CauseAs::words), Catch::Contains("shop: DeadMaster of db1:3306: "));
  list.front().cause = "NoWriteableMasterStructureWarning";
  CHECK_THAT(recovery_lines(list, CauseAs::words), Catch::Contains("shop: read-only state of db1:3306: "));
  CHECK_THAT(recovery_lines(list), Catch::Contains("shop: NoWriteableMasterStructureWarning of db1:3306: "));
  list.front().kind = "Takeover";
  CHECK_THAT(recovery_lines(list, CauseAs::words), Catch::Contains("shop: switchover of db1:3306: "));
}
