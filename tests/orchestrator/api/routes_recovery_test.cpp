// Routes by which operators order recoveries: what reaches the service, and the legacy answers.
#include "api_fixture.hpp"
#include "catch.hpp"

using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;
using orchestrator::api::RecoveryCommand;
using End = orchestrator::api::RecoveryOutcome::End;

namespace {

const std::string failed_key = R"({"Hostname":"db1.example.com","Port":3306})";
const std::string successor_key = R"({"Hostname":"db2.example.com","Port":3306})";

void let_db2_be_promoted(ApiFixture& fixture) {
  fixture.recoveries.outcome.end = End::recovered;
  fixture.recoveries.outcome.successor = topology::InstanceKey{"db2.example.com", 3306};
  fixture.recoveries.outcome.message = "db2 takes over";
}

}  // namespace

TEST_CASE("an order says which instance has failed, who shall follow, and how") {
  struct Expected {
    const char* path;
    RecoveryCommand command;
    bool has_candidate;
  };
  const std::vector<Expected> all{
      {"recover/db1/3306", RecoveryCommand::recover, false},
      {"recover/db1/3306/db2/3306", RecoveryCommand::recover, true},
      {"recover/db1/3306?skipProcesses=true", RecoveryCommand::recover_lite, false},
      {"recover-lite/db1/3306", RecoveryCommand::recover_lite, false},
      {"recover-lite/db1/3306/db2/3306", RecoveryCommand::recover_lite, true},
      {"force-master-failover/shop", RecoveryCommand::force_master_failover, false},
      {"force-master-failover/db2/3306", RecoveryCommand::force_master_failover, false},
      {"force-master-takeover/shop/db2/3306", RecoveryCommand::force_master_takeover, true},
      {"force-master-takeover/db3/3306/db2/3306", RecoveryCommand::force_master_takeover, true}};
  for (const auto& expected : all) {
    CAPTURE(expected.path);
    ApiFixture fixture;
    let_db2_be_promoted(fixture);
    CHECK(fixture.get("/api/" + std::string(expected.path)).status == 200);
    REQUIRE(fixture.recoveries.orders.size() == 1);
    const auto& order = fixture.recoveries.orders.front();
    CHECK(order.command == expected.command);
    CHECK(order.failed.hostname == "db1.example.com");
    CHECK(order.candidate.has_value() == expected.has_candidate);
    CHECK_FALSE(order.dry_run);
    CHECK_FALSE(order.accept_data_loss);
  }
}

TEST_CASE("recover answers with the promoted instance, or with the failed one") {
  ApiFixture fixture;
  auto& outcome = fixture.recoveries.outcome;
  outcome.message = "nothing is wrong with it";
  CHECK(fixture.get("/api/recover/db1/3306").body ==
        R"({"Code":"ERROR","Message":"Recovery not attempted: nothing is wrong with it","Details":)" + failed_key +
            "}");
  outcome.end = End::no_successor;
  outcome.message = "";
  CHECK(fixture.get("/api/recover/db1/3306").body ==
        R"({"Code":"ERROR","Message":"Recovery attempted but no instance promoted","Details":)" + failed_key + "}");
  let_db2_be_promoted(fixture);
  CHECK(fixture.get("/api/recover/db1/3306").body ==
        R"({"Code":"OK","Message":"Recovery executed on db1.example.com:3306","Details":)" + successor_key + "}");
  fixture.recoveries.refusal = topology::make_error(topology::Errc::canceled, "this node does not lead any more");
  CHECK_THAT(value_of(fixture.get("/api/recover/db1/3306").body, "Message"), StartsWith("this node does not lead"));
}

TEST_CASE("a forced failover answers with the recovery as it was recorded") {
  ApiFixture fixture;
  let_db2_be_promoted(fixture);
  const auto unrecorded = fixture.get("/api/force-master-failover/shop").body;
  CHECK_THAT(unrecorded, StartsWith(R"({"Code":"OK","Message":"Master failed over","Details":{"Id":0,"UID":"",)"));
  CHECK_THAT(unrecorded, Contains(R"("SuccessorKey":)" + successor_key));
  orchestrator::state::Recovery recovery{.uid = "u1", .key = {"db1.example.com", 3306}, .cluster_id = "c"};
  fixture.operators.propose({orchestrator::state::ClaimRecovery{recovery, {}, true}});
  fixture.recoveries.outcome.uid = "u1";
  CHECK_THAT(fixture.get("/api/force-master-failover/shop").body, Contains(R"("Details":{"Id":1,"UID":"u1",)"));
  fixture.recoveries.outcome.end = End::no_successor;
  CHECK_THAT(fixture.get("/api/force-master-takeover/shop/db2/3306").body,
             StartsWith(R"({"Code":"ERROR","Message":"Master not failed over: db2 takes over","Details":{"Id":1,)"));
}

