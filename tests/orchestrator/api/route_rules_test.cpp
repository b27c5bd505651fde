// Walks the route table with every kind of caller.
#include <unistd.h>

#include <map>
#include <set>
#include <string>

#include "api_fixture.hpp"
#include "catch.hpp"

namespace {

namespace web_server = orchestrator::http;
using Catch::Matchers::Contains;
using web_server::UserRole;

web_server::Headers header(const std::string& name, const std::string& value) {
  web_server::Headers headers;
  headers.add(name, value);
  return headers;
}

web_server::Headers new_token(ApiFixture& fixture, const std::string& query) {
  const auto token = value_of(fixture.get("/api/create-api-token?" + query).body, "Details");
  REQUIRE(token.starts_with("orc_"));
  return header("Authorization", "Bearer " + token);
}

// The route's path with values that concern the cluster shop.
std::string sample_target(const std::string& pattern) {
  const std::map<std::string, std::string> values{{":host", "db1"}, {":promotionRule", "prefer"}, {":duration", "1h"}};
  std::string target;
  for (std::size_t at = 1; at < pattern.size();) {
    const auto end = std::min(pattern.find('/', at), pattern.size());
    auto segment = pattern.substr(at, end - at);
    if (segment.starts_with(':')) {
      segment = values.contains(segment)          ? values.at(segment)
                : segment.starts_with(":cluster") ? "shop"
                : segment.ends_with("Host")       ? "db2"
                : segment.ends_with("ort")        ? "3306"
                                                  : "1";
    }
    target += "/" + segment;
    at = end + 1;
  }
  return target + (pattern.ends_with("api-token") ? "?name=old" : "?tag=a=b&comment=c&alias=d&key=e&store=f");
}

bool is_unauthorized(const Answer& answer) {
  return value_of(answer.body, "Message").starts_with("Unauthorized");
}

}  // namespace

TEST_CASE("every route that acts refuses browsers, HEAD, ReadOnly, and anonymous callers") {
  ApiFixture fixture;
  const auto router = fixture.router();
  for (const auto& route : router.routes()) {
    if (!route.acts()) continue;
    const auto target = sample_target(route.pattern);
    CAPTURE(target);
    fixture.authentication = {};
    CHECK(fixture.get(target, header("Sec-Fetch-Site", "same-site")).status == 403);
    CHECK(fixture.get(target, header("User-Agent", "Mozilla/5.0 (X11; Linux x86_64)")).status == 403);
    CHECK(fixture.get(target, header("Origin", "null")).status == 403);
    CHECK(fixture.head(target).status == (route.handles_head ? 200 : 405));
    fixture.authentication.mutations = web_server::Mutations::refused;
    CHECK(is_unauthorized(fixture.get(target)));
    fixture.authentication = {};
    fixture.authentication.method = web_server::AuthenticationMethod::token;
    CHECK(is_unauthorized(fixture.get(target)));
  }
  CHECK(fixture.operators.audit_lines().empty());
  CHECK(fixture.fleet.calls.empty());
  CHECK(fixture.recoveries.orders.empty());
}

TEST_CASE("by default no route acts for another host or user, and other hosts get only health checks") {
  ApiFixture fixture;
  fixture.authentication.method = web_server::AuthenticationMethod::local;
  const auto router = fixture.router();
  std::set<std::string> public_routes;
  for (const auto& route : router.routes()) {
    if (route.pattern.starts_with("/api/resolve/")) continue;  // it would open a connection
    const auto target = sample_target(route.pattern);
    CAPTURE(target);
    fixture.local_user = ::geteuid() + 1;
    CHECK(is_unauthorized(fixture.get(target)) == (route.least_role() > UserRole::viewer));
    if (route.is_public) {
      public_routes.insert(route.pattern.substr(0, route.pattern.find("/:")));
      continue;
    }
    fixture.local_user = 0;
    CHECK(fixture.get(target, header("X-Forwarded-For", "192.0.2.1")).status == 401);
    fixture.local_user.reset();
    CHECK(fixture.get(target).status == 401);
    CHECK(fixture.get(target, header("Cookie", "access-token=a:b")).status == 401);
    web_server::Headers forged;
    web_server::vouch(forged, "", web_server::Standing::owner);
    CHECK(fixture.get(target, forged).status == 503);
  }
  CHECK(public_routes == std::set<std::string>{"/api/_ping", "/api/health", "/api/lb-check", "/api/leader-check",
                                               "/api/master-check", "/api/raft-health", "/api/replica-check",
                                               "/api/routed-leader-check", "/api/status", "/web/access-token"});
  CHECK(fixture.operators.audit_lines().empty());
  CHECK(fixture.fleet.calls.empty());
  CHECK(fixture.recoveries.orders.empty());
}

