// Routes by which operators acknowledge recoveries.
#include "api/health_query.hpp"
#include "api_fixture.hpp"
#include "catch.hpp"
#include "health/protection_events.hpp"

using namespace orchestrator;
using Catch::Matchers::Contains;
using Catch::Matchers::StartsWith;

namespace {

std::string ok(const std::string& message, const std::string& details) {
  return R"({"Code":"OK","Message":")" + message + R"(","Details":)" + details + "}";
}

void record_of_shop(ApiFixture& fixture) {
  const auto& known = *fixture.fleet.known;
  fixture.operators.propose({state::ClaimRecovery{{.uid = "1:ab",
                                                   .key = {"db1.example.com", 3306},
                                                   .cluster_id = known.cluster(known.find_cluster("shop").value()).id,
                                                   .cluster_name = "old1.example.com:3306"},
                                                  {},
                                                  true}});
}

}  // namespace

TEST_CASE("recoveries are acknowledged by every means of the legacy interface") {
  const std::string key = R"({"Hostname":"db1.example.com","Port":3306})";
  const std::vector<std::pair<std::string, std::string>> all{
      {"ack-all-recoveries", ok("Acknowledged all recoveries", R"("all is well")")},
      {"ack-recovery/1", ok("Acknowledged recovery", R"("1")")},
      {"ack-recovery/uid/1:ab", ok("Acknowledged recovery", R"("1:ab")")},
      {"ack-recovery/instance/db1/3306", ok("Acknowledged instance recoveries", key)},
      {"ack-recovery/cluster/shop", ok("Acknowledged cluster recoveries", R"("db1.example.com:3306")")},
      {"ack-recovery/cluster/alias/shop", ok("Acknowledged cluster recoveries", R"("db1.example.com:3306")")},
      {"ack-recovery/cluster/old1.example.com:3306",
       ok("Acknowledged cluster recoveries", R"("old1.example.com:3306")")}};
  for (const auto& [path, expected] : all) {
    CAPTURE(path);
    ApiFixture fixture;
    record_of_shop(fixture);
    CHECK(fixture.get("/api/" + path + "?comment=%20all%20is%20well%20").body == expected);
    const auto recovery = fixture.operators.state().recoveries({}).value().front();
    CHECK(recovery.acknowledgement.given);
    CHECK(recovery.acknowledgement.by == "orchestrator");
    CHECK(recovery.acknowledgement.comment == "all is well");
    CHECK_THAT(fixture.operators.audit_lines(), StartsWith("ack-recovery ") && Contains("comment: all is well"));
    CHECK(value_of(fixture.get("/api/" + path + "?comment=again").body, "Message") == "Nothing to acknowledge");
    CHECK(fixture.get("/api/audit-recovery?unacknowledged=true").body == "[]");
  }
}

TEST_CASE("an acknowledgement needs a comment") {
  ApiFixture fixture;
  record_of_shop(fixture);
  for (const auto* path : {"ack-all-recoveries", "ack-all-recoveries?comment=%20", "ack-recovery/1?comment=",
                           "ack-recovery/uid/1:ab", "ack-recovery/instance/db1/3306", "ack-recovery/cluster/shop"}) {
    CAPTURE(path);
    const auto answer = fixture.get("/api/" + std::string(path));
    CHECK(answer.status == 500);
    CHECK_THAT(value_of(answer.body, "Message"), StartsWith("No acknowledge comment given"));
  }
  CHECK_FALSE(fixture.operators.state().recoveries({}).value().front().acknowledgement.given);
}

TEST_CASE("what cannot be meant is refused") {
  ApiFixture fixture;
  for (const auto* path : {"ack-recovery/x", "ack-recovery/cluster/nowhere", "ack-recovery/instance/db1/x"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + std::string(path) + "?comment=c").status == 500);
  }
}

TEST_CASE("a check of protection does not overwrite an acknowledgement that it has not seen") {
  const std::string route = GENERATE(as<std::string>(), "ack-lost-protection/shop?comment=retired", "unprotect/shop");
  const bool has_seen_loss = GENERATE(false, true);  // else it only records the master
  CAPTURE(route, has_seen_loss);
  using Point = topology::supervisor::ReadinessPoint;
  ApiFixture fixture;
  const auto& known = *fixture.fleet.known;
  auto& shop = fixture.readiness.clusters.emplace_back();
  shop.cluster = topology::cluster_info(known, known.cluster(known.find_cluster("shop").value()));
  shop.master = {"db1.example.com", 3306};
  shop.points.push_back({Point::Severity::prevents, Point::Kind::filter, {}, "cause"});
  fixture.operators.propose({api::record_protection(shop.cluster.id, api::Protection::active)});
  const auto health = [services = fixture.services()] {
    boost::asio::io_context loop;
    auto read = boost::asio::co_spawn(loop, api::read_health(*services, {}), boost::asio::use_future);
    loop.run();
    return read.get().value();
  };
  api::ProtectionEvents events;
  std::vector<state::Command> commands;
  const auto check = [&] { commands = api::commands_for(events.check(health(), known), {}); };
  if (has_seen_loss) check();

  fixture.operators.before_apply = check;
  REQUIRE_THAT(fixture.get("/api/" + route).body, StartsWith(R"({"Code":"OK")"));
  if (!commands.empty()) fixture.operators.propose(commands);
  CHECK(api::name_of(health().records.at(shop.cluster.id)) == api::name_of(api::Protection::acknowledged));
  CHECK_FALSE(health().may_be_outdated);
}
