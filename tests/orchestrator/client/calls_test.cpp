// Client against servers that answer as a test says: cancellation, progress, distance and the members of a report.
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <cstdlib>
#include <sstream>

#include "api/plan_json.hpp"
#include "catch.hpp"
#include "http_server.hpp"
#include "orchestrator/client.hpp"

namespace {

using namespace std::chrono_literals;
using client_test::HttpServer;
using orchestrator::blocking;
using orchestrator::Client;
using orchestrator::ControlErrc;
namespace operations = topology::operations;

std::string answer_with(const operations::Request& request, const operations::Report& report) {
  return client_test::json(R"({"message":"done","report":)" + orchestrator::api::report_json(request, {}, report) +
                           "}");
}

}  // namespace

TEST_CASE("A canceled call ends at once and frees its thread") {
  const HttpServer silent([](const std::string&) { return client_test::Reply(); });
  auto client = Client::create({.urls = silent.url(), .timeout = 1h, .concurrent_calls = 1}).value();
  boost::asio::io_context loop;
  boost::asio::cancellation_signal signal;
  std::error_code code;
  const auto keep_code = [&](const std::exception_ptr&, const orchestrator::ControlResult<void>& result) {
    code = result ? std::error_code() : result.error().error_code();
  };
  boost::asio::co_spawn(loop, client->disable_recoveries(),
                        boost::asio::bind_cancellation_slot(signal.slot(), keep_code));
  loop.poll();
  REQUIRE(silent.wait_for_request());
  signal.emit(boost::asio::cancellation_type::terminal);
  loop.run();
  CHECK(code == ControlErrc::outcome_unknown);
  client.reset();  // waits for the thread
  CHECK(silent.requests().size() == 1);
}

TEST_CASE("A call is abandoned when its loop is destroyed") {
  const HttpServer silent([](const std::string&) { return client_test::Reply(); });
  auto client = Client::create({.urls = silent.url(), .timeout = std::chrono::hours(1)}).value();
  bool has_resumed = false;
  {
    boost::asio::io_context loop;
    boost::asio::co_spawn(loop, client->clusters(), [&](const auto&, const auto&) { has_resumed = true; });
    loop.poll();
    REQUIRE(silent.wait_for_request());
  }
  client.reset();  // waits for the thread
  CHECK_FALSE(has_resumed);
}

TEST_CASE("A client keeps its connection to the leader, until another node leads") {
  std::atomic<int> leader = 0;
  const auto node = [&leader](int number) {
    return [&leader, number](const std::string& request, std::size_t /*count*/) {
      const bool is_check = request.find("/leader-check ") != std::string::npos;
      return test::Reply{client_test::reply(is_check && leader != number ? "404 Not Found" : "200 OK", "[]")};
    };
  };
  const test::ScriptedServer first(node(0));
  const test::ScriptedServer second(node(1));
  const auto client = Client::create({.urls = first.url() + " " + second.url()}).value();
  for (int call = 0; call < 50; ++call) REQUIRE(blocking(client->clusters()));
  CHECK(first.connections() + second.connections() < 10);
  leader = 1;
  CHECK(blocking(client->leader()).value() == second.url() + "/api");
}

TEST_CASE("Only a reading call is repeated when a kept connection ends") {
  const test::ScriptedServer node([](const std::string& /*request*/, std::size_t count) {
    return count % 2 == 0 ? test::Reply{"", test::Reply::Then::close} : test::Reply{client_test::json("[]")};
  });
  const auto client = Client::create({.urls = node.url()}).value();
  REQUIRE(blocking(client->clusters()));
  CHECK(blocking(client->clusters()));
  CHECK(is_outcome_unknown(blocking(client->disable_recoveries()).error()));
  CHECK(node.requests().size() == 4);
}

TEST_CASE("A node that misses the limit of the leader check is asked again") {
  std::atomic<int> checks = 0;
  const HttpServer distant([&](const std::string& target) {
    return target.ends_with("leader-check") && ++checks <= 2 ? client_test::Reply() : client_test::json("[]");
  });
  const client_test::ClosedPort dead;
  CHECK(blocking(Client::create({.urls = dead.url() + " " + distant.url()}).value()->clusters()));
}

