// Takes every route of a real node without an identity, under each configuration that is shipped or written.
#include <sys/fsuid.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <map>
#include <regex>
#include <string>
#include <thread>
#include <vector>

#include "all_routes.hpp"
#include "kept_state.hpp"
#include "routine/newcomer.hpp"

namespace {

using namespace std::chrono_literals;
namespace json = boost::json;

std::string target_of(std::string pattern, e2e::DatabaseCluster& servers) {
  const std::vector<std::pair<std::string, std::string>> values{
      {":host/:port", std::regex_replace(servers[1].endpoint(), std::regex(":"), "/")},
      {R"(:\w+Host/:\w+Port)", std::regex_replace(servers[2].endpoint(), std::regex(":"), "/")},
      {R"(:cluster\w*)", servers[0].endpoint()},
      {":promotionRule", "must_not"},
      {":operation", "stop-replica"},
      {R"(/:\w+)", "/1"}};
  for (const auto& [name, value] : values) pattern = std::regex_replace(pattern, std::regex(name), value);
  return pattern;
}

// A node without TLS and Raft, which has the other keys of the file that decide about access.
e2e::Settings access_keys_of(const std::string& file) {
  e2e::Settings settings{{"AuditToBackendDB", "true"}};
  if (file.empty()) return settings;
  const std::regex about_access("Auth|HTTPAllowedHosts|ReadOnly|StatusOUVerify");
  const auto keys = json::parse(e2e::file_text(file));
  for (const auto& [key, value] : keys.as_object()) {
    if (std::regex_search(std::string(key), about_access)) settings[key] = json::serialize(value);
  }
  return settings;
}

struct Caller {
  std::string headers;
  uid_t user = 0;
};

sandbox::HttpReply ask(const Caller& caller, const sandbox::HttpRequest& request) {
  sandbox::HttpReply reply;
  // A socket belongs to the file system user of the thread that opens it: see setfsuid(2).
  std::thread([&] {
    ::setfsuid(caller.user);
    reply = sandbox::http_request(request);
  }).join();
  return reply;
}

// Without what the node writes by itself.
e2e::KeptState state_of(const e2e::RunningServer& node) {
  auto state = e2e::kept_state(node.state_file());
  for (const auto* table : {"instance", "cluster", "cluster_record", "cluster_master", "cluster_member", "audit",
                            "number", "group_node", "topology_event", "event"}) {
    state.erase(table);
  }
  const std::regex own_key("^key=(cluster-settings|protection|problem)/");
  std::erase_if(state.at("key_value"), [&](const std::string& row) { return std::regex_search(row, own_key); });
  return state;
}

}  // namespace

TEST_CASE("no route acts for a stranger, a local user or a foreign web page") {
  if (::geteuid() != 0) {
    WARN("only root can act as another user");
    return;
  }
  e2e::Newcomer user(sandbox::Flavour::mariadb);
  auto& servers = user.cluster.servers;
  REQUIRE(user.setup({"--account", "guard", "--observe", "0", "--apply"}).exit_status == 0);
  REQUIRE(user.setup({"--account", "guard", "--observe", "0", "--apply", "--nodes", "n1,n2,n3"}).exit_status == 0);
  const auto routes = e2e::all_routes();
  REQUIRE(routes.size() > 300);
  const std::map<std::string, Caller> callers{
      {"stranger", {"X-Forwarded-For: 192.0.2.1\r\n"}},
      {"local user", {"", 65534}},
      {"foreign page", {"Origin: https://example.org\r\nSec-Fetch-Site: cross-site\r\nUser-Agent: Mozilla/5.0\r\n"}}};

  for (const auto& file :
       {std::string(), std::string(SOURCE_DIRECTORY "/apps/orchestrator/systemd/orchestrator.conf.json"),
        user.here + "/out/orchestrator.conf.json", user.here + "/out/n1/orchestrator.conf.json"}) {
    auto settings = access_keys_of(file);
    settings["MySQLTopologyUser"] = e2e::quoted(sandbox::recovery_account().name);
    settings["MySQLTopologyPassword"] = e2e::quoted(sandbox::recovery_account().password);
    // Root discovers the servers first, because it may have no identity under the file.
    e2e::RunningServer node({{"MySQLTopologyUser", settings["MySQLTopologyUser"]},
                             {"MySQLTopologyPassword", settings["MySQLTopologyPassword"]}});
    node.start();
    REQUIRE(node.discover(servers[0], 3));
    REQUIRE(node.stop() == 0);
    node.configure(settings);
    node.start();
    const auto before = state_of(node);
    for (const auto& [name, caller] : callers) {
      for (const auto& route : routes) {
        const auto target = target_of(route.pattern, servers);
        const bool is_post = route.method == "POST";
        const auto reply = ask(caller, {.port = node.port(),
                                        .method = route.method,
                                        .target = target,
                                        .headers = caller.headers + "Content-Type: application/json\r\n",
                                        .body = is_post ? "{}" : "",
                                        .timeout = 30s});
        CAPTURE(file, name, target, reply.status, reply.body);
        REQUIRE(reply.status != 0);
        const bool is_refused = reply.status == 401 || reply.status == 403 || reply.status == 404 ||
                                e2e::contains(reply.body, "Unauthorized");
        if (route.acts) CHECK(is_refused);
      }
    }
    for (const auto& [table, rows] : state_of(node)) {
      const auto name = table;
      CAPTURE(file, name);
      CHECK(rows == before.at(name));
    }
    CHECK(servers[0].query("SELECT @@read_only").scalar() == "0");
    for (const std::size_t replica : {1U, 2U}) {
      CHECK(support::wait_until([&] { return sandbox::caught_up(servers[replica], servers[0]); }, e2e::patience));
    }
  }
}
