// What pages may ask and do, over the real routes and a real state.
#include "api/v3/api_v3.hpp"

#include <boost/json/parse.hpp>
#include <set>
#include <string>

#include "api/legacy/routes_events.hpp"
#include "api_fixture.hpp"
#include "catch.hpp"

using namespace orchestrator;
using Catch::Matchers::Contains;

namespace {

struct Sent {
  std::string body = "{}";
  std::string type = "application/json";
  std::string site{};
  http::Method method = http::Method::post;
  http::Headers headers{};
};

http::Response send(ApiFixture& fixture, const std::string& path, const Sent& sent) {
  auto router = fixture.router();
  web::add_api_v3(router, fixture.services(), fixture.paths);
  auto hooks = fixture.hooks();
  hooks.problems_below = "/api/v3/";
  http::Application application(std::move(router), fixture.authentication, hooks);
  http::Request request;
  request.method = sent.method;
  const auto target = http::parse_target("/api/v3/" + path).value();
  request.path = target.path;
  request.query = target.query;
  request.body = sent.body;
  request.headers = sent.headers;
  request.headers.add("Content-Type", sent.type);
  if (!sent.site.empty()) request.headers.add("Sec-Fetch-Site", sent.site);
  boost::asio::io_context loop;
  auto answered = boost::asio::co_spawn(loop, application.handle(std::move(request)), boost::asio::use_future);
  loop.run();
  return answered.get();
}

http::Response get(ApiFixture& fixture, const std::string& path) {
  return send(fixture, path, {.method = http::Method::get});
}

// "/api/v3/a/:b" as OpenAPI writes it: "/a/{b}".
std::string documented_path(const std::string& pattern) {
  auto path = pattern.substr(std::string_view("/api/v3").size());
  for (auto at = path.find(':'); at != std::string::npos; at = path.find(':')) {
    path[at] = '{';
    path.insert(std::min(path.find('/', at), path.size()), "}");
  }
  return path;
}

const auto now = std::chrono::time_point_cast<state::Time::duration>(sample::now);
constexpr auto begin = "instances/db1.example.com/3306/begin-downtime";
const std::string words = R"({"owner":"Ann O'Nym","reason":"disk / controller","duration":"1h"})";

}  // namespace

TEST_CASE("a page begins and ends a downtime") {
  ApiFixture fixture;
  const auto begun = send(fixture, begin, {.body = words, .site = "same-origin"});
  CHECK(begun.status == 200);
  const auto& downtimes = fixture.operators.annotations()->downtimes;
  REQUIRE(downtimes.size() == 1);
  CHECK(downtimes.begin()->second.owner == "Ann O'Nym");
  CHECK(downtimes.begin()->second.reason == "disk / controller");
  CHECK(send(fixture, "instances/db1.example.com/3306/end-downtime", {}).status == 200);
  CHECK(fixture.operators.annotations()->downtimes.empty());
}

