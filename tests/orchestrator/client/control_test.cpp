// The contract of Control, through a Client.
#include <deque>

#include "catch.hpp"
#include "certificates.hpp"
#include "control_contract.hpp"
#include "group_of_servers.hpp"
#include "http_server.hpp"
#include "mariadb_servers.hpp"
#include "orchestrator/client.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"

using namespace control_contract;
using orchestrator::Client;

TEST_CASE("Control is the same through the leader and a follower of an HTTPS group") {
  sandbox::Topology servers(e2e::mariadb_star(3));
  const auto key = [&](std::size_t at) { return InstanceKey{servers[at].host(), servers[at].port()}; };
  const test::Certificate certificate({.alternative_names = "IP:127.0.0.1"});
  const auto ca_file = certificate.certificate_file();
  const auto replication = sandbox::replication_account();
  e2e::GroupOfServers group(2, {{"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                                {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)},
                                {"ReplicationCredentialsQuery",
                                 e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")}});
  group.start();
  auto token = group[0].answer({"-c", "create-api-token", "--name", "tool", "--role", "operator"});
  token.pop_back();
  group.kill_all();
  std::deque<sandbox::Process> nodes;
  std::vector<std::string> urls;
  for (std::size_t at = 0; at < group.size(); ++at) {
    urls.push_back("https://127.0.0.1:" + std::to_string(group.port(at)));
    group[at].configure({{"UseSSL", "true"},
                         {"SSLCertFile", e2e::quoted(ca_file)},
                         {"SSLCAFile", e2e::quoted(ca_file)},
                         {"SSLPrivateKeyFile", e2e::quoted(certificate.key_file())},
                         {"HTTPAdvertise", e2e::quoted(urls.back())}});
    sandbox::ProcessOptions options;
    options.command = {e2e::program("orchestrator"), "-config", group[at].configuration_file().string(), "http"};
    options.log = group[at].directory() / "log";
    options.working_directory = group[at].directory();
    nodes.emplace_back(options);
  }
  const auto connect = [&](const std::string& to, const std::string& with) {
    return Client::create({.urls = to, .token = with, .ca_file = ca_file}).value();
  };
  for (const auto& url : urls) {
    const auto node = connect(url, token);
    REQUIRE(support::wait_until([&] { return kind_of(node->discover(key(0))) == "ok"; }, 30s, 100ms));
    REQUIRE(has_two_replicas(*node, key(0)));
    check_contract(*node, key(0), key(1), key(2));
  }
  const auto both = urls[0] + "," + urls[1];
  CHECK(kind_of(connect(both, token + "x")->disable_recoveries()) == "access-denied");
  CHECK(kind_of(Client::create({.urls = both, .token = token}).value()->topology()) == "unavailable");  // unknown CA

  const e2e::ProgramCall example{{TAKE_OVER_PROGRAM, both, ca_file, servers[0].endpoint(), servers[1].endpoint()},
                                 {{"ORCHESTRATOR_TOKEN", token}},
                                 60s};
  const auto taken = e2e::run(example);
  INFO(taken.output << taken.errors);
  REQUIRE(taken.exit_status == 0);
  CHECK_THAT(taken.output, Catch::Contains("CHANGE MASTER"));
  const auto control = connect(both, token);
  REQUIRE(has_two_replicas(*control, key(1)));
  CHECK_THAT(e2e::run(example).errors, Catch::StartsWith("refused: "));
  CHECK(kind_of(control->acknowledge(blocking(control->recoveries()).value().at(0).uid, "planned")) == "ok");
  const auto takeover = blocking(control->recovery(blocking(control->recoveries()).value().at(0).uid)).value();
  CHECK(takeover.summary.is_acknowledged);
  CHECK_FALSE(takeover.steps.empty());
  CHECK(kind_of(control->tokens()) == "access-denied");
  CHECK(kind_of(control->backup()) == "access-denied");
  CHECK(kind_of(control->create_token({.name = "more", .role = "admin"})) == "access-denied");

  nodes.front().kill();
  CHECK(support::wait_until([&] { return blocking(control->group()).value().leader.empty(); }, 30s));
}

TEST_CASE("A change without a clear answer has an unknown outcome and is sent once") {
  using client_test::reply;
  for (const auto& answer : {std::string(), reply("503 Unavailable", "from a proxy"), reply("200 OK", "<html>"),
                             reply("502 Bad Gateway", R"({"title":"the leader did not answer"})")}) {
    const client_test::HttpServer server([&](const std::string&) { return answer; });
    CHECK(kind_of(Client::create({.urls = server.url()}).value()->disable_recoveries()) == "outcome-unknown");
    CHECK(server.requests().size() == 1);
  }
  const client_test::ClosedPort closed;
  CHECK(kind_of(Client::create({.urls = closed.url(), .timeout = 200ms}).value()->disable_recoveries()) ==
        "unavailable");
  CHECK_FALSE(Client::create({.urls = closed.url(), .token = "two words"}).has_value());
}
