// Reading the configuration again over HTTP.
#include "api/legacy/reload_route.hpp"

#include "catch.hpp"
#include "routed_answer.hpp"

namespace {

RoutedAnswer reloading(ApiFixture& fixture, orchestrator::api::Reload reload) {
  return {fixture, [reload = std::move(reload)](auto& router, const auto& services) {
            orchestrator::api::add_reload_route(router, services, "", reload);
          }};
}

}  // namespace

TEST_CASE("reload-configuration does it and leaves an audit line, with GET and with POST") {
  ApiFixture fixture;
  std::vector<std::string> files;
  auto asked = reloading(fixture, [&](const std::string& file) {
    files.push_back(file);
    return std::string();
  });
  CHECK(asked.get("/api/reload-configuration").body == R"({"Code":"OK","Message":"Config reloaded","Details":""})");
  CHECK(asked.get("/api/reload-configuration?config=/etc/o.json", orchestrator::http::Method::post).body ==
        R"({"Code":"OK","Message":"Config reloaded","Details":"/etc/o.json"})");
  CHECK(files == std::vector<std::string>{"", "/etc/o.json"});
  CHECK_THAT(fixture.operators.audit_lines(),
             Catch::StartsWith("reload-configuration ") && Catch::Contains("Triggered via API\nreload-configuration "));
}

TEST_CASE("a configuration that cannot be used is an error that says why") {
  ApiFixture fixture;
  auto asked = reloading(fixture, [](const std::string&) { return std::string("Debug: expected true or false"); });
  const auto answer = asked.get("/api/reload-configuration");
  CHECK(answer.status == 500);
  CHECK(answer.body ==
        R"({"Code":"ERROR","Message":"Configuration not reloaded: Debug: expected true or false","Details":null})");
  CHECK(fixture.operators.audit_lines().empty());
}
