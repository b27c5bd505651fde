// Tests of orchestrator -c COMMAND against a scripted server.
#include "catch.hpp"
#include "http_server.hpp"
#include "program.hpp"
#include "report_text.hpp"
#include "temporary_file.hpp"

using namespace client_test;

namespace {

Finished from_cron(const HttpServer& server, std::vector<std::string> arguments) {
  const TemporaryFile configuration(
      R"({"ListenAddress":":)" + std::to_string(server.port()) +
      R"(","URLPrefix":"/orc","SQLite3DataFile":":memory:","DefaultInstancePort":3307,"AuthenticationMethod":"basic",)"
      R"("HTTPAuthUser":"dba","HTTPAuthPassword":"s3cret"})");
  arguments.insert(arguments.begin(), {"-config", configuration.path()});
  return run({.arguments = std::move(arguments), .environment = {"HOSTNAME=here"}, .executable = Executable::server});
}

}  // namespace

TEST_CASE("orchestrator -c asks the server of its configuration, for this machine or for each instance", "[client]") {
  HttpServer server([](const std::string&) { return json(report("OK", "done", "")); });
  CHECK(from_cron(server, {"-c", "register-candidate"}).output == "db2:3306\n");
  CHECK(from_cron(server, {"-c", "stop-slave", "-i", "a, b:1", "cli"}).output == "db2:3306\ndb2:3306\n");
  const auto requests = server.requests();
  REQUIRE(requests.size() == 3);
  CHECK_THAT(requests[0], Catch::StartsWith("GET /orc/api/register-candidate/here/3307/prefer ") &&
                              Catch::Contains("\r\nAuthorization: Basic ZGJhOnMzY3JldA==\r\n"));
  CHECK_THAT(requests[1], Catch::StartsWith("GET /orc/api/stop-replica/a/3307?report=true "));
  CHECK_THAT(requests[2], Catch::StartsWith("GET /orc/api/stop-replica/b/1?report=true "));
}

TEST_CASE("orchestrator -c prints what the Go binary prints", "[client]") {
  bool is_acknowledged = false;
  HttpServer server([&is_acknowledged](const std::string& target) {
    if (target == "/orc/api/clusters-info") return json(R"([{"ClusterName":"db1:3306","ClusterAlias":"main"}])");
    if (target == "/orc/api/check-global-recoveries") return json(R"({"Details":"enabled"})");
    if (target.starts_with("/orc/api/audit-recovery/0?") && !is_acknowledged) return json("[{},{}]");
    if (target.starts_with("/orc/api/audit-recovery/")) return json("[]");
    if (target.starts_with("/orc/api/ack-")) is_acknowledged = true;
    return json(report("OK", "done", ""));
  });
  const auto output = [&](const char* command) { return from_cron(server, {"-c", command, "-i", "db2"}).output; };
  CHECK(output("clusters-alias") == "db1:3306\tmain\n");
  CHECK(output("check-global-recoveries") == "OK: Global recoveries disabled: false\n");
  CHECK(output("forget") == "db2:3307\n");
  CHECK(output("move-up") == "db2:3306<db3:3306\n");
  CHECK(output("take-master") == "db2:3306\n");
  CHECK(output("repoint-slaves") == "db4:3306<db3:3306\n");
  CHECK(output("regroup-replicas") == "db9:3306\ndb9:3306 lost: 1, trivial: 1, pseudo-gtid: 0\n");
  CHECK(output("regroup-replicas-gtid") == "db9:3306 lost: 1, moved: 1\n");
  CHECK(output("graceful-master-takeover") == "db9:3306\nb.1:4\n");
  CHECK(output("last-pseudo-gtid") == "b.1:4:text\n");
  CHECK(from_cron(server, {"-c", "ack-all-recoveries", "-reason", "seen"}).output == "2 recoveries acknowledged\n");
}

TEST_CASE("orchestrator -c reports errors as FATAL, and dumps no secret", "[client]") {
  HttpServer server([](const std::string&) { return json(R"({"Code":"ERROR","Message":"no","Details":{"Port":1}})"); });
  const auto failed = from_cron(server, {"-c", "discover", "-i", "db1"});
  CHECK(failed.exit_status == 1);
  CHECK(failed.output.empty());
  CHECK_THAT(failed.errors, Catch::Matches("[0-9-]{10} [0-9:]{8} FATAL no\n"));
  CHECK_THAT(from_cron(server, {"-c", "forget", "-i", "db1", "-noop"}).errors, Catch::Contains("nothing was done"));
  CHECK_THAT(from_cron(server, {"-c", "dump-config"}).output,
             Catch::Contains(R"("DefaultInstancePort": 3307)") && !Catch::Contains("s3cret"));
  CHECK(server.requests().size() == 1);
}
