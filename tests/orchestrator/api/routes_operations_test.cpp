// The routes of planned operations: what is ordered, and the answers.
#include "api_fixture.hpp"
#include "catch.hpp"

using Catch::Matchers::Contains;

namespace {

using orchestrator::api::RunMode;
using topology::operations::End;
using topology::operations::Request;

class OperationsOfValues final : public NoOperations {
 public:
  boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> run(Request request,
                                                                                      RunMode mode) override {
    orders.push_back(std::move(request));
    dry_runs += mode == RunMode::dry_run ? 1 : 0;
    if (refusal) co_return *refusal;
    co_return topology::supervisor::OperationResult{outcome, {}};
  }

  [[nodiscard]] std::vector<topology::supervisor::RunningOperation> running() const override {
    return {{{"stop-replica", {"db2.example.com", 3306}}, {}}, {{"set-read-only", {"other1.example.com", 3306}}, {}}};
  }

  std::vector<Request> orders;
  int dry_runs = 0;
  std::optional<topology::Error> refusal;
  topology::operations::Report outcome{.end = End::done,
                                       .message = "db1 replicates from db2",
                                       .successor = topology::InstanceKey{"db2.example.com", 3306}};
};

struct OperationFixture : ApiFixture {
  OperationFixture() { operations = &port; }
  OperationsOfValues port;
};

const std::string master_key = R"({"Hostname":"db2.example.com","Port":3306})";

}  // namespace

TEST_CASE("rejoin answers with the master that the instance follows, and the audit has it") {
  OperationFixture fixture;
  CHECK(fixture.get("/api/rejoin/db1/3306").body ==
        R"({"Code":"OK","Message":"db1 replicates from db2","Details":)" + master_key + "}");
  REQUIRE(fixture.port.orders.size() == 1);
  CHECK(fixture.port.orders.front().instance.hostname == "db1.example.com");
  CHECK(fixture.port.dry_runs == 0);
  CHECK_THAT(fixture.operators.audit_lines(), Contains("rejoin db1.example.com:3306 ["));
}

TEST_CASE("a dry run of rejoining is none of the audit's business") {
  OperationFixture fixture;
  CHECK(fixture.get("/api/rejoin/db1/3306?dryRun=true").body ==
        R"({"Code":"OK","Message":"Dry run, nothing was changed: db1 replicates from db2","Details":)" + master_key +
            "}");
  CHECK(fixture.port.dry_runs == 1);
  CHECK(fixture.operators.audit_lines().empty());
}

TEST_CASE("an old master that cannot rejoin is an error, with the transactions that only it has") {
  OperationFixture fixture;
  fixture.port.outcome.end = End::refused;
  fixture.port.outcome.lines = {"0-1-5", "0-1-7 to 0-1-9"};
  fixture.port.outcome.message = "it has more";
  CHECK(fixture.get("/api/rejoin/db1/3306").body ==
        R"({"Code":"ERROR","Message":"it has more","Details":["0-1-5","0-1-7 to 0-1-9"]})");
  fixture.port.refusal = topology::make_error(topology::Errc::invalid_argument, "nobody has replaced it");
  CHECK_THAT(value_of(fixture.get("/api/rejoin/db1/3306").body, "Message"), Contains("nobody has replaced it"));
  CHECK(fixture.operators.audit_lines().empty());
}

TEST_CASE("nobody rejoins by an order that is not clear, or by looking") {
  OperationFixture fixture;
  for (const auto* path : {"rejoin/db1/x", "rejoin/db1/3306?dry-run=ture", "rejoin/db1/3306?accept-data-loss=true"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + std::string(path)).status == 500);
  }
  CHECK(fixture.head("/api/rejoin/db1/3306").status == 200);
  CHECK(fixture.port.orders.empty());
  CHECK_THAT(ApiFixture().get("/api/rejoin/db1/3306").body, Contains("this server changes no replication"));
}