TEST_CASE("a token ends with a restore, which may have undone its revocation") {
  ApiFixture fixture;
  const auto earlier = new_token(fixture, "name=earlier&role=viewer");
  CHECK(fixture.get("/api/clusters", earlier).status == 200);
  fixture.restoration = "restored-group";
  CHECK(fixture.get("/api/clusters", earlier).status == 401);
  CHECK(fixture.get("/api/clusters", new_token(fixture, "name=later&role=viewer")).status == 200);
}

TEST_CASE("every route lets in exactly the roles that it declares") {
  for (const auto role : {UserRole::viewer, UserRole::operator_, UserRole::admin}) {
    ApiFixture fixture;
    const auto token = new_token(fixture, "name=a_b&role=" + std::string(role_name(role)));
    fixture.authentication.method = web_server::AuthenticationMethod::multi;
    const auto router = fixture.router();
    for (const auto& route : router.routes()) {
      if (route.pattern.starts_with("/api/resolve/")) continue;  // it would open a connection
      CAPTURE(route.pattern, role_name(role));
      const auto answer = fixture.get(sample_target(route.pattern), token);
      CHECK(answer.status != 401);
      CHECK(is_unauthorized(answer) == (role < route.least_role()));
    }
    for (const auto* path : {"/api/access-token", "/api/api-tokens", "/api/raft-backup", "/api/reelect"}) {
      CHECK(is_unauthorized(fixture.get(path, token)) == (role != UserRole::admin));
    }
  }
}

TEST_CASE("every route that succeeds writes the audit entry that it declares") {
  const auto router = ApiFixture().router();
  std::size_t audited = 0;
  for (const auto& route : router.routes()) {
    if (!route.acts() || route.audit.empty()) continue;
    CAPTURE(route.pattern);
    ApiFixture fixture;
    fixture.get("/api/begin-downtime/db1/3306/ann/disk");
    fixture.get("/api/begin-maintenance/db1/3306/ann/disk");
    static_cast<void>(new_token(fixture, "name=old&role=viewer"));
    const auto token = new_token(fixture, "name=root&role=admin");
    if (fixture.get(sample_target(route.pattern), token).status != 200) continue;
    const auto entry = fixture.operators.state().audit({}).value().front();
    CHECK(entry.type == route.audit);
    CHECK(entry.actor == "token:root");
    ++audited;
  }
  CHECK(audited >= 30);
}

TEST_CASE("a token with a cluster pattern reaches no other cluster") {
  ApiFixture fixture;
  const auto other = new_token(fixture, "name=other&role=admin&clusters=sho|other1.*");
  const auto shop = new_token(fixture, "name=shop&role=operator&clusters=shop");
  const auto router = fixture.router();
  for (const auto& route : router.routes()) {
    if (route.scope == web_server::Scope::node) continue;
    CAPTURE(route.pattern);
    const bool takes_list =
        route.pattern == "/api/drain" || route.pattern == "/api/undrain" || route.pattern == "/api/retire";
    const auto target = takes_list ? route.pattern + "?instances=db2:3306" : sample_target(route.pattern);
    CHECK(is_unauthorized(fixture.get(target, other)));
  }
  CHECK(fixture.get("/api/tag/db2/3306/a/b", shop).status == 200);
  CHECK(fixture.get("/api/cluster/shop", shop).status == 200);
  CHECK(fixture.get("/api/leader-check", shop).status == 200);
  for (const auto* path : {"/api/force-master-takeover/shop/other1/3306", "/api/discover/db9/3306",
                           "/api/set-cluster-alias/shop?alias=blog", "/api/disable-global-recoveries"}) {
    CHECK(is_unauthorized(fixture.get(path, shop)));
  }
}

