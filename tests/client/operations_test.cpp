// Tests of planned operations and of unused options, with the program and a scripted server.
#include <boost/algorithm/string/erase.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "catch.hpp"
#include "http_server.hpp"
#include "program.hpp"
#include "report_text.hpp"

using namespace client_test;

namespace {

Finished order(const HttpServer& server, std::vector<std::string> arguments) {
  return run({std::move(arguments), {"ORCHESTRATOR_API=" + server.url()}});
}

// As a release that has only the legacy routes.
Answering without_v3(Answering legacy) {
  return [legacy = std::move(legacy)](const std::string& target) -> Reply {
    return target.starts_with("/api/v3/") ? reply("404 Not Found", "") : legacy(target);
  };
}

}  // namespace

TEST_CASE("an operation prints the same through Control as on its legacy route", "[client]") {
  struct Ending {
    std::string end;
    bool is_ok = false;
    int strict_status = 0;
  };
  const std::string command = GENERATE("switchover", "rejoin", "rebuild", "repair", "rehearse-rescue");
  const std::string flag = GENERATE("--strict", "--dry-run");
  const auto ending = GENERATE(Ending{"done", true, 0}, Ending{"refused", false, 1}, Ending{"undone", false, 1},
                               Ending{"partial", false, 3}, Ending{"partial", true, 3}, Ending{"unfinished", false, 3});
  CAPTURE(command, flag, ending.end, ending.is_ok);
  auto envelope = boost::json::parse(report(ending.is_ok ? "OK" : "ERROR", ending.end, "words")).as_object();
  envelope["HasErrors"] = ending.strict_status == 3;
  envelope["Details"].as_object()["IsPromoted"] = ending.is_ok;
  const auto body = serialize(boost::json::object{
      {ending.is_ok ? "message" : "title", ending.is_ok ? "words" : "words\ntext"}, {"report", envelope["Details"]}});
  const HttpServer current(
      [&](const std::string&) { return reply(ending.is_ok ? "200 OK" : "422 Unprocessable", body); });
  const HttpServer earlier(without_v3([&](const std::string&) { return json(serialize(envelope)); }));
  const auto printed = [&](const HttpServer& server) {
    const auto finished = order(server, {command, "db2:3306", flag});
    CHECK(finished.exit_status == (flag == "--strict" ? ending.strict_status : ending.is_ok ? 0 : 1));
    return finished.output + "--\n" + boost::erase_all_copy(finished.errors, boost::trim_copy(complaint(finished, "")));
  };
  CHECK(printed(current) == printed(earlier));
  REQUIRE(current.requests().size() == 1);
  CHECK_THAT(current.requests().front(), Catch::StartsWith("POST /api/v3/"));
}

