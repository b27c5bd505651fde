// Followers reach the leader, or say why they do not.
#include <string>

#include "catch.hpp"
#include "certificates.hpp"
#include "group_of_servers.hpp"
#include "reports.hpp"

using Catch::Matchers::Contains;
using e2e::contains;
using health::eventually;

TEST_CASE("nodes with different values of URLPrefix forward to each other, and followers know the leader's view") {
  e2e::GroupOfServers group(3);
  group.start();
  const auto number = group.follower();
  auto& prefixed = group[number];
  auto& plain = group[(number + 1) % 3];
  const auto hostname = group[group.leader()].answer({"-c", "raft-leader-hostname"});
  CHECK(eventually([&] { return plain.client({"-c", "raft-leader-hostname"}).output == hostname; }));
  const auto healthy_members = [](const e2e::RunningServer& server) {
    const auto body = server.get("health").body;
    const auto begin = body.find("RaftHealthyMembers");
    return body.substr(begin, body.find(']', begin) - begin);
  };
  CHECK(eventually([&] { return healthy_members(plain) == healthy_members(group[group.leader()]); }));

  REQUIRE(prefixed.stop() == 0);
  prefixed.configure({{"URLPrefix", R"("/orc")"}});
  const sandbox::Process process(health::command_of(prefixed));
  const auto ask = [&](const std::string& path) { return health::page(prefixed, "/orc/api/" + path); };
  CHECK(eventually([&] { return ask("disable-global-recoveries").status == 200; }));
  REQUIRE(eventually([&] {
    static_cast<void>(ask("raft-yield/node" + std::to_string(number)));
    return ask("leader-check").status == 200;
  }));
  CHECK(eventually([&] { return plain.get("routed-leader-check").status == 200; }));
  CHECK_THAT(plain.get("check-global-recoveries").body, Contains("disabled"));
  CHECK(health::serves(plain, "orchestrator_raft_failure_tolerance 1"));
  CHECK_THAT(health::doctor(plain).output, Contains("0 errors") && Contains("ok      clock"));
}

TEST_CASE("a leader that does not answer at its HTTPAdvertise is an error on every node") {
  e2e::GroupOfServers group(2);
  const sandbox::PortLease unused;
  e2e::GroupOfServers other_group(1);
  auto uri = "http://127.0.0.1:" + std::to_string(unused.port());
  const bool is_another_node = GENERATE(false, true);
  if (is_another_node) {
    other_group.start();
    uri = other_group[0].url();
  }
  group[0].configure({{"HTTPAdvertise", e2e::quoted(uri)}});
  group[0].start();
  group[1].start();
  REQUIRE(group.let_lead(0));
  for (const std::size_t number : {1U, 0U}) {
    CAPTURE(number, is_another_node);
    CHECK(health::serves(group[number], R"(orchestrator_raft_findings{kind="forwarding"} 1)"));
    const auto examined = health::doctor(group[number]);
    CHECK(examined.exit_status == 1);
    CHECK_THAT(examined.output, Contains("error   group: requests cannot be forwarded to the leader node0") &&
                                    Contains("set HTTPAdvertise on " + group.raft_address(0)) &&
                                    Contains(is_another_node ? other_group.raft_address(0) : "Connection refused"));
  }
  CHECK(contains(group[1].get("raft-status").body, R"("FailureTolerance":null)"));
  CHECK(contains(group[1].get("health").body, R"("RaftHealthyMembers":[])"));
}

TEST_CASE("each cause of failed forwarding has a remedy that removes it") {
  const test::Certificate authority({.name = "authority"});
  const test::Certificate misnamed({.alternative_names = "DNS:other.example.com"}, &authority);
  const test::Certificate named({.alternative_names = "IP:127.0.0.1"}, &authority);
  e2e::GroupOfServers group(3);
  group.start();
  const auto port = std::to_string(group.port(2));
  REQUIRE(group[2].stop() == 0);
  std::optional<sandbox::Process> process;
  const auto restart_with = [&](const e2e::Settings& settings) {
    if (process) REQUIRE(process->stop(std::chrono::seconds(20)) == 0);
    group[2].configure(settings);
    process.emplace(health::command_of(group[2]));
  };
  const auto reports = [&](const std::string& text) {
    std::string status;
    const bool found = eventually([&] { return contains(status = group[0].get("raft-status").body, text); });
    CAPTURE(text, status);
    REQUIRE(found);
  };
  restart_with({{"ListenAddress", e2e::quoted("127.0.0.2:" + port)},
                {"UseSSL", "true"},
                {"SSLCertFile", e2e::quoted(misnamed.certificate_file())},
                {"SSLPrivateKeyFile", e2e::quoted(misnamed.key_file())}});
  reports("set ListenAddress on " + group.raft_address(2));
  restart_with({{"ListenAddress", e2e::quoted("127.0.0.1:" + port)}});
  reports("to an https URL if it has UseSSL");
  restart_with({{"HTTPAdvertise", e2e::quoted("https://127.0.0.1:" + port)}});
  reports("set SSLCAFile on the other nodes");
  REQUIRE(group[0].stop() == 0);
  group[0].configure({{"SSLCAFile", e2e::quoted(authority.certificate_file())}});
  group[0].start();
  reports("an SSLCertFile that names the host");
  restart_with({{"SSLCertFile", e2e::quoted(named.certificate_file())},
                {"SSLPrivateKeyFile", e2e::quoted(named.key_file())},
                {"AuthenticationMethod", R"("basic")"},
                {"HTTPAuthUser", R"("admin")"},
                {"HTTPAuthPassword", R"("secret")"}});
  reports("give all nodes the same AuthenticationMethod");
  restart_with({{"AuthenticationMethod", R"("")"}, {"HTTPAuthPassword", R"("")"}});
  CHECK(eventually([&] {
    static_cast<void>(group[0].get("raft-yield/node2"));
    return contains(group[0].get("raft-leader").body, group.raft_address(2)) &&
           group[0].get("routed-leader-check").status == 200;
  }));
  reports(R"("Findings":[])");
}

TEST_CASE("without a quorum, a client that has all addresses gets raft-status from the survivor") {
  e2e::GroupOfServers group(2);
  group.start();
  group[group.leader()].kill();
  const auto status = group.client({"-c", "raft-status", "--timeout", "3"});
  CHECK_THAT(status.output, Contains("node0") && Contains("node1"));
}
