// Tests of what people and scripts learn of clusters that could, or could not, fail over.
#include "client/readiness.hpp"

#include <boost/json.hpp>

#include "catch.hpp"
#include "client/decoded.hpp"
#include "client/json_access.hpp"

using namespace orchestrator::client;

namespace {

constexpr std::string_view ready =
    R"({"Cluster":{"ClusterName":"db1:3306","ClusterAlias":"shop"},"IsReady":true,)"
    R"("MasterKey":{"Hostname":"db1","Port":3306},"SuccessorKey":{"Hostname":"db2","Port":3306},"Points":[)"
    R"({"Severity":"weakens","Kind":"read-only","Key":{"Hostname":"db1","Port":3306},)"
    R"("Problem":"read_only is not in its option file","Remedy":"add it"}]})";
constexpr std::string_view not_ready =
    R"({"Cluster":{"ClusterName":"db7:3306","ClusterAlias":"db7:3306"},"IsReady":false,)"
    R"("MasterKey":{"Hostname":"db7","Port":3306},"SuccessorKey":null,"Points":[)"
    R"({"Severity":"prevents","Kind":"global-switch","Key":null,"Problem":"recoveries are disabled","Remedy":""}]})";

auto list(std::string_view first, std::string_view second = "") {
  return decoded_list<orchestrator::ReadinessSummary>(
      boost::json::parse("[" + std::string(first) + (second.empty() ? "" : ",") + std::string(second) + "]"));
}

}  // namespace

TEST_CASE("a ready cluster is a line with its next master, and its weak points are below", "[client]") {
  CHECK(readiness_lines(list(ready)) ==
        "shop (db1:3306): ready, db2:3306 would take its master's place\n"
        "  weakens: db1:3306: read_only is not in its option file -> add it\n"
        "The check ends at the publication. Whether proxies and clients reach a successor is not tested.\n");
  CHECK(readiness_lines({}).empty());
}

TEST_CASE("one cluster that is not ready makes the command fail, with all lines on standard output", "[client]") {
  try {
    static_cast<void>(readiness_lines(list(not_ready, ready)));
    FAIL("it must stop");
  } catch (const Stop& stop) {
    CHECK(stop.failure.message.empty());
    CHECK(stop.failure.speaker == Speaker::server);
    CHECK(stop.failure.output ==
          "db7:3306: not ready\n"
          "  prevents: recoveries are disabled\n" +
              readiness_lines(list(ready)));
  }
}
