// What every request goes through, over real sockets.
#include "http/application.hpp"

#include "catch.hpp"
#include "gunzip.hpp"
#include "running_server.hpp"
#include "shared/http_encoding.hpp"

using Catch::Matchers::Contains;
using namespace orchestrator::http;

namespace {

Response ok(std::string body) {
  Response response;
  response.body = std::move(body);
  return response;
}

Router sample_router() {
  Router router;
  router.add({"/read/:name", Access::anyone, Effect::reads, SyncHandler([](const RequestContext& context) {
                return ok("read " + context.parameters["name"] + " by " + context.user);
              })});
  router.add({"/write", Access::authorized, Effect::writes,
              AsyncHandler([](RequestContext context) -> boost::asio::awaitable<Response> {
                co_return ok("written by " + context.user);
              })});
  router.add({"/throw", Access::anyone, Effect::reads,
              SyncHandler([](const RequestContext&) -> Response { throw std::runtime_error("no such thing"); })});
  router.add({"/throw-later", Access::anyone, Effect::reads,
              AsyncHandler([](RequestContext) -> boost::asio::awaitable<Response> {
                throw 42;
                co_return Response{};
              })});
  router.add({"/big", Access::anyone, Effect::reads,
              SyncHandler([](const RequestContext&) { return ok(std::string(300'000, 'x')); })});
  return router;
}

// An application behind a server, and its log.
struct Fixture {
  explicit Fixture(AuthenticationPolicy policy = {})
      : application(sample_router(), std::move(policy), hooks()),
        server({}, [this](Request request) { return application.handle(std::move(request)); }) {}

  ApplicationHooks hooks() {
    ApplicationHooks made;
    made.failed = [](const std::string& cause) { return text_response(500, "failed: " + cause); };
    made.token_owner = [](AccessClaim claim) -> boost::asio::awaitable<std::optional<std::string>> {
      if (claim.public_token != "public" || claim.secret != "right") co_return std::nullopt;
      co_return "owner";
    };
    made.log_failure = [this](const std::string& line) { log += line + "\n"; };
    return made;
  }
  std::string ask(const std::string& method_and_path, const std::string& fields = "") {
    RawClient client(server.port());
    client.send(method_and_path + " HTTP/1.1\r\nHost: x\r\n" + fields + "\r\n");
    return client.response();
  }

  std::string log;
  Application application;
  RunningServer server;
};

constexpr const char* as_user = "Authorization: Basic dXNlcjpzZWNyZXQ=\r\n";
constexpr const char* as_readonly = "Authorization: Basic cmVhZG9ubHk6YW55\r\n";

}  // namespace

TEST_CASE("unknown paths are not found and unknown methods not allowed") {
  Fixture fixture;
  const auto missing = fixture.ask("GET /nothing");
  CHECK(status_of(missing) == "HTTP/1.1 404 Not Found");
  CHECK(body_of(missing) == "404 page not found\n");
  CHECK(status_of(fixture.ask("PUT /nothing")) == "HTTP/1.1 405 Method Not Allowed");
  const auto deleted = fixture.ask("DELETE /read/x");
  CHECK(status_of(deleted) == "HTTP/1.1 405 Method Not Allowed");
  CHECK_THAT(deleted, Contains("\r\nAllow: GET, HEAD\r\n"));
  CHECK(status_of(fixture.ask("POST /read/x")) == "HTTP/1.1 405 Method Not Allowed");
  CHECK_THAT(fixture.ask("BREW /write"), Contains("\r\nAllow: GET, POST\r\n"));
}

TEST_CASE("routes that write answer GET and POST alike") {
  Fixture fixture;
  CHECK(body_of(fixture.ask("GET /write")) == "written by ");
  CHECK(body_of(fixture.ask("POST /write")) == "written by ");
}

TEST_CASE("an exception in a handler becomes an answer, a line in the log and a count") {
  Fixture fixture;
  const auto response = fixture.ask("GET /throw");
  CHECK(status_of(response) == "HTTP/1.1 500 Internal Server Error");
  CHECK(body_of(response) == "failed: no such thing\n");
  CHECK(body_of(fixture.ask("GET /throw-later")) == "failed: an exception that is no std::exception\n");
  CHECK(fixture.log ==
        "HTTP request for /throw failed: no such thing\n"
        "HTTP request for /throw-later failed: an exception that is no std::exception\n");
  CHECK(fixture.server.run([&] { return fixture.application.running().empty(); }));
}

TEST_CASE("authentication guards every path, rights only the routes that need them") {
  AuthenticationPolicy policy;
  policy.method = AuthenticationMethod::multi;
  policy.user = "user";
  policy.password = "secret";
  Fixture fixture(policy);
  CHECK(status_of(fixture.ask("GET /nothing")) == "HTTP/1.1 401 Unauthorized");
  CHECK(status_of(fixture.ask("GET /read/x")) == "HTTP/1.1 401 Unauthorized");
  CHECK(body_of(fixture.ask("GET /read/x", as_readonly)) == "read x by readonly");
  CHECK(body_of(fixture.ask("GET /write", as_readonly)) == "Unauthorized\n");
  CHECK(body_of(fixture.ask("GET /write", as_user)) == "written by user");
}

TEST_CASE("large answers are compressed for those who accept it, small ones never") {
  Fixture fixture;
  const auto packed = fixture.ask("GET /big", "Accept-Encoding: gzip, br\r\n");
  CHECK_THAT(packed, Contains("\r\nContent-Encoding: gzip\r\n") && Contains("\r\nVary: Accept-Encoding\r\n"));
  CHECK(body_of(packed).size() < 10'000);
  CHECK(gunzip(body_of(packed)) == std::string(300'000, 'x'));
  const auto plain = fixture.ask("GET /big");
  CHECK(plain.find("Content-Encoding") == std::string::npos);
  CHECK(body_of(plain).size() == 300'000);
  CHECK(fixture.ask("GET /read/x", "Accept-Encoding: gzip\r\n").find("Content-Encoding") == std::string::npos);
}

TEST_CASE("who shows an access token may change things if it is true, and anybody may look") {
  AuthenticationPolicy policy;
  policy.method = AuthenticationMethod::token;
  Fixture fixture(policy);
  CHECK(body_of(fixture.ask("GET /read/x")) == "read x by ");
  CHECK(body_of(fixture.ask("GET /write")) == "Unauthorized\n");
  CHECK(body_of(fixture.ask("GET /write", "Cookie: access-token=public\r\n")) == "Unauthorized\n");
  CHECK(body_of(fixture.ask("GET /write", "Cookie: access-token=public:wrong\r\n")) == "Unauthorized\n");
  CHECK(body_of(fixture.ask("GET /write", "Cookie: access-token=public:right\r\n")) == "written by owner");
  policy.mutations = Mutations::refused;
  Fixture read_only(policy);
  CHECK(body_of(read_only.ask("GET /write", "Cookie: access-token=public:right\r\n")) == "Unauthorized\n");
}

TEST_CASE("ten different wrong passwords block an address, and one repeated password does not") {
  AuthenticationPolicy policy;
  policy.method = AuthenticationMethod::basic;
  policy.user = "user";
  policy.password = "secret";
  Fixture fixture(policy);
  const auto try_password = [&](const std::string& password) {
    return status_of(
        fixture.ask("GET /write", "Authorization: " + orchestrator::basic_authorization("user", password) + "\r\n"));
  };
  for (int at = 0; at < 20; ++at) CHECK(try_password("old") == "HTTP/1.1 401 Unauthorized");
  CHECK(try_password("secret") == "HTTP/1.1 200 OK");
  for (int at = 0; at < 9; ++at) CHECK(try_password(std::to_string(at)) == "HTTP/1.1 401 Unauthorized");
  CHECK_THAT(try_password("secret"), Contains("429"));

  FailedLogins logins;
  const FailedLogins::Time now;
  for (int at = 0; at < 10; ++at) logins.record("a", std::to_string(at), now);
  CHECK(logins.is_blocked("a", now));
  CHECK_FALSE(logins.is_blocked("b", now));
  CHECK_FALSE(logins.is_blocked("a", now + FailedLogins::period));
}

TEST_CASE("a request is admitted by its Host and its credentials before its body is read") {
  AuthenticationPolicy policy;
  policy.method = AuthenticationMethod::multi;
  policy.user = "user";
  policy.allowed_hosts = {"orc.example.com"};
  policy.host_check = AuthenticationPolicy::HostCheck::all;
  Application application(sample_router(), policy, {});
  Request request;
  request.path = "/write";
  const auto admit = [&] {
    boost::asio::io_context loop;
    auto admission = boost::asio::co_spawn(loop, application.admit(request), boost::asio::use_future);
    loop.run();
    return admission.get();
  };
  CHECK(admit().refusal.value().status == 401);
  request.headers.add("Authorization", orchestrator::basic_authorization("readonly", ""));
  for (const auto* host : {"ORC.example.com:3000", "192.0.2.1", "[::1]:3000", "localhost"}) {
    request.host = host;
    CHECK_FALSE(admit().refusal);
    CHECK_FALSE(admit().is_trusted);
  }
  request.host = "orc.example.com.example.net";
  CHECK(admit().refusal.value().status == 403);
}