TEST_CASE("no route that reads shows another cluster to a token with a cluster pattern") {
  ApiFixture fixture;
  for (const std::string path :
       {"tag/other1/3306/a/b", "begin-downtime/other1/3306/ann/disk", "begin-maintenance/other1/3306/ann/disk",
        "submit-pool-instances/1?instances=other1"}) {
    REQUIRE(fixture.get("/api/" + path).status == 200);
  }
  const auto shop = new_token(fixture, "name=shop&role=operator&clusters=shop");
  const auto router = fixture.router();
  for (const auto& route : router.routes()) {
    if (route.acts() || route.pattern.starts_with("/api/resolve/")) continue;  // that would open a connection
    for (const std::string query : {"", "&cluster=other1&instance=other1:3306&s=other"}) {
      CAPTURE(route.pattern, query);
      CHECK_THAT(fixture.get(sample_target(route.pattern) + query, shop).body, !Contains("other1.example.com"));
    }
  }
}

TEST_CASE("an API token is stored as a digest, expires, and can be revoked") {
  ApiFixture fixture;
  const auto token = new_token(fixture, "name=ci&role=viewer&duration=1h");
  const std::string text(token.find("Authorization").value());
  CHECK_THAT(fixture.operators.state().value_of("api-token/ci").value().value(),
             !Contains(text.substr(text.size() - 64)));
  CHECK_THAT(fixture.get("/api/api-tokens").body, Contains(R"([{"Name":"ci","Role":"viewer","Clusters":"",)"));
  CHECK(fixture.get("/api/clusters", token).status == 200);
  CHECK(fixture.get("/api/clusters", header("Authorization", text + "0")).status == 401);
  CHECK(fixture.get("/api/clusters", header("Authorization", "Bearer of-a-proxy")).status == 200);
  for (const std::string query :
       {"name=ci&role=admin", "name=a/b&role=admin", "name=a", "name=a&role=admin&clusters=(",
        "name=a&role=admin&clusters=", "name=a&role=admin&cluster=shop", "name=a&role=admin&duration=0s"}) {
    CHECK(fixture.get("/api/create-api-token?" + query).status == 500);
  }
  fixture.now += std::chrono::hours(1);
  CHECK(fixture.get("/api/clusters", token).status == 401);
  fixture.now = sample::now;
  CHECK(fixture.get("/api/revoke-api-token?name=ci").status == 200);
  CHECK(fixture.get("/api/clusters", token).status == 401);
  CHECK(fixture.get("/api/revoke-api-token?name=ci").status == 500);
}

TEST_CASE("a proxy's groups decide the role") {
  ApiFixture fixture;
  fixture.authentication.method = web_server::AuthenticationMethod::proxy;
  fixture.authentication.groups_header = "X-Groups";
  fixture.authentication.admin_groups = {"root"};
  fixture.authentication.operator_groups = {"dba"};
  const auto may = [&](const std::string& groups, const char* path) {
    auto headers = header("X-Forwarded-User", "ann");
    headers.add("X-Groups", groups);
    return fixture.get(path, headers).status == 200;
  };
  CHECK(may("staff", "/api/clusters"));
  CHECK_FALSE(may("staff,dbas", "/api/tag/db1/3306/a/b"));
  CHECK(may("staff, dba", "/api/tag/db1/3306/a/b"));
  CHECK_FALSE(may("staff, dba", "/api/api-tokens"));
  CHECK(may("dba,root", "/api/api-tokens"));
}

TEST_CASE("what could change the target or the effect is not guessed") {
  ApiFixture fixture;
  for (const std::string path : {"force-master-failover/b1", "force-master-takeover/b1/db2/3306", "forget-cluster/b1",
                                 "set-cluster-alias/b1?alias=x", "forget/db2/3306?dry-run=true",
                                 "forget/db2/3306?dry-rum=1", "force-master-failover/shop?noop=true",
                                 "force-master-failover/shop?candidate=db2", "recover/db1/3306?skipProcess=true"}) {
    CAPTURE(path);
    CHECK(fixture.get("/api/" + path).status == 500);
  }
  CHECK(fixture.get("/api/tag/db1/3306?tag=" + std::string(1025, 'x')).status == 500);
  CHECK(fixture.get("/api/begin-downtime/db1/3306/ann/" + std::string(4097, 'x')).status == 500);
  CHECK(fixture.operators.audit_lines().empty());
  CHECK(fixture.get("/api/cluster/b1").status == 200);
  fixture.get("/api/force-master-failover/db2?ticket=7");
  CHECK(fixture.recoveries.orders.size() == 1);
  CHECK_THAT(fixture.get("/api/set-cluster-alias/other1?alias=shop").body,
             Contains("taken from cluster db1.example.com:3306"));
}
