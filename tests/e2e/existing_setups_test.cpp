// What people bring along from the Go program: its configuration files, addresses, scripts and monitoring.
#include <filesystem>
#include <fstream>
#include <string>

#include "catch.hpp"
#include "running_server.hpp"
#include "text.hpp"

namespace {

using e2e::contains;
using e2e::quoted;
using e2e::RunningServer;
using e2e::Settings;

std::string one_node(const std::string& host, const sandbox::PortLease& port) {
  return host + ":" + std::to_string(port.port());
}

}  // namespace

TEST_CASE("a file with comments, repeated keys and keys of old starts a server") {
  RunningServer server(Settings{{"#", R"("first", "#": "second", "_comment": ["third"])"},
                                {"StatusSimpleHealth", "true"},
                                {"Debug", R"(true, "Debug": false, "debug": false)"}});
  server.start();
  CHECK(server.get("status").status == 200);
  CHECK(server.logs("StatusSimpleHealth: no longer exists and is ignored"));
  CHECK(server.logs("warning: Debug: is given more than once; this value counts"));
  CHECK_FALSE(contains(server.log(), "#"));
}

TEST_CASE("configuration management reloads over HTTP") {
  RunningServer server;
  server.start();
  server.configure({{"PrependMessagesWithOrcIdentity", quoted("custom")}, {"CustomOrcIdentity", quoted("blue")}});
  CHECK(contains(server.get("reload-configuration").body, R"("Message":"Orchestrator blue says: Config reloaded")"));
  CHECK(contains(server.get("health").body, "Orchestrator blue says: "));

  const auto foreign = server.get("reload-configuration?config=/etc/other.json");
  CHECK(foreign.status == 500);
  CHECK(contains(foreign.body, "/etc/other.json is not among the files"));

  server.configure({{"CustomOrcIdentity", quoted("red")}, {"InstancePollSeconds", quoted("often")}});
  const auto refused = server.get("reload-configuration");
  CHECK(refused.status == 500);
  CHECK(contains(refused.body, "InstancePollSeconds: expected an integer"));
  CHECK(contains(server.get("health").body, "Orchestrator blue says: "));
}

TEST_CASE("a reload takes a further file from below ExtraConfigDirectories, and from nowhere else") {
  RunningServer server;
  const auto allowed = server.directory() / "extra";
  server.configure({{"ExtraConfigDirectories", "[" + quoted(allowed.string() + "/") + "]"}});
  server.start();
  const auto reload = [&](const std::filesystem::path& file) {
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << R"({"InstancePollSeconds": 7})";
    return server.get("reload-configuration?config=" + file.string()).status;
  };
  CHECK(reload(allowed / "a.json") == 200);
  CHECK(reload(allowed / "test" / "step" / "a.json") == 200);
  CHECK(reload(server.directory() / "extra-other" / "a.json") == 500);
  CHECK(reload(allowed / ".." / "a.json") == 500);
  std::filesystem::create_directory_symlink(server.directory(), allowed / "link");
  CHECK(reload(allowed / "link" / "a.json") == 500);
}

TEST_CASE("a reload changes who may act") {
  RunningServer server(Settings{{"AuthenticationMethod", quoted("proxy")}});
  server.start();
  REQUIRE(server.get("enable-global-recoveries").status == 200);
  SECTION("ReadOnly") {
    server.configure({{"ReadOnly", "true"}});
  }
  SECTION("PowerAuthUsers") {
    server.configure({{"PowerAuthUsers", R"(["ann"])"}});
  }
  REQUIRE(server.get("reload-configuration").status == 200);
  CHECK(contains(server.get("enable-global-recoveries").body, "Unauthorized"));
}

TEST_CASE("a node finds itself among the group's nodes, by name or by address") {
  struct Case {
    const char* bind;
    const char* node;
  };
  for (const auto& [bind, node] : {Case{"127.0.0.1", "localhost"}, Case{"localhost", "127.0.0.1"}}) {
    CAPTURE(bind, node);
    const sandbox::PortLease port;
    RunningServer server;
    server.configure({{"RaftEnabled", "true"},
                      {"RaftDataDir", quoted((server.directory() / "raft").string())},
                      {"RaftBind", quoted(one_node(bind, port))},
                      {"RaftNodes", "[" + quoted(one_node(node, port)) + "]"}});
    server.start();
    CHECK(server.answer({"-c", "raft-leader"}) == one_node(node, port) + "\n");
    CHECK(server.get("reload-configuration").status == 200);
    CHECK_FALSE(contains(server.log(), "read only at start"));
  }
}

TEST_CASE("scripts learn what is not supported, and browsers get the page of a link") {
  RunningServer server;
  server.start();
  const auto api = server.client({"-c", "api", "-path", "agents"});
  CHECK(api.exit_status == 1);
  CHECK(contains(api.output, R"({"Code":"ERROR","Message":"agents is not supported: there are no agents;)"));
  const auto page = sandbox::http_request({.host = server.host(), .port = server.port(), .target = "/web/clusters"});
  CHECK(page.status == 200);
  CHECK(contains(page.body, "<title>orchestrator</title>"));
  const auto unknown = server.client({"-c", "api", "-path", "no-such-thing"});
  CHECK(unknown.exit_status == 1);
  CHECK(contains(unknown.errors, "has no 'no-such-thing' (404 Not Found)"));
}

TEST_CASE("masters cannot be submitted where no store is configured") {
  RunningServer server;
  server.start();
  const auto submitted = server.client({"-c", "submit-masters-to-kv-stores"});
  CHECK(submitted.exit_status == 1);
  CHECK(submitted.output.empty());
  CHECK(contains(submitted.errors, "no key-value store is configured, so nothing was written: set ConsulAddress"));
}
