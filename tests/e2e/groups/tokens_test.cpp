// What an API token can do in an outage and after its revocation, and concurrent requests.
#include <algorithm>
#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <fstream>
#include <iterator>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "mariadb_servers.hpp"
#include "sandbox/accounts.hpp"
#include "text.hpp"
#include "wait_until.hpp"

TEST_CASE("The alias and the token of a cluster cover what two failovers leave behind") {
  using namespace std::chrono_literals;
  sandbox::Topology servers(e2e::mariadb_star(3));
  const auto account = sandbox::recovery_account();
  const auto replication = sandbox::replication_account();
  e2e::RunningServer server({{"MySQLTopologyUser", e2e::quoted(account.name)},
                             {"MySQLTopologyPassword", e2e::quoted(account.password)},
                             {"ReplicationCredentialsQuery",
                              e2e::quoted("SELECT '" + replication.name + "', '" + replication.password + "'")}});
  server.start();
  REQUIRE(server.discover(servers[0], 3));
  REQUIRE(server.get("set-cluster-alias/" + servers[0].endpoint() + "?alias=shop").status == 200);
  const std::string file = server.directory() / "token";
  std::ofstream(file) << server.answer(
      {"-c", "create-api-token", "--name", "a", "--role", "operator", "--clusters", "shop"});
  const auto run = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"--token-file", file, "-alias", "shop", "-c"});
    return server.answer(words);
  };
  const auto has_master = [&](std::size_t number) {
    return support::wait_until(
        [&] {
          return server.client({"-c", "which-cluster-master", "-alias", "shop"}).output ==
                 servers[number].endpoint() + "\n";
        },
        20s);
  };
  REQUIRE(has_master(0));
  run({"detach-replica-master-host", "-i", servers[2].endpoint()});
  REQUIRE(support::wait_until([&] { return e2e::occurrences(server.answer({"-c", "clusters"}), "\n") == 2; }, 20s));
  run({"reattach-replica-master-host", "-i", servers[2].endpoint()});
  REQUIRE(support::wait_until([&] { return e2e::occurrences(run({"topology"}), ",ok,") == 3; }, 20s));
  for (const std::size_t successor : {1U, 2U}) {
    run({"force-master-takeover", "-d", servers[successor].endpoint()});
    REQUIRE(has_master(successor));
  }
  CHECK(e2e::occurrences(run({"which-lost-in-recovery"}), "\n") == 2);
  for (const char* command : {"explain", "audit", "audit-recovery", "replication-analysis", "cluster-pool-instances"}) {
    CHECK_NOTHROW(run({command}));
  }
  const auto denied = server.client({"topology", "blog", "--token-file", file});
  CHECK(denied.errors.ends_with("limited to known instances of the clusters shop\n"));
  for (const std::size_t former : {0U, 1U}) {
    run({"set-read-only", "-i", servers[former].endpoint()});
    run({"rejoin", "-i", servers[former].endpoint()});
  }
  CHECK(support::wait_until([&] { return e2e::occurrences(run({"which-cluster-instances"}), "\n") == 3; }, 20s));
}

TEST_CASE("Revoking a token ends its event stream") {
  e2e::RunningServer server;
  server.start();
  CHECK(server.client({"-c", "create-api-token", "--name", "b", "--role", "admin", "--clusters", ""}).exit_status != 0);
  auto token = server.answer({"-c", "create-api-token", "--name", "a", "--role", "viewer"});
  token.pop_back();
  boost::asio::ip::tcp::iostream stream(server.host(), std::to_string(server.port()));
  stream.expires_after(std::chrono::seconds(20));
  stream << "GET /api/v3/events HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer " + token + "\r\n\r\n"
         << std::flush;
  for (std::string line; line != "event: change";) REQUIRE(std::getline(stream, line).good());
  REQUIRE(server.get("revoke-api-token?name=a").status == 200);
  stream.ignore(std::numeric_limits<std::streamsize>::max());
  CHECK(stream.error() == boost::asio::error::eof);
}

namespace {

// Sends all requests before it reads any answer.
std::vector<std::string> at_once(const e2e::RunningServer& server, const std::vector<std::string>& paths) {
  std::deque<boost::asio::ip::tcp::iostream> streams;
  for (const auto& path : paths) {
    auto& stream = streams.emplace_back(server.host(), std::to_string(server.port()));
    stream.expires_after(std::chrono::seconds(20));
    stream << "GET /api/" + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" << std::flush;
  }
  for (auto& stream : streams) stream << "\r\n" << std::flush;
  std::vector<std::string> answers;
  answers.reserve(streams.size());
  for (auto& stream : streams)
    answers.emplace_back(std::istreambuf_iterator<char>(stream), std::istreambuf_iterator<char>());
  return answers;
}

}  // namespace

TEST_CASE("Concurrent requests end as if they had come one after another") {
  sandbox::Topology servers(e2e::mariadb_star(1));
  e2e::RunningServer server(e2e::Settings{{"AuditToBackendDB", "true"}, {"RebuildSaveDirectory", R"("saved")"}});
  server.start();
  REQUIRE(server.discover(servers[0], 1));
  for (const std::string name : {"a", "b", "c"}) {
    CAPTURE(name);
    const auto tokens = at_once(server, std::vector(8, "create-api-token?role=viewer&name=" + name));
    CHECK(std::ranges::count_if(tokens, [](const auto& each) { return e2e::contains(each, "orc_"); }) == 1);
    CHECK(e2e::occurrences(server.get("audit").body, "\"" + name + ", role: viewer") == 1);

    const auto protect = "protect/" + servers[0].endpoint();
    at_once(server, {protect + "?durability=wait", protect + "?rebuild=rewind"});
    CHECK_THAT(server.get(protect + "?writeAloneAfter=5").body,
               Catch::Contains("are rewound") && Catch::Contains("commits alone"));
    REQUIRE(server.get("un" + protect).status == 200);
  }
}
