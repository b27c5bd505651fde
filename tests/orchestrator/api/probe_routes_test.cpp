// Routes for probes and for monitoring.
#include "api/legacy/probe_routes.hpp"

#include "catch.hpp"
#include "routed_answer.hpp"

using Catch::Matchers::Contains;
using namespace orchestrator;
using orchestrator::http::AuthenticationMethod;

namespace {

struct Node {
  api::NodeReadiness readiness;
  bool leads = true;

  Answer get(const std::string& path, const http::AuthenticationPolicy& policy = {}) const {
    http::Router router;
    api::add_probe_routes(router, "/orc", {[this] { return readiness; }, [this] { return leads; }});
    api::add_metrics_pages(router, "/orc", {[] { return "a 1\n"; }, [] { return "{}"; }});
    http::Application application(std::move(router), policy, {});
    http::Request request;
    request.method = http::Method::get;
    request.path = path;
    boost::asio::io_context loop;
    auto answered = boost::asio::co_spawn(loop, application.handle(std::move(request)), boost::asio::use_future);
    loop.run();
    const auto response = answered.get();
    return {response.status, response.body, response.content_type};
  }
};

}  // namespace

TEST_CASE("the status tells probes whether the node lives, is ready and leads") {
  Node node;
  for (const std::string base : {"/orc/health/", "/orc/api/health/"}) {
    for (const std::string what : {"live", "ready", "leader"}) {
      CAPTURE(base, what);
      CHECK(node.get(base + what).status == 200);
      CHECK(node.get(base + what).body == "{\"status\":\"ok\"}\n");
    }
  }
  node.readiness = {false, "no leader is known"};
  node.leads = false;
  CHECK(node.get("/orc/health/live").status == 200);
  CHECK(node.get("/orc/health/ready").status == 503);
  CHECK(node.get("/orc/health/ready").body == "{\"status\":\"unavailable\",\"reason\":\"no leader is known\"}\n");
  CHECK(node.get("/orc/health/leader").status == 503);
}

TEST_CASE("probes need no password, and everything else does") {
  http::AuthenticationPolicy policy;
  policy.method = AuthenticationMethod::basic;
  policy.user = "admin";
  policy.password = "secret";
  const Node node;
  CHECK(node.get("/orc/health/live", policy).status == 200);
  CHECK(node.get("/orc/health/ready", policy).status == 200);
  CHECK(node.get("/orc/health/leader", policy).status == 200);
  CHECK(node.get("/orc/metrics", policy).status == 401);
  CHECK(node.get("/orc/debug/metrics", policy).status == 401);
  CHECK(node.get("/orc/health/other", policy).status == 401);
}

TEST_CASE("metrics have the types that those who read them expect") {
  const Node node;
  CHECK(node.get("/orc/metrics").content_type == "text/plain; version=0.0.4; charset=utf-8");
  CHECK(node.get("/orc/metrics").body == "a 1\n");
  CHECK_THAT(node.get("/orc/debug/metrics").content_type, Contains("application/json"));
}
