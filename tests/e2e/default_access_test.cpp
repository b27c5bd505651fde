// Who can use real nodes whose configuration does not say who may.
#include <sys/fsuid.h>
#include <unistd.h>

#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "catch.hpp"
#include "group_of_servers.hpp"
#include "sandbox/topology.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using e2e::contains;
using e2e::GroupOfServers;
using e2e::RunningServer;

const std::string from_elsewhere = "X-Forwarded-For: 192.0.2.1\r\n";

sandbox::HttpReply ask(const RunningServer& server, const std::string& target, const std::string& headers = {}) {
  return sandbox::http_request(
      {.host = server.host(), .port = server.port(), .target = target, .headers = headers, .timeout = 15s});
}

std::string token_of(const RunningServer& server, const std::string& name, const std::string& role,
                     const std::string& headers = {}) {
  const auto body = ask(server, "/api/create-api-token?name=" + name + "&role=" + role, headers).body;
  const auto begin = body.find("orc_");
  REQUIRE(begin != std::string::npos);
  return body.substr(begin, body.find('"', begin) - begin);
}

std::string bearer(const std::string& token) {
  return from_elsewhere + "Authorization: Bearer " + token + "\r\n";
}

bool are_recoveries_enabled(const RunningServer& server) {
  return contains(server.get("check-global-recoveries").body, "enabled");
}

}  // namespace

TEST_CASE("another local user can only read, on the leader and through a follower") {
  if (::geteuid() != 0) {
    WARN("only root can act as another user");
    return;
  }
  GroupOfServers group(2);
  group.start();
  for (const auto number : {group.leader(), group.follower()}) {
    // A socket belongs to the file system user of the thread that opens it: see setfsuid(2).
    const auto as_nobody = [&](const std::string& target) {
      sandbox::HttpReply reply;
      std::thread([&] {
        ::setfsuid(65534);
        reply = ask(group[number], target);
      }).join();
      return reply;
    };
    CHECK(as_nobody("/api/clusters").status == 200);
    CHECK_THAT(as_nobody("/api/disable-global-recoveries").body, Contains("other local users may only read"));
    CHECK_THAT(as_nobody("/api/raft-backup").body, Contains("Unauthorized"));
    CHECK(are_recoveries_enabled(group[number]));
    CHECK(group[number].get("enable-global-recoveries").status == 200);
  }
}

// A port forwarder's connection is that of any other program of its user.
TEST_CASE("in a user namespace, a user who may run the port forwarder has no identity") {
  const std::string id = GENERATE("0", "65532", "65534");
  CAPTURE(id);
  const std::vector<std::string> container{"/usr/bin/unshare", "--map-user=" + id, "--map-group=" + id};
  if (e2e::run({{container[0], container[1], container[2], "true"}, {}}).exit_status != 0) {
    WARN("user namespaces are not available");
    return;
  }
  RunningServer server(e2e::Settings{{"AuthenticationMethod", R"("")"}});
  server.start(container);
  CHECK(ask(server, "/api/health").status == 200);
  CHECK(ask(server, "/api/clusters").status == 401);
  CHECK(ask(server, "/api/disable-global-recoveries").status == 401);
  const auto created = e2e::run({{e2e::program("orchestrator"), "-config", server.configuration_file(), "-c",
                                  "create-api-token", "-name", "mine", "-role", "admin"},
                                 {}});
  INFO(created.errors);
  const auto token = created.output.substr(0, created.output.find('\n'));
  CHECK_THAT(ask(server, "/api/check-global-recoveries", bearer(token)).body, Contains("enabled"));
}

TEST_CASE("a client behind a proxy needs a token, which also logs a browser in") {
  GroupOfServers group(2);
  group.start();
  const auto viewer = token_of(group[group.leader()], "watch", "viewer");
  const auto admin = token_of(group[group.leader()], "act", "admin");
  for (const auto number : {group.leader(), group.follower()}) {
    const auto& node = group[number];
    CHECK(ask(node, "/api/routed-leader-check", from_elsewhere).status == 200);
    CHECK(ask(node, "/web/login", from_elsewhere).status == 200);
    CHECK_THAT(ask(node, "/api/v3/caller", from_elsewhere).body, Contains(R"("mayRead":false)"));
    CHECK_THAT(ask(node, "/api/disable-global-recoveries", from_elsewhere).body, Contains("has no identity"));
    CHECK(ask(node, "/metrics", from_elsewhere).status == 401);
    const auto login = sandbox::http_request({.port = node.port(),
                                              .method = "POST",
                                              .target = "/api/v3/login",
                                              .headers = from_elsewhere + "Content-Type: application/json\r\n",
                                              .body = R"({"publicToken":")" + viewer + "\"}"});
    CHECK_THAT(login.headers, Contains("access-token=" + viewer));
    auto cookie = from_elsewhere;
    cookie += "Cookie: access-token=" + viewer + "\r\n";
    CHECK(ask(node, "/api/clusters", cookie).status == 200);
    CHECK_THAT(ask(node, "/api/disable-global-recoveries", cookie).body, Contains("needs the role operator"));
    CHECK(are_recoveries_enabled(node));
    CHECK(ask(node, "/api/enable-global-recoveries", bearer(admin)).status == 200);
  }
}

