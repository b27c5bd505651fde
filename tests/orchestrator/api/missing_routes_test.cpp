// What is not supported says so, rather than that it is not there.
#include "api/legacy/missing_routes.hpp"

#include "catch.hpp"
#include "routed_answer.hpp"

using Catch::Matchers::Contains;

namespace {

// As the server does it.
RoutedAnswer interface_of(ApiFixture& fixture) {
  const auto& prefix = fixture.paths.url_prefix;
  return {fixture, [prefix](auto& router, const auto& services) {
            orchestrator::api::add_missing_routes(router, services, prefix);
          }};
}

std::string error(const std::string& message) {
  return R"({"Code":"ERROR","Message":")" + message + R"(","Details":null})";
}

}  // namespace

TEST_CASE("a route that is not supported is an error in the envelope") {
  ApiFixture fixture;
  auto asked = interface_of(fixture);
  for (const std::string path :
       {"agents", "agent-seed/a/b", "seeds/", "regroup-replicas-bls/db1/3306", "regroup-slaves-bls/db1/3306"}) {
    CAPTURE(path);
    const auto answer = asked.get("/api/" + path);
    CHECK(answer.status == 500);
    CHECK(answer.content_type == "application/json; charset=UTF-8");
    CHECK_THAT(answer.body,
               Contains(R"({"Code":"ERROR","Message":")" + path.substr(0, path.find('/')) + " is not supported: "));
    CHECK(asked.get("/api/" + path, orchestrator::http::Method::post).body == answer.body);
  }
  CHECK(fixture.fleet.calls.empty());
}

TEST_CASE("what is below the prefix is answered there alone") {
  ApiFixture fixture;
  fixture.paths.url_prefix = "/orc";
  auto asked = interface_of(fixture);
  CHECK(asked.get("/").status == 404);
  CHECK_THAT(asked.get("/orc/web/access-token").body, Contains("Cannot acquire access token"));
  CHECK(asked.get("/orc/debug/metrics").body == error("debug is not supported: use /metrics"));
}

TEST_CASE("what has never been there is not found, and what is there answers") {
  ApiFixture fixture;
  auto asked = interface_of(fixture);
  for (const auto* path : {"/api", "/api/nothing", "/api/instance/db1", "/css/orchestrator.css"}) {
    CAPTURE(path);
    CHECK(asked.get(path).body == "404 page not found\n");
  }
  CHECK(asked.get("/api/clusters").status == 200);
}

TEST_CASE("no name stands for both a route and its absence") {
  ApiFixture fixture;
  const auto present = fixture.router();
  orchestrator::http::Router missing;
  orchestrator::api::add_missing_routes(missing, nullptr, "");
  for (const auto& route : present.routes()) {
    CAPTURE(route.pattern);
    if (route.pattern.starts_with("/api/")) CHECK_FALSE(missing.find(route.pattern).has_value());
  }
}