TEST_CASE("A report keeps its members on the way from the leader") {
  const auto request = operations::rebuild({"db2", 3306});
  operations::Report sent{.end = operations::End::done};
  sent.error = {topology::Errc::unsafe, "it has diverged", 1236, topology::info(topology::Refusal::data_loss).name};
  sent.replicas = {{{"db3", 3306}, {"db1", 3306}, "by GTID", "", true}};
  sent.extra_transactions = 7;
  sent.refusal_kind = operations::RefusalKind::unsafe;
  sent.saved_to = "/var/lib/orchestrator/db2.sql";
  sent.method = operations::RebuildMethod::rewind;
  sent.loses_data = true;
  sent.steps = {{.message = "first"}, {.message = "second"}};
  const HttpServer leader([&](const std::string&) { return answer_with(request, sent); });

  std::vector<std::string> steps;
  const auto keep_step = [&](const topology::recovery::StepReport& step) { steps.push_back(step.message); };
  const auto got = blocking(Client::create({.urls = leader.url()}).value()->run(request, keep_step)).value();
  CHECK_THAT(answer_with(request, sent), Catch::Contains(R"("Cause":{"Code":"unsafe",)"));
  CHECK(got.error == sent.error);
  CHECK(got.replicas.at(0).is_connected);
  CHECK(got.extra_transactions == 7);
  CHECK(got.refusal_kind == sent.refusal_kind);
  CHECK(got.saved_to == sent.saved_to);
  CHECK(got.method == sent.method);
  CHECK(got.loses_data);
  CHECK(steps == std::vector<std::string>{"first", "second"});
}

TEST_CASE("Only the steps of the caller's own operation are shown while it runs") {
  auto own = operations::rebuild({"db2", 3306});
  auto other = own;
  own.tag = "own";
  other.tag = "other";
  const auto running = orchestrator::api::running_json({{other, {{.message = "no"}}}, {own, {{.message = "copying"}}}});
  const HttpServer leader([&](const std::string& target) {
    return target.find("rebuild") == std::string::npos ? client_test::json(running) : client_test::Reply();
  });
  std::vector<std::string> steps;
  const auto keep_step = [&](const topology::recovery::StepReport& step) { steps.push_back(step.message); };
  const auto client = Client::create({.urls = leader.url(), .operation_timeout = 3s}).value();
  CHECK(is_outcome_unknown(blocking(client->run(own, keep_step)).error()));
  CHECK(steps == std::vector<std::string>{"copying"});
}

TEST_CASE("A member of a request that cannot be sent is refused") {
  const client_test::ClosedPort closed;
  auto request = operations::rebuild({"db2", 3306});
  request.donor = {"db3", 3306};
  const auto error = blocking(Client::create({.urls = closed.url()}).value()->run(request)).error();
  CHECK(error.error_code());
  CHECK(error.error_code().message() == "invalid-argument");
  CHECK_THROWS_AS(orchestrator::ControlResult<int>(error).value(), std::system_error);
  CHECK_FALSE(is_retryable(error));
}

TEST_CASE("A raw route returns any answer, and the trace names its node") {
  const HttpServer node([](const std::string& target) {
    return target == "/api/clusters-info"  ? client_test::json(R"([{"ClusterAlias": "shop"}])")
           : target == "/api/hang%20up"    ? client_test::Reply("")
           : target == "/api/leader-check" ? client_test::json("")
                                           : client_test::reply("404 Not Found", "");
  });
  const client_test::ClosedPort dead;
  orchestrator::ClientOptions options{.urls = dead.url() + " " + node.url()};
  std::string traced;
  options.trace = [&](const orchestrator::client::RequestTrace& request) { traced = request.node; };
  const auto client = Client::create(options).value();
  const auto answer = blocking(client->get("clusters-info")).value();
  CHECK(traced == node.url() + "/api");
  CHECK(orchestrator::parse_result<std::vector<topology::ClusterInfo>>(answer.body).value().at(0).alias == "shop");
  CHECK_FALSE(orchestrator::parse_result<orchestrator::GroupSummary>(answer.body));
  CHECK(blocking(client->get("nothing")).value().status == 404);
  CHECK(is_outcome_unknown(blocking(client->get("hang up")).error()));

  options.only_node = blocking(client->leader()).value();
  const auto before = node.requests().size();
  CHECK(blocking(Client::create(options).value()->clusters()));
  CHECK(node.requests().size() == before + 1);
  options.only_node = "http://elsewhere/api";
  CHECK_FALSE(Client::create(options));
  CHECK_FALSE(Client::create({.urls = node.url(), .header = "X-User: a\r\nAuthorization: b"}));
}

TEST_CASE("The options of a client are read from the variables of client.env") {
  ::setenv("ORCHESTRATOR_API", "https://a:3000/api https://b:3000/api", 1);
  ::setenv("ORCHESTRATOR_AUTH_PASSWORD", "secret", 1);
  ::unsetenv("ORCHESTRATOR_TOKEN");
  const auto options = orchestrator::ClientOptions::from_environment();
  CHECK(options.urls == "https://a:3000/api https://b:3000/api");
  CHECK(options.password == "secret");
  CHECK(options.token.empty());
}