TEST_CASE("an operation that may have arrived is not repeated on its legacy route", "[client]") {
  const std::string answer = GENERATE(std::string(), reply("502 Bad Gateway", ""), json("{}"));
  const HttpServer server([&](const std::string&) -> Reply { return answer; });
  CHECK(order(server, {"switchover", "shop"}).exit_status == 1);
  const auto requests = server.requests();
  CHECK_THAT(requests.at(0), Catch::StartsWith("POST /api/v3/") && Catch::Contains(R"("id":"client-)"));
  // Only a lost connection is followed by repetitions, which have the same id.
  CHECK(requests == std::vector(answer.empty() ? 11 : 1, requests.at(0)));
}

TEST_CASE("an operation prints the legacy output from its report", "[client]") {
  HttpServer server(without_v3([](const std::string&) { return json(report("OK", "done", "true")); }));
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases{
      {{"-c", "stop-slave"}, "db2:3306\n"},
      {{"-c", "relocate", "-s", "db3"}, "db2:3306<db3:3306\n"},
      {{"-c", "relocate-replicas", "-d", "db3"}, "db4:3306\n"},
      {{"-c", "move-replicas-gtid", "-d", "db3"}, "db4:3306\n"},
      {{"-c", "rejoin"}, "db9:3306\n"},
      {{"-c", "regroup-replicas"}, "db9:3306\n"},
      {{"-c", "graceful-master-takeover"}, "db9:3306\n"},
      {{"-c", "delay-replication", "-S", "5"}, "5\n"},
      {{"-c", "locate-gtid-errant"}, "text\n"},
      {{"-c", "last-pseudo-gtid"}, "text\n"},
      {{"-c", "can-replicate-from", "-d", "db3"}, "db3:3306\n"},
      {{"-c", "master-equivalent", "-n", "b.1:4"}, "db4:3306 text\n"}};
  for (const auto& each : cases) {
    auto arguments = each.first;
    CAPTURE(arguments);
    arguments.insert(arguments.end(), {"-i", "db2"});
    const auto finished = order(server, arguments);
    CHECK(finished.exit_status == 0);
    CHECK(finished.output == each.second);
    CHECK(finished.errors == complaint(finished, "warning: careful") + complaint(finished, "error: db5:3306: broken"));
  }
}

TEST_CASE("a switchover works behind a proxy that passes only the legacy routes", "[client]") {
  const std::string status = GENERATE("403 Forbidden", "405 Method Not Allowed");
  const HttpServer server([&](const std::string& target) {
    return target.starts_with("/api/v3/") ? reply(status, "") : json(report("OK", "done", ""));
  });
  CHECK(order(server, {"switchover", "shop"}).output == "db9:3306 is now the master\n");
}

TEST_CASE("a change is not sent if its name could not be looked up", "[client]") {
  const HttpServer server([](const std::string&) { return reply("502 Bad Gateway", ""); });
  CHECK(order(server, {"relocate", "db2:3306", "shop"}).exit_status == 1);
  CHECK_THAT(server.requests().back(), Catch::StartsWith("GET /api/v3/clusters/shop/instances "));
}

TEST_CASE("a missing server is reported with an example", "[client]") {
  const HttpServer server([](const std::string&) { return json("{}"); });
  CHECK_THAT(order(server, {"relocate", "db2"}).errors,
             Catch::Contains("; example: orchestrator-client relocate db2:3306 db3:3306"));
  CHECK(server.requests().empty());
}

TEST_CASE("a dry run prints the statements and the tree", "[client]") {
  HttpServer server(without_v3([](const std::string&) { return json(report("OK", "done", "moved")); }));
  const std::string plan =
      "Dry run, nothing was changed: moved\nStatements:\n  db2:3306: CHANGE MASTER TO MASTER_HOST='db3'\n"
      "Resulting topology:\ndb3:3306\n+ db2:3306\n";
  CHECK(order(server, {"-c", "relocate", "-i", "db2", "-d", "db3", "--dry-run"}).output == plan);
  const auto rejoin = order(server, {"-c", "rejoin", "-i", "db2", "--dry-run"});
  CHECK(rejoin.output == "db9:3306\n");
  CHECK_THAT(rejoin.errors, Catch::Contains(plan));
}

TEST_CASE("a failed operation prints what was moved, or what refuses a rejoin", "[client]") {
  HttpServer server(without_v3([](const std::string& target) {
    const bool is_partial = target.starts_with("/api/relocate-replicas/");
    return reply("500 Internal Server Error", report("ERROR", is_partial ? "partial" : "refused", "no"));
  }));
  const auto partial = order(server, {"-c", "relocate-replicas", "-i", "db2", "-d", "db3"});
  CHECK(partial.exit_status == 1);
  CHECK(partial.output == "db4:3306\n");
  CHECK_THAT(partial.errors, Catch::EndsWith("error: db5:3306: broken\nno\n"));
  CHECK(order(server, {"-c", "stop-replica", "-i", "db2"}).output.empty());
  CHECK(order(server, {"-c", "rejoin", "-i", "db2"}).output == "[\"text\"]\n");
}

TEST_CASE("each step of a slow operation is shown once", "[client]") {
  std::string tag;
  HttpServer server([&tag](const std::string& target) -> Reply {
    if (target != "/api/running-operations") {
      tag = target.substr(target.find("&tag=") + 5);
      return std::nullopt;
    }
    return json(R"({"Code":"OK","Details":[{"Tag":"other","Steps":[{"Name":"no"}]},{"Tag":")" + tag +
                R"(","Steps":[{"Name":"catch-up","Key":null,"Message":"waiting","Failed":false}]}]})");
  });
  const auto finished = order(server, {"-c", "stop-replica-nice", "-i", "db2", "--progress", "--timeout=3"});
  CHECK_THAT(finished.errors, Catch::StartsWith(complaint(finished, "catch-up: waiting")) &&
                                  Catch::EndsWith("whether the server did it is unknown\n"));
  CHECK(finished.errors.find("catch-up") == finished.errors.rfind("catch-up"));
}