TEST_CASE("the audit tells who ordered a recovery and what came of it, and nothing of dry runs") {
  ApiFixture fixture;
  let_db2_be_promoted(fixture);
  CHECK(fixture.get("/api/force-master-failover/shop?dry-run=true").status == 200);
  CHECK(fixture.get("/api/force-master-failover/shop?accept-data-loss=true").status == 200);
  const auto audit = fixture.get("/api/audit").body;
  CHECK_THAT(audit, Contains("\"AuditType\":\"force-master-failover\""));
  CHECK_THAT(audit, Contains(", accepting data loss: db2.example.com:3306 has taken its place"));
  CHECK(audit.find("AuditType") == audit.rfind("AuditType"));
}

TEST_CASE("a dry run answers with the plan, and a slip in its name is still a dry run") {
  ApiFixture fixture;
  let_db2_be_promoted(fixture);
  for (const auto* query : {"dry-run=true", "dry_run=1", "dryRun=true", "DryRun=true&accept-data-loss=true"}) {
    CAPTURE(query);
    const auto body = fixture.get("/api/recover/db1/3306?" + std::string(query)).body;
    CHECK_THAT(body, StartsWith(R"({"Code":"OK","Message":"Dry run, nothing was changed: db2 takes over",)"
                                R"("Details":{"Outcome":"recovered","FailedKey":)"));
    CHECK(fixture.recoveries.orders.back().dry_run);
  }
  CHECK(fixture.recoveries.orders.back().accept_data_loss);
  fixture.recoveries.outcome.end = End::no_successor;
  CHECK(fixture.get("/api/force-master-failover/shop?dry-run=true").status == 500);
  CHECK(fixture.get("/api/recover/db1/3306?dry-run=false").status == 500);
  CHECK_FALSE(fixture.recoveries.orders.back().dry_run);
}

TEST_CASE("force is passed on, and the answer names the parts that failed") {
  ApiFixture fixture;
  let_db2_be_promoted(fixture);
  fixture.recoveries.outcome.errors = {"one", "two"};
  for (const std::string path : {"recover/db1/3306", "force-master-failover/shop"}) {
    CHECK_THAT(fixture.get("/api/" + path + "?force=true").body, Contains(", with errors: one; two"));
    CHECK(fixture.recoveries.orders.back().force);
  }
  CHECK_THAT(fixture.get("/api/audit").body, Contains("overriding vetoes"));
}

TEST_CASE("nothing is ordered when the order is not clear") {
  ApiFixture fixture;
  for (const auto* path :
       {"recover/db1/3306?dry-run=ture", "recover/db1/3306?dry-run", "recover/db1/3306?accept-data-loss=yes",
        "recover/nowhere/3306", "recover/db1/x", "recover/db1/3306/nowhere/3306", "recover/db1/3306/db2/x",
        "force-master-failover/nowhere", "force-master-takeover/shop/nowhere/3306"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + std::string(path)).status == 500);
  }
  CHECK(fixture.recoveries.orders.empty());
  CHECK(value_of(fixture.get("/api/recover/db1/3306?dry-run=ture").body, "Message") ==
        "dry-run must be true or false, not 'ture'; nothing was done");
}

TEST_CASE("only the routes of the Go program accept an unknown parameter") {
  ApiFixture fixture;
  for (const auto* path : {"protect/shop?durabilty=wait", "pause/shop?reason=x&duraton=1h", "unprotect/shop?x=1",
                           "resume/shop?x=1", "drain?instances=db2:3306&duraton=1h", "reload-nodes?x=1"}) {
    CAPTURE(path);
    CHECK(value_of(fixture.get("/api/" + std::string(path)).body, "Message").starts_with("unknown parameter"));
  }
  CHECK(fixture.get("/api/disable-global-recoveries?x=1").status == 200);
}

TEST_CASE("looking whether a path is there recovers nothing") {
  ApiFixture fixture;
  CHECK(fixture.head("/api/recover/db1/3306").status == 200);
  CHECK(fixture.recoveries.orders.empty());
}