TEST_CASE("an operation gets its options from the body, and an unknown one changes nothing") {
  struct Port final : NoOperations {
    boost::asio::awaitable<topology::Result<topology::supervisor::OperationResult>> run(
        topology::operations::Request request, api::RunMode mode) override {
      asked += request.operation + " " + request.value + (mode == api::RunMode::dry_run ? " dry" : "");
      topology::supervisor::OperationResult result;
      result.report.end = topology::operations::End::done;
      co_return result;
    }
    std::string asked;
  } port;
  ApiFixture fixture;
  fixture.operations = &port;
  constexpr auto delay = "operations/delay-replication/db2.example.com/3306";
  CHECK(send(fixture, delay, {.body = R"({"value":"60","dryrun":true})"}).status == 400);
  CHECK(send(fixture, "operations/nonsense/db2.example.com/3306", {}).status == 404);
  CHECK(send(fixture, delay, {.body = R"({"value":"60","dryRun":true})"}).status == 200);
  CHECK(port.asked == "delay-replication 60 dry");

  constexpr auto takeover = "operations/graceful-master-takeover-auto/db1.example.com/3306";
  port.asked.clear();
  CHECK(send(fixture, takeover, {.body = R"({"expectedMaster":"db2.example.com:3306"})"}).status == 422);
  CHECK(port.asked.empty());
  CHECK(send(fixture, takeover, {.body = R"({"expectedMaster":"db1.example.com:3306"})"}).status == 200);
  CHECK(port.asked == "graceful-master-takeover-auto ");

  const auto token = boost::json::parse(fixture.get("/api/create-api-token?name=a&role=operator&clusters=other").body);
  port.asked.clear();
  Sent foreign;
  foreign.headers.add("Authorization", "Bearer " + std::string(token.at("Details").as_string()));
  CHECK(send(fixture, "switchover/db2.example.com:3306", foreign).status == 403);
  CHECK(send(fixture, "switchover/db2.example.com:3306", {.body = R"({"dryRun":true})"}).status == 200);
  CHECK(port.asked == "graceful-master-takeover-auto  dry");

  // A confirmed dry run applies only to the topology that it was made for.
  const auto dry_run = boost::json::parse(send(fixture, delay, {.body = R"({"value":"60","dryRun":true})"}).body);
  const Sent confirmed{.body = R"({"value":"60","expectedTopology":")" +
                               std::string(dry_run.at("topology").as_string()) + "\"}"};
  CHECK(send(fixture, delay, confirmed).status == 200);
  topology::TopologyInputs inputs;
  for (const auto& node : fixture.fleet.known->nodes()) {
    auto observation = std::make_shared<topology::Observation>(*node.observation);
    observation->check.last_check_valid &= node.key().hostname != "db1.example.com";
    inputs.observations.push_back(std::move(observation));
  }
  fixture.fleet.known = std::make_shared<const topology::Topology>(topology::Topology::build(inputs));
  port.asked.clear();
  CHECK(send(fixture, delay, confirmed).status == 409);
  CHECK(port.asked.empty());
}

TEST_CASE("a page acknowledges a recovery") {
  ApiFixture fixture;
  fixture.operators.propose(
      {state::ClaimRecovery{{.uid = "one", .key = {"db1", 3306}, .cluster_id = "c", .started_at = now}, {}, true}});
  CHECK(send(fixture, "recoveries/one/acknowledge", {.body = R"({"comment":"a cable"})"}).status == 200);
  const auto recovery = fixture.operators.state().recoveries({.uid = "one"}).value().front();
  CHECK(recovery.acknowledgement.comment == "a cable");
  CHECK(fixture.operators.state().audit({}).value().front().cluster_id == "c");
}

TEST_CASE("the options of a recovery are booleans in the body") {
  ApiFixture fixture;
  const std::string path = "clusters/db1.example.com:3306/take-over";
  const std::string candidate = R"({"designatedHost":"db2.example.com","designatedPort":"3306",)";
  CHECK(send(fixture, path, {.body = candidate + R"("force":"yes"})"}).status == 400);
  CHECK_THAT(send(fixture, path, {.body = candidate + R"("dry-run":true})"}).body, Contains("Unknown field dry-run"));
  CHECK(fixture.recoveries.orders.empty());
  static_cast<void>(send(fixture, path, {.body = candidate + R"("force":true,"dryRun":true})"}));
  const auto& order = fixture.recoveries.orders.at(0);
  CHECK(order.candidate == topology::InstanceKey{"db2.example.com", 3306});
  CHECK(order.force);
  CHECK(order.dry_run);
  CHECK_FALSE(order.accept_data_loss);
}

TEST_CASE("what another site's page could send does nothing") {
  ApiFixture fixture;
  CHECK(send(fixture, begin, {.body = words, .site = "cross-site"}).status == 403);
  CHECK(send(fixture, begin, {.body = words, .type = "text/plain"}).status == 415);
  CHECK(send(fixture, begin, {.body = words, .type = "application/x-www-form-urlencoded"}).status == 415);
  const auto got = send(fixture, begin, {.body = words, .method = http::Method::get});
  CHECK(got.status == 405);
  CHECK(got.headers.find("Allow") == "POST");
  CHECK(fixture.operators.annotations()->downtimes.empty());
}