TEST_CASE("a change that would ignore its target is not sent", "[client]") {
  HttpServer server([](const std::string&) { return json(R"({"Code":"OK","Details":"disabled"})"); });
  for (const std::vector<std::string>& arguments : std::vector<std::vector<std::string>>{
           {"-c", "disable-global-recoveries", "-alias", "shop"},
           {"-c", "disable-global-recoveries", "-i", "db1"},
           {"-c", "force-master-failover", "-alias", "shop", "-d", "db2", "--dry-run"},
           {"-c", "stop-replica", "-i", "db1", "-pattern", "x"},
           {"-c", "forget", "-i", "db1", "--channel", "x"}}) {
    const auto refused = order(server, arguments);
    CHECK(refused.exit_status == 1);
    CHECK_THAT(refused.errors, Catch::Contains("' does not use -") && Catch::EndsWith("; nothing was done\n"));
  }
  CHECK(server.requests().empty());
  const auto warned =
      run({{"-c", "disable-global-recoveries", "-r", "why", "-U", server.url()}, {"ORCHESTRATOR_INSTANCE=db1"}});
  CHECK(warned.output == "disabled\n");
  CHECK(warned.errors == complaint(warned, "Command 'disable-global-recoveries' does not use --reason; ignored"));
  CHECK(order(server, {"-c", "check-global-recoveries", "-alias", "shop"}).exit_status == 0);
}

TEST_CASE("-i and -alias of a change must agree", "[client]") {
  HttpServer server([](const std::string& target) {
    if (target == "/api/cluster-info/shop" || target == "/api/cluster-info/db2:3306")
      return json(R"({"ClusterName":"db1:3306"})");
    if (target == "/api/cluster-info/db7:3306") return json(R"({"ClusterName":"db6:3306"})");
    if (target.starts_with("/api/cluster-info/")) return json(R"({"Code":"ERROR","Message":"unknown"})");
    return json(report("OK", "done", ""));
  });
  for (const char* command : {"force-master-failover", "stop-replica"}) {
    const auto other = order(server, {"-c", command, "-alias", "shop", "-i", "db7:3306"});
    CHECK(other.errors == complaint(other, "db7:3306 is in cluster db6:3306, not in shop; nothing was done"));
    CHECK(order(server, {"-c", command, "-alias", "typo", "-i", "db2:3306"}).exit_status == 1);
  }
  for (const auto& request : server.requests()) CHECK_THAT(request, Catch::StartsWith("GET /api/cluster-info/"));
  CHECK(order(server, {"-c", "force-master-failover", "-alias", "shop", "-i", "db2:3306"}).output == "db9:3306\n");
  CHECK(order(server, {"-c", "stop-replica", "-alias", "shop", "-i", "db2"}).output == "db2:3306\n");
}

TEST_CASE("the status of an instance is its bracket in the tree", "[client]") {
  HttpServer server([](const std::string& target) {
    return json(target.starts_with("/api/instance/")
                    ? R"({"Key":{"Hostname":"db2","Port":33}})"
                    : R"({"Details":"xdb2:33    [0s,ok,rw]\n+ db2:3306 [1s,ok,ro]\n+ db2:33   [2s,ok,ro]"})");
  });
  CHECK(order(server, {"-c", "instance-status", "-i", "db2:33"}).output == "[2s,ok,ro]\n");
}