TEST_CASE("each form of path gives its operation the instance, the destination and the value") {
  const auto [path, expected] = GENERATE(table<std::string, std::string>(
      {{"relocate-below/db3/3306/db2/3306", "relocate db3.example.com db2.example.com "},
       {"relocate-slaves/db1/3306/db2/3306", "relocate-replicas db1.example.com db2.example.com "},
       {"stop-slave-nice/db2/3306", "stop-replica-nice db2.example.com  "},
       {"enslave-master/db2/3306", "take-master db2.example.com  "},
       {"delay-replication/db2/3306/60", "delay-replication db2.example.com  60"},
       {"master-equivalent/db1/3306/bin.000002/4", "master-equivalent db1.example.com  bin.000002:4"},
       {"restart-slave-statements/db2/3306?q=DO%201", "restart-replica-statements db2.example.com  DO 1"},
       {"graceful-master-takeover-auto/db2/3306", "graceful-master-takeover-auto db1.example.com  "},
       {"graceful-master-takeover/db2/3306?expected-master=db1", "graceful-master-takeover db1.example.com  "},
       {"graceful-master-takeover/db1.example.com:3306/db2/3306",
        "graceful-master-takeover db1.example.com db2.example.com "}}));
  CAPTURE(path);
  OperationFixture fixture;
  CHECK(fixture.get("/api/" + path).status == 200);
  REQUIRE(fixture.port.orders.size() == 1);
  const auto& order = fixture.port.orders.front();
  CHECK(order.operation + " " + order.instance.hostname + " " +
            order.destination.value_or(topology::InstanceKey()).hostname + " " + order.value ==
        expected);
}

TEST_CASE("an unknown server, or a pattern that would be ignored, changes nothing") {
  OperationFixture fixture;
  for (const std::string path :
       {"relocate/db2/3306/nobody/3306", "stop-replica/nobody/3306", "stop-replica/db2/3306?pattern=a",
        "relocate-replicas/db1/3306/db2/3306?pattern=(", "graceful-master-takeover/nothing",
        "graceful-master-takeover/b1", "graceful-master-takeover-auto/db1/3306?expected-master=db2",
        "graceful-master-takeover-auto/db1/3306?expected-master=", "stop-replica/db2/3306?expected-master=db1"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + path).status == 500);
  }
  CHECK(fixture.port.orders.empty());
}

TEST_CASE("a partial result is an error that names each replica, and is audited") {
  OperationFixture fixture;
  fixture.port.outcome.end = End::partial;
  fixture.port.outcome.replicas = {{{"db3.example.com", 3306}, {"db1.example.com", 3306}, "", "it does not answer"}};
  const auto answer = fixture.get("/api/relocate-replicas/db1/3306/db2/3306?report=true&pattern=db3");
  CHECK(answer.status == 500);
  CHECK_THAT(answer.body, Contains(R"("End":"partial")") && Contains(R"("Error":"it does not answer")"));
  CHECK(fixture.port.orders.at(0).selects({"db3.example.com", 3306}));
  CHECK_FALSE(fixture.port.orders.at(0).selects({"db4.example.com", 3306}));
  CHECK_THAT(fixture.operators.audit_lines(),
             Contains("relocate-replicas db1.example.com:3306 [") && Contains("partial: "));
}

TEST_CASE("a parameter that an operation would ignore changes nothing") {
  OperationFixture fixture;
  for (const std::string path :
       {"relocate-replicas/db1/3306/db2/3306?patern=db3", "relocate-replicas/db1/3306/db2/3306?Pattern=db3",
        "stop-replica/db2/3306?chanel=a", "stop-replica/db2/3306?q=a", "delay-replication/db2/3306/60?value=6",
        "stop-replica/db2/3306?dry-run=false&dryRun=true", "rejoin/db1/3306?ticket=7"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + path).status == 500);
  }
  CHECK(fixture.port.orders.empty());
  CHECK_THAT(fixture.get("/api/move-up-replicas/db2/3306?patern=a").body, Contains("'patern'") && Contains("pattern,"));
  for (const std::string path : {"relocate-replicas/db1/3306/db2/3306?pattern=&_=1700000000", "stop-replica/db2/3306?",
                                 "purge-binary-logs/db1/3306/bin.000002?force=true"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + path).status == 200);
  }
}

TEST_CASE("a token with a cluster pattern sees only the running operations of its clusters") {
  OperationFixture fixture;
  const auto token = value_of(fixture.get("/api/create-api-token?name=a&role=viewer&clusters=shop").body, "Details");
  orchestrator::http::Headers headers;
  headers.add("Authorization", "Bearer " + token);
  CHECK_THAT(fixture.get("/api/running-operations", headers).body, Contains("db2.example") && !Contains("other1"));
  CHECK_THAT(fixture.get("/api/running-operations").body, Contains("db2.example") && Contains("other1"));
}
