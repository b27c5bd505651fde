// Healthy replicas are published, and load balancers can check each instance.
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/consul.hpp"
#include "text.hpp"
#include "wait_until.hpp"

TEST_CASE("The list of replicas and the HTTP checks follow replication and downtimes") {
  using namespace std::chrono_literals;
  using Catch::Matchers::Contains;
  const sandbox::ConsulAgent consul(sandbox::found_or_skip(sandbox::find_consul()));
  sandbox::Topology topology(e2e::mariadb_star(2));
  auto& replica = topology[1];
  e2e::RunningServer server(e2e::Settings{{"ConsulAddress", e2e::quoted(consul.address())},
                                          {"ClusterNameToAlias", R"({".*": "shop"})"},
                                          {"KVClusterReplicasPrefix", e2e::quoted("mysql/replicas")},
                                          {"HealthyReplicaRemoveAfterSeconds", "0"},
                                          {"HealthyReplicaAddAfterSeconds", "0"}});
  server.start();
  REQUIRE(server.discover(replica, 2));
  const std::string key = "/v1/kv/mysql/replicas/shop";
  const auto list_becomes = [&](const std::string& list) {
    const auto is_there = [&] {
      const auto reply = sandbox::http_request({.port = consul.http_port(), .target = key + "?raw"});
      return reply.status == 200 && reply.body == list;
    };
    return support::wait_until(is_there, 20s);
  };
  const auto path_of = [](const sandbox::Server& each) { return each.host() + "/" + std::to_string(each.port()); };

  REQUIRE(list_becomes(replica.endpoint()));
  CHECK(server.get("replica-check/" + path_of(replica)).status == 200);
  CHECK(server.get("master-check/" + path_of(replica)).status == 503);
  CHECK(server.get("master-check/" + path_of(topology.master())).status == 200);
  CHECK(server.get("replica-check/" + path_of(topology.master())).status == 503);
  CHECK(server.get("replica-check/127.0.0.1/1").status == 503);
  CHECK_THAT(server.answer({"-c", "kv-status"}), Contains("replicas of shop: " + replica.endpoint()));

  replica.execute("STOP SLAVE");
  REQUIRE(list_becomes(""));
  CHECK_THAT(server.get("replica-check/" + path_of(replica)).body, Contains("it is not replicating"));
  replica.execute("START SLAVE");
  REQUIRE(list_becomes(replica.endpoint()));

  REQUIRE(sandbox::http_request({.port = consul.http_port(), .method = "PUT", .target = key, .body = "x"}).status ==
          200);
  REQUIRE(list_becomes(replica.endpoint()));

  REQUIRE(server.get("begin-downtime/" + path_of(replica) + "/dba/backup").status == 200);
  CHECK(list_becomes(""));
}

TEST_CASE("check-config refuses settings that would mix up masters and replicas") {
  using Catch::Matchers::Contains;
  const e2e::RunningServer server;
  const auto report_on = [&server](const std::string& keys) {
    server.write_configuration("{" + keys + "}");
    const auto result =
        e2e::run({{e2e::program("orchestrator"), "-config", server.configuration_file(), "check-config"}, {}});
    CHECK(result.exit_status == 1);
    return result.output + result.errors;
  };
  CHECK_THAT(report_on(R"("KVClusterReplicasPrefix": "/mysql/master/read")"), Contains("overlaps"));
  CHECK_THAT(report_on(R"("KubernetesReplicaServices": {"a": "read"})"), Contains("needs a Service in"));
  CHECK_THAT(report_on(R"("KubernetesMasterServices": {"a": "one"}, "KubernetesReplicaServices": {"a": "one"})"),
             Contains("is the Service of a master") && Contains("KubernetesNamespace: is needed"));
  CHECK_THAT(report_on(R"("RaftNodeId": "pod-${NO_SUCH_VARIABLE}")"), Contains("NO_SUCH_VARIABLE is not set"));
}