TEST_CASE("a body that lacks something is refused with the names of its texts") {
  ApiFixture fixture;
  for (const std::string body : {"", "[]", "{", R"({"owner":"me","reason":"","duration":"1h"})", R"({"owner":1})"}) {
    CAPTURE(body);
    const auto answer = send(fixture, begin, {.body = body});
    CHECK(answer.status == 400);
    CHECK(answer.content_type == "application/problem+json");
    CHECK_THAT(answer.body, Contains("owner, reason, duration"));
  }
}

TEST_CASE("a token gets 403 and the reason outside its clusters and its role") {
  ApiFixture fixture;
  const auto known = fixture.fleet.topology();
  for (const std::string name : {"shop", "other1"}) {
    const auto& id = known->cluster(known->find_cluster(name).value()).id;
    fixture.operators.propose({state::ClaimRecovery{{.uid = name, .key = {name, 3306}, .cluster_id = id}, {}, true}});
  }
  const auto created = fixture.get("/api/create-api-token?name=a&role=operator&clusters=shop");
  http::Headers token;
  token.add("Authorization", "Bearer " + value_of(created.body, "Details"));
  const Sent reading{.method = http::Method::get, .headers = token};
  const Sent acting{.body = R"({"comment":"seen"})", .headers = token};
  for (const std::string name : {"shop", "other1", "unknown"}) {
    CAPTURE(name);
    const unsigned status = name == "shop" ? 200 : 403;
    CHECK(send(fixture, "clusters/" + name + "/explanation", reading).status == status);
    CHECK(send(fixture, "clusters/" + name + "/history", reading).status == status);
    CHECK(send(fixture, "recoveries/" + name + "/steps", reading).status == status);
    CHECK(send(fixture, "recoveries/" + name + "/acknowledge", acting).status == status);
  }
  for (const std::string id : {"1", "2", "0", "x"}) {
    CHECK((fixture.get("/api/audit-recovery/id/" + id, token).status == 200) == (id == "1"));
    CHECK((fixture.get("/api/ack-recovery/" + id + "?comment=seen", token).status == 200) == (id == "1"));
  }
  CHECK_THAT(send(fixture, "group/members/a/lead", acting).body, Contains("needs the role admin"));
}

TEST_CASE("who may not change anything is refused") {
  ApiFixture fixture;
  fixture.authentication.mutations = http::Mutations::refused;
  fixture.settings.mutations = http::Mutations::refused;
  CHECK(get(fixture, "caller").body == R"({"user":"","mayChange":false,"mayRead":true,"mayAdminister":false,)"
                                       R"("method":"none","isServerReadOnly":true})");
  CHECK(get(fixture, "hooks").status == 403);
  CHECK(send(fixture, "instances/db1.example.com/3306/tag", {.body = R"({"tag":"a"})"}).status == 403);
  CHECK_THAT(send(fixture, begin, {.body = words}).body, Contains("Unauthorized"));
  CHECK(fixture.operators.annotations()->downtimes.empty());
}

TEST_CASE("openapi.json has exactly the routes that there are, each with its method") {
  ApiFixture fixture;
  auto router = fixture.router();
  web::add_api_v3(router, fixture.services(), fixture.paths);
  static_cast<void>(api::add_event_routes(router, fixture.services(), ""));
  std::set<std::string> served;
  for (const auto& route : router.routes()) {
    if (!route.pattern.starts_with("/api/v3/")) continue;
    served.insert((route.effect == http::Effect::writes ? "post " : "get ") + documented_path(route.pattern));
  }
  std::set<std::string> described;
  const auto document = boost::json::parse(get(fixture, "openapi.json").body);
  for (const auto& path : document.at("paths").as_object()) {
    for (const auto& method : path.value().as_object())
      described.insert(std::string(method.key()) + " " + std::string(path.key()));
  }
  CHECK(served == described);
}

