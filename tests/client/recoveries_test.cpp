// Tests of what people learn of recoveries.
#include "client/recoveries.hpp"

#include <boost/json.hpp>

#include "catch.hpp"

using namespace orchestrator::client;

namespace {

boost::json::value recovery(const std::string& more) {
  return boost::json::parse(
      R"([{"UID":"ab12","AnalysisEntry":{"AnalyzedInstanceKey":{"Hostname":"db1","Port":3306},"Analysis":"DeadMaster",)"
      R"("ClusterDetails":{"ClusterAlias":"shop"}},"SuccessorKey":{"Hostname":"db2","Port":3306},)"
      R"("RecoveryStartTimestamp":"2026-12-18 19:05:12",)" +
      more + "}]");
}

}  // namespace

TEST_CASE("a recovery is a line with its outcome, what was lost, and where its steps are", "[client]") {
  CHECK(recovery_lines(recovery(R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                                R"("Certificate":{"Verdict":"LOSSLESS","Reason":"db2 has all"})")) ==
        "2026-12-18 19:05:12 shop: DeadMaster of db1:3306: db2:3306 has taken its place\n"
        "  LOSSLESS: db2 has all\n"
        "  its steps: -c api -P audit-recovery-steps/ab12\n");
  CHECK_THAT(recovery_lines(recovery(
                 R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                 R"("Certificate":{"Verdict":"BOUNDED","Reason":"semi-sync was off","SurvivedBefore":"19:05:11Z"})")),
             Catch::Contains("  BOUNDED: what was committed before 19:05:11Z is there, later commits may be lost: "
                             "semi-sync was off\n"));
  CHECK(recovery_lines(recovery(R"("IsSuccessful":false,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)"
                                R"("AllErrors":["one","two"])")) ==
        "2026-12-18 19:05:12 shop: DeadMaster of db1:3306: not recovered; one; two\n"
        "  its steps: -c api -P audit-recovery-steps/ab12\n");
  CHECK(recovery_lines(recovery(R"("IsSuccessful":false,"RecoveryEndTimestamp":"")")) ==
        "2026-12-18 19:05:12 shop: DeadMaster of db1:3306: is being recovered\n"
        "  its steps: -c api -P audit-recovery-steps/ab12\n");
  CHECK(recovery_lines(nullptr).empty());
}

TEST_CASE("failed parts, a provisional verdict and a reopened master are shown as such", "[client]") {
  const std::string ended = R"("IsSuccessful":true,"RecoveryEndTimestamp":"2026-12-18 19:05:13",)";
  CHECK_THAT(recovery_lines(recovery(ended + R"("AllErrors":["one","two"])")),
             Catch::Contains("db2:3306 has taken its place, with errors: one; two\n"));
  CHECK_THAT(recovery_lines(recovery(
                 ended + R"("Certificate":{"Verdict":"LOSSLESS","Reason":"r","ProvisionalUntil":"19:05:22Z"})")),
             Catch::Contains("  LOSSLESS (provisional until 19:05:22Z): r\n"));
  CHECK_THAT(recovery_lines(recovery(ended + R"("SuccessorKey":{"Hostname":"db1","Port":3306})")),
             Catch::Contains("of db1:3306: it takes writes again\n"));
}
