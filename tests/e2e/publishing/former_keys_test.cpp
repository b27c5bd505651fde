// Keys that were written once follow their cluster's master until they are retired.
#include <filesystem>
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/accounts.hpp"
#include "sandbox/consul.hpp"
#include "text.hpp"
#include "wait_until.hpp"

namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

std::string value_in(const sandbox::ConsulAgent& consul, const std::string& key) {
  return sandbox::http_request({.port = consul.http_port(), .target = "/v1/kv/" + key + "?raw"}).body;
}

struct PublishedCluster {
  [[nodiscard]] bool comes_to_name(const std::string& key, const sandbox::Server& master) const {
    return support::wait_until([&] { return value_in(consul, key) == master.endpoint(); }, 20s);
  }
  // The server is killed, so it cannot store anything at its end.
  void restart_with(const e2e::Settings& changes) {
    server.kill();
    for (const auto& [key, value] : changes) settings[key] = value;
    server.configure(settings);
    server.start();
  }
  [[nodiscard]] bool status_shows(const std::string& text) const {
    const auto shows = [&] { return e2e::contains(server.client({"-c", "kv-status"}).output, text); };
    return support::wait_until(shows, 20s, 100ms);
  }

  sandbox::ConsulAgent consul{sandbox::found_or_skip(sandbox::find_consul())};
  sandbox::Topology topology{e2e::mariadb_star(2)};
  e2e::Settings settings{{"ConsulAddress", e2e::quoted(consul.address())},
                         {"AuditToBackendDB", "true"},
                         {"RecoverMasterClusterFilters", R"(["*"])"},
                         {"MySQLTopologyUser", e2e::quoted(sandbox::recovery_account().name)},
                         {"MySQLTopologyPassword", e2e::quoted(sandbox::recovery_account().password)}};
  e2e::RunningServer server{settings};
};

}  // namespace

TEST_CASE_METHOD(PublishedCluster, "the keys of an earlier name, alias and prefix follow a failover unless retired") {
  const auto name_key = "mysql/master/" + topology[0].endpoint();
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(comes_to_name(name_key, topology[0]));
  restart_with({{"ClusterNameToAlias", R"({".*": "old"})"}});
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(comes_to_name("mysql/master/old", topology[0]));
  restart_with({{"ClusterNameToAlias", R"({".*": "shop"})"}});
  REQUIRE(comes_to_name("mysql/master/shop", topology[0]));
  CHECK_THAT(server.get("retire-kv-key?key=mysql/master/shop").body, Contains("is the current key"));
  CHECK_THAT(server.get("retire-kv-key?key=nothing").body, Contains("no key nothing is published"));
  CHECK_THAT(server.get("retire-kv-key?key=mysql/master/old").body, Contains("Retired"));
  CHECK_THAT(server.get("audit").body, Contains("retire-kv-key"));
  restart_with({{"KVClusterMasterPrefix", R"("db")"}});
  REQUIRE(comes_to_name("db/shop", topology[0]));

  topology[0].kill();
  for (const auto& key : {name_key, std::string("mysql/master/shop"), std::string("db/shop")}) {
    CHECK(comes_to_name(key, topology[1]));
  }
  CHECK(status_shows("mysql/master/shop (former key of shop): " + topology[1].endpoint()));
  CHECK(value_in(consul, "mysql/master/old") == topology[0].endpoint());
  CHECK(value_in(consul, "db/old").empty());

  restart_with({{"ConsulAddress", R"("")"}});
  CHECK(status_shows("consul has keys but is not configured"));
  CHECK_THAT(server.get("retire-kv-store?store=consul").body, Contains("Retired"));
  CHECK_THAT(server.get("kv-status").body, Contains("Key-value stores: 0"));
}

TEST_CASE_METHOD(PublishedCluster, "a data center that has had keys is reported after a restart until it is retired") {
  sandbox::ConsulAgent second(sandbox::found_or_skip(sandbox::find_consul()),
                              {.datacenter = "dc2", .join_wan = &consul});
  settings.insert({{"ConsulCrossDataCenterDistribution", "true"}, {"ClusterNameToAlias", R"({".*": "shop"})"}});
  server.configure(settings);
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(support::wait_until([&] { return !value_in(second, "mysql/master/shop").empty(); }, 30s));
  CHECK_THAT(server.get("retire-kv-store?store=dc2").body, Contains("dc2 answers"));

  // A restarted development agent knows no other data center.
  second.kill();
  consul.kill();
  consul.restart();
  restart_with({});
  CHECK(status_shows("run orchestrator-client retire-kv-store --store dc2"));
  CHECK_THAT(server.get("retire-kv-store?store=dc2").body, Contains("Retired"));
  restart_with({});
  CHECK(support::wait_until([&] { return server.client({"-c", "kv-status"}).exit_status == 0; }, 20s, 100ms));

  second.restart();
  CHECK(support::wait_until([&] { return value_in(second, "mysql/master/shop") == topology[0].endpoint(); }, 30s));
}

TEST_CASE_METHOD(PublishedCluster, "the remedy for a key with a hostile name can be pasted into a shell") {
  settings.insert({"ClusterNameToAlias", R"({".*": "it's $(touch pasted); `touch pasted`"})"});
  server.configure(settings);
  server.start();
  REQUIRE(server.discover(topology[0], 2));
  REQUIRE(status_shows("`touch pasted`: " + topology[0].endpoint()));
  for (const std::size_t number : {0U, 1U}) topology[number].kill();
  REQUIRE(server.client({"forget-cluster", topology[0].endpoint()}).exit_status == 0);
  REQUIRE(status_shows("retire-kv-key"));
  const auto status = server.client({"kv-status"}).output;
  const auto begin = status.find("orchestrator-client retire-kv-key");
  REQUIRE(begin != std::string::npos);
  const auto pasted = e2e::run(
      {{"/bin/sh", "-c", "cd \"$0\" && " + status.substr(begin, status.find('\n', begin) - begin), server.directory()},
       {{"ORCHESTRATOR_API", server.url()}, {"PATH", e2e::program("") + ":/usr/bin:/bin"}}});
  INFO(status << pasted.errors);
  CHECK(pasted.exit_status == 0);
  CHECK_FALSE(std::filesystem::exists(server.directory() / "pasted"));
}