TEST_CASE("every error is a problem with a status that tells its kind") {
  ApiFixture fixture;
  const auto status_of = [](const http::Response& answer) {
    CHECK(answer.content_type == "application/problem+json");
    return answer.status;
  };
  CHECK(status_of(get(fixture, "nonsense")) == 404);
  CHECK(status_of(get(fixture, "clusters/nonsense/instances")) == 404);
  CHECK(status_of(get(fixture, "clusters/nonsense/history")) == 404);
  CHECK(status_of(get(fixture, "recoveries/nonsense/candidates")) == 404);
  CHECK(status_of(get(fixture, "audit?size=10001")) == 400);
  CHECK(status_of(get(fixture, "audit?since=-1")) == 400);
  CHECK(status_of(send(fixture, "clusters", {})) == 405);
  CHECK(status_of(send(fixture, begin, {.body = R"({"owner":"me","reason":"r","duration":"long"})"})) == 422);
  fixture.authentication.method = http::AuthenticationMethod::basic;
  fixture.authentication.user = "ann";
  const auto anonymous = get(fixture, "clusters");
  CHECK(status_of(anonymous) == 401);
  CHECK(anonymous.headers.find("WWW-Authenticate"));
}

TEST_CASE("audit lines are found by text, instance and time") {
  ApiFixture fixture;
  const auto at = [](int seconds) { return state::Time(std::chrono::seconds(seconds)); };
  fixture.operators.propose(
      {state::RecordAudit{{.at = at(100), .type = "tag", .key = {"a", 1}, .message = "100% 'full'"}},
       state::RecordAudit{{.at = at(200), .type = "forget", .key = {"b", 1}, .cluster_name = "shop"}}});
  const auto types = [&](const std::string& query) {
    std::string found;
    const auto lines = boost::json::parse(get(fixture, "audit?" + query).body);
    for (const auto& line : lines.as_array()) found += std::string(line.at("AuditType").as_string()) + " ";
    return found;
  };
  CHECK(types("") == "forget tag ");
  CHECK(types("text=%25") == "tag ");
  CHECK(types("text='full'") == "tag ");
  CHECK(types("text=sho") == "forget ");
  CHECK(types("instance=a:1") == "tag ");
  CHECK(types("since=200") == "forget ");
  CHECK(types("until=200") == "tag ");
  CHECK(types("size=1&page=1") == "tag ");
  CHECK(types("text=sho&until=200").empty());
}

TEST_CASE("a token reads the audit of its own clusters only") {
  ApiFixture fixture;
  const auto known = fixture.fleet.topology();
  const auto& shop = known->cluster(known->find_cluster("shop").value());
  fixture.operators.propose(
      {state::RecordAudit{{.type = "own", .cluster_name = "old-master:3306", .cluster_id = shop.id}},
       state::RecordAudit{{.type = "same-master", .cluster_name = shop.name, .cluster_id = "another"}},
       state::RecordAudit{{.type = "no-cluster"}}});
  REQUIRE(fixture.get("/api/tag/other1/3306/a/b").status == 200);
  const auto created = fixture.get("/api/create-api-token?name=a&role=viewer&clusters=shop");
  Sent reading{.method = http::Method::get};
  reading.headers.add("Authorization", "Bearer " + value_of(created.body, "Details"));

  const auto lines = boost::json::parse(send(fixture, "audit?cluster=shop", reading).body).as_array();
  REQUIRE(lines.size() == 1);
  CHECK(lines.front().at("AuditType") == "own");
  CHECK(send(fixture, "audit?cluster=shop&instance=other1:3306", reading).body == "[]");
  for (const std::string query : {"", "?cluster=", "?cluster=other1", "?cluster=unknown", "?instance=other1:3306"}) {
    CAPTURE(query);
    CHECK(send(fixture, "audit" + query, reading).status == 403);
  }
  CHECK_THAT(fixture.get("/api/audit?cluster=shop", reading.headers).body, Contains("Unauthorized"));
}

