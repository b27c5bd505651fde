// A group of three that serves HTTPS, used through a follower with the client and API tokens.
#include "catch.hpp"
#include "certificates.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

TEST_CASE("over HTTPS a follower forwards what a token's role allows, and nothing else") {
  using namespace std::chrono_literals;
  using Catch::Matchers::Contains;
  sandbox::Topology servers(e2e::mariadb_star(3));
  const sandbox::TemporaryDirectory directory;
  const test::CertificateAuthority authority(directory.path());
  const auto files = authority.issue("node", "IP:127.0.0.1");
  const auto account = sandbox::recovery_account();
  e2e::GroupOfServers group(3, {{"UseSSL", "true"},
                                {"SSLCAFile", e2e::quoted(authority.certificate().string())},
                                {"SSLCertFile", e2e::quoted(files.certificate.string())},
                                {"SSLPrivateKeyFile", e2e::quoted(files.key.string())},
                                {"AuthenticationMethod", R"("basic")"},
                                {"HTTPAuthUser", R"("admin")"},
                                {"HTTPAuthPassword", R"("${ADMIN_PASSWORD}")"},
                                {"MySQLTopologyUser", e2e::quoted(account.name)},
                                {"MySQLTopologyPassword", e2e::quoted(account.password)}});
  const auto url = [&](std::size_t number) { return "https://127.0.0.1:" + std::to_string(group.port(number)); };
  std::vector<sandbox::Process> nodes;
  for (std::size_t number = 0; number < group.size(); ++number) {
    auto& node = group[number];
    node.configure({{"HTTPAdvertise", e2e::quoted(url(number))}});
    nodes.emplace_back(
        sandbox::ProcessOptions{{e2e::program("orchestrator"), "-config", node.configuration_file().string(), "http"},
                                node.directory() / "log",
                                node.directory(),
                                {{"ADMIN_PASSWORD", "s3cret"}}});
  }
  std::size_t asked = 0;
  const auto client = [&](const std::string& token, std::vector<std::string> words) {
    words.insert(words.begin(), e2e::program("orchestrator-client"));
    e2e::ProgramCall call{
        std::move(words),
        {{"ORCHESTRATOR_API", url(asked)}, {"ORCHESTRATOR_CA_FILE", authority.certificate().string()}}};
    if (token.empty()) {
      call.environment.insert({{"ORCHESTRATOR_AUTH_USER", "admin"}, {"ORCHESTRATOR_AUTH_PASSWORD", "s3cret"}});
    } else {
      call.environment["ORCHESTRATOR_TOKEN"] = token.substr(0, token.find('\n'));
    }
    return e2e::run(call);
  };
  REQUIRE(support::wait_until(
      [&] { return client("", {"-c", "discover", "-i", servers[0].endpoint()}).exit_status == 0; }, 30s));
  if (e2e::contains(group[0].log(), "this node leads")) asked = 1;
  REQUIRE(support::wait_until([&] { return e2e::occurrences(client("", {"-c", "all-instances"}).output, "\n") == 3; },
                              30s));

  const auto viewer = client("", {"-c", "create-api-token", "--name", "board", "--role", "viewer"}).output;
  const auto dba = client("", {"-c", "create-api-token", "--name", "dba", "--role", "operator"}).output;
  REQUIRE(dba.starts_with("orc_"));
  REQUIRE(support::wait_until([&] { return client(dba, {"-c", "clusters"}).exit_status == 0; }, 20s));
  const std::vector<std::string> move{"-c", "relocate", "-i", servers[2].endpoint(), "-d", servers[1].endpoint()};
  CHECK_THAT(client(viewer, move).errors, Contains("Unauthorized"));
  CHECK(client(dba, move).output == servers[2].endpoint() + "<" + servers[1].endpoint() + "\n");
  CHECK(client(dba, {"-c", "api-tokens"}).exit_status == 1);
  CHECK(client("", {"-c", "revoke-api-token", "--name", "dba"}).exit_status == 0);
  CHECK(support::wait_until([&] { return client(dba, {"-c", "clusters"}).exit_status == 1; }, 20s));
  CHECK_THAT(group[0].log() + group[1].log() + group[2].log(),
             !Contains("s3cret") && !Contains(dba.substr(dba.size() - 33, 32)));
}
