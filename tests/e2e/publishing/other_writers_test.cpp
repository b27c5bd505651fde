// What another tool, or an earlier installation, has published is not undone from an old observation.
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/consul.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;

struct SharedConsul {
  [[nodiscard]] std::string read() const {
    return sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/mysql/master/shop?raw"}).body;
  }
  void write(const std::string& value) const {
    const sandbox::HttpRequest put{
        .port = consul.http_port(), .method = "PUT", .target = "/v1/kv/mysql/master/shop", .body = value};
    REQUIRE(sandbox::http_request(put).status == 200);
  }
  [[nodiscard]] bool becomes(const std::string& value) const {
    return support::wait_until([&] { return read() == value; }, 20s);
  }
  [[nodiscard]] bool logs(const std::string& text) const {
    return support::wait_until([&] { return e2e::contains(server.log(), text); }, 20s);
  }

  sandbox::ConsulAgent consul{sandbox::found_or_skip(sandbox::find_consul())};
  sandbox::Topology topology{e2e::mariadb_star(2)};
  e2e::RunningServer server{e2e::Settings{{"ClusterNameToAlias", R"({".*": "shop"})"},
                                          {"InstancePollSeconds", "30"},
                                          {"ConsulAddress", e2e::quoted(consul.address())}}};
};

}  // namespace

TEST_CASE_METHOD(SharedConsul, "a switchover by another tool is not undone") {
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(becomes(topology[0].endpoint()));
  e2e::exchange_roles(topology[0], topology[1]);
  write(topology[1].endpoint());
  CHECK_FALSE(support::wait_until([&] { return read() != topology[1].endpoint(); }, 2s));
}

TEST_CASE_METHOD(SharedConsul, "repairs that repeat are reported and counted") {
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(becomes(topology[0].endpoint()));
  for (int edit = 0; edit < 3; ++edit) {
    write(topology[1].endpoint());
    REQUIRE(becomes(topology[0].endpoint()));
  }
  CHECK(logs("cluster shop: another writer keeps changing its keys"));
  const auto metrics = sandbox::http_request({.port = server.port(), .target = "/metrics"}).body;
  CHECK(e2e::contains(metrics, "orchestrator_kv_errors_total{store=\"consul " + consul.address() + "\"} 1"));
}

TEST_CASE_METHOD(SharedConsul, "a new installation that finds a deposed master first keeps the published successor") {
  sandbox::Topology deposed(e2e::mariadb_star(1));
  const auto successor = topology[0].endpoint();
  write(successor);
  server.start();
  REQUIRE(server.discover(deposed.master(), 1));
  CHECK(logs("another writer has published " + successor));
  CHECK(read() == successor);

  REQUIRE(server.discover(topology[0], 3));
  const auto has_alias = [&] {
    return server.answer({"-c", "which-cluster-master", "-alias", "shop"}) == successor + "\n";
  };
  CHECK(support::wait_until(has_alias, 20s));
  CHECK(read() == successor);
}