TEST_CASE("audit lines name the user") {
  ApiFixture fixture;
  fixture.authentication.method = http::AuthenticationMethod::proxy;
  Sent sent;
  sent.headers.add("X-Forwarded-User", "ann");
  const std::string db1 = "instances/db1.example.com/3306/";
  const std::vector<std::pair<std::string, std::string>> actions{
      {db1 + "begin-downtime", R"({"owner":"bob","reason":"r","duration":"1h"})"},
      {db1 + "end-downtime", "{}"},
      {db1 + "begin-maintenance", R"({"owner":"bob","reason":"r"})"},
      {db1 + "end-maintenance", "{}"},
      {db1 + "tag", R"({"tag":"t"})"},
      {db1 + "set-promotion-rule", R"({"promotionRule":"prefer"})"},
      {"clusters/db1.example.com:3306/set-alias", R"({"alias":"a"})"},
      {"automation/disable", "{}"},
      {"automation/enable", "{}"},
      {"group/members/node2/remove", "{}"},
      {db1 + "forget", "{}"}};
  std::size_t lines = 0;
  for (const auto& [action, body] : actions) {
    CAPTURE(action);
    sent.body = body;
    CHECK(send(fixture, action, sent).status == 200);
    CHECK(boost::json::parse(get(fixture, "audit?actor=ann").body).as_array().size() == ++lines);
  }
  CHECK(get(fixture, "audit?actor=bob").body == "[]");
  CHECK_THAT(get(fixture, "audit?cluster=db1.example.com:3306").body,
             Contains("set-cluster-alias") && !Contains("raft"));
  CHECK_THAT(fixture.get("/api/audit").body, !Contains("Actor"));
}

TEST_CASE("a user's name that is no UTF-8 keeps no action from being done") {
  ApiFixture fixture;
  fixture.authentication.method = http::AuthenticationMethod::proxy;
  Sent sent{.body = words};
  sent.headers.add("X-Forwarded-User", "Ren\xe9");
  CHECK(send(fixture, begin, sent).status == 200);
  CHECK(fixture.operators.annotations()->downtimes.size() == 1);
}

TEST_CASE("an access token logs its owner in, once, and not from another site") {
  ApiFixture fixture;
  fixture.authentication.method = http::AuthenticationMethod::token;
  fixture.operators.propose({state::AddAccessToken{{.public_token = "open", .owner = "ann", .generated_at = now}}});
  const std::string body = R"({"publicToken":"open"})";
  CHECK(send(fixture, "login", {}).status == 400);
  CHECK(send(fixture, "login", {.body = R"({"publicToken":"guess"})"}).status == 422);
  CHECK(send(fixture, "login", {.body = body, .site = "cross-site"}).status == 403);
  const std::string cookie(send(fixture, "login", {.body = body}).headers.find("Set-Cookie").value_or(""));
  CHECK_THAT(cookie, Contains("HttpOnly; SameSite=Strict"));
  CHECK(send(fixture, "login", {.body = body}).status == 422);

  Sent logged_in{.method = http::Method::get};
  logged_in.headers.add("Cookie", cookie.substr(0, cookie.find(';')));
  CHECK_THAT(send(fixture, "caller", logged_in).body, Contains(R"("user":"ann","mayChange":true)"));
  CHECK_FALSE(send(fixture, "logout", {.site = "cross-site"}).headers.find("Set-Cookie"));
  CHECK(send(fixture, "logout", {.headers = logged_in.headers})
            .headers.find("Set-Cookie")
            .value_or("")
            .ends_with("Max-Age=0"));
  CHECK_THAT(send(fixture, "caller", logged_in).body, Contains(R"("user":"","mayChange":false)"));
}

TEST_CASE("the live steps of a recovery follow the recorded ones, and none comes twice") {
  ApiFixture fixture;
  const state::RecoveryStep frozen{.recovery_uid = "one", .at = now, .phase = "done", .message = "frozen"};
  fixture.operators.propose(
      {state::ClaimRecovery{{.uid = "one", .key = {"db1", 3306}, .cluster_id = "c", .started_at = now}, {}, true},
       state::RecordRecoveryStep{frozen}});
  fixture.recoveries.live = {frozen,
                             {.recovery_uid = "one", .at = now, .name = "apply", .phase = "running"},
                             {.recovery_uid = "another", .at = now, .name = "hook", .phase = "running"}};
  fixture.now += std::chrono::seconds(3);
  const auto steps = boost::json::parse(get(fixture, "recoveries/one/steps").body).as_array();
  REQUIRE(steps.size() == 2);
  CHECK(steps[0].at("message") == "frozen");
  CHECK_FALSE(steps[0].as_object().contains("elapsedMilliseconds"));
  CHECK(steps[1].at("name") == "apply");
  CHECK(steps[1].at("elapsedMilliseconds") == 3000);
}
