// A store that can be read but not written is reported before a failover needs it.
#include <string>

#include "catch.hpp"
#include "mariadb_servers.hpp"
#include "running_server.hpp"
#include "sandbox/etcd.hpp"
#include "text.hpp"

TEST_CASE("kv-status fails while etcd is full") {
  const sandbox::EtcdCluster etcd(sandbox::found_or_skip(sandbox::find_etcd()));
  sandbox::Topology topology(e2e::mariadb_star(1));
  e2e::RunningServer server(e2e::Settings{{"EtcdAddresses", "[" + e2e::quoted(etcd.endpoint()) + "]"}});
  server.start();
  REQUIRE(server.discover(topology.master(), 1));
  REQUIRE(server.client({"-c", "submit-masters-to-kv-stores"}).exit_status == 0);
  const auto status_after = [&](const std::string& action) {
    const sandbox::HttpRequest alarm{
        .port = etcd.port(),
        .method = "POST",
        .target = "/v3/maintenance/alarm",
        .body = R"({"memberID":"1","alarm":"NOSPACE","action":)" + e2e::quoted(action) + "}"};
    REQUIRE(sandbox::http_request(alarm).status == 200);
    return server.client({"-c", "kv-status"});
  };
  const auto full = status_after("ACTIVATE");
  CHECK(full.exit_status == 1);
  CHECK_THAT(full.output, Catch::Matchers::Contains("the database is full"));
  CHECK(status_after("DEACTIVATE").exit_status == 0);
}