TEST_CASE("only an operator sees the row in a replication error") {
  const std::string format = GENERATE("ROW", "STATEMENT");
  sandbox::Topology servers(sandbox::star(2));
  servers[0].execute("CREATE DATABASE shop");
  servers[0].execute("CREATE TABLE shop.cards (number VARCHAR(30) PRIMARY KEY)");
  REQUIRE(support::wait_until(
      [&] {
        return servers[1].query("SELECT COUNT(*) FROM information_schema.tables WHERE table_name = 'cards'").scalar() ==
               "1";
      },
      20s));
  const std::string insert = R"(INSERT INTO shop.cards VALUES ('"card-4711'))";
  auto replica = servers[1].connect(sandbox::root_account());
  replica.execute("SET sql_log_bin = 0");
  replica.execute(insert);
  auto master = servers[0].connect(sandbox::root_account());
  master.execute("SET binlog_format = " + format);
  master.execute(insert);
  RunningServer server;
  server.start();
  REQUIRE(server.discover(servers[0], 2));
  REQUIRE(support::wait_until([&] { return contains(server.instance(servers[1]), "card-4711"); }, 20s));
  const auto viewer = token_of(server, "watch", "viewer");
  const auto key = servers[1].endpoint();
  const auto path = key.substr(0, key.find(':')) + "/" + key.substr(key.find(':') + 1);
  CHECK_THAT(ask(server, "/api/instance/" + path, bearer(viewer)).body, Contains(R"x(see the rest)\"",)x"));
  for (const auto& route : std::vector<std::string>{"all-instances", "problems", "failover-readiness", "v3/problems",
                                                    "replica-check/" + path}) {
    CHECK_THAT(ask(server, "/api/" + route, bearer(viewer)).body, !Contains("card-4711"));
  }
}

TEST_CASE("a token that anybody could have made ends with AuthenticationMethod none") {
  RunningServer server(e2e::Settings{{"AuthenticationMethod", R"("none")"}});
  server.start();
  const auto own = token_of(server, "own", "admin");
  const auto anybodys = token_of(server, "anybodys", "admin", from_elsewhere);
  const auto derived = token_of(server, "derived", "admin", bearer(anybodys));
  REQUIRE(server.stop() == 0);
  server.configure({{"AuthenticationMethod", R"("")"}});
  server.start();
  CHECK(ask(server, "/api/clusters", bearer(own)).status == 200);
  CHECK(ask(server, "/api/clusters", bearer(anybodys)).status == 401);
  CHECK(ask(server, "/api/clusters", bearer(derived)).status == 401);
  CHECK_THAT(server.get("api-tokens").body, Contains("created without authentication"));
  const auto shows_expiry = [&] {
    return contains(ask(server, "/metrics").body, R"(orchestrator_credential_expires_soon{kind="token",name="own"} 0)");
  };
  CHECK(support::wait_until(shows_expiry, 20s));
}

TEST_CASE("a group without certificates admits a node only after raft-add-peer") {
  GroupOfServers group(2);
  group.start();
  const auto stranger = group.add_stranger();
  group[stranger].start();
  REQUIRE(support::wait_until([&] { return contains(group[stranger].log(), "run raft-add-peer"); }, 20s));
  CHECK_THAT(group[group.leader()].get("raft-peers").body, !Contains(group.raft_address(stranger)));
  static_cast<void>(group[0].get("raft-add-peer/" + group.raft_address(stranger)));
  CHECK(group.has_members(3));
}

TEST_CASE("another host gets only health checks") {
  const auto hosts = sandbox::hosts_or_skip(2);
  const sandbox::Hosts::Visit elsewhere(hosts, 1);
  RunningServer server({{"AuthenticationMethod", R"("")"}}, {&hosts, 0});
  server.start();
  CHECK(ask(server, "/api/health").status == 200);
  CHECK(ask(server, "/api/clusters").status == 401);
  CHECK_THAT(server.client({"disable-global-recoveries"}).errors, Contains("the server needs an identity"));
  if (e2e::is_in_user_namespace()) return;
  const sandbox::Hosts::Visit there(hosts, 0);
  CHECK(are_recoveries_enabled(server));
  CHECK(server.get("disable-global-recoveries").status == 200);
}
