// What happens is counted, and the text is what Prometheus reads.
#include "metrics/metrics.hpp"

#include "catch.hpp"
#include "counted_once.hpp"

using Catch::Matchers::Contains;
using namespace orchestrator;
using namespace std::chrono_literals;

namespace {

// The value of a series; "" when there is none.
std::string value(const std::string& text, const std::string& series) {
  const auto at = ("\n" + text).find("\n" + series + " ");
  if (at == std::string::npos) return "";
  const auto begin = at + series.size() + 1;
  return text.substr(begin, text.find('\n', begin) - begin);
}

http::Route route(std::string pattern, http::Effect effect = http::Effect::reads) {
  return {std::move(pattern), http::Access::anyone, effect, http::SyncHandler(), http::Answers::here};
}

}  // namespace

TEST_CASE("what happens once is counted once") {
  Metrics metrics("1.2.3");
  count_once(metrics);
  const auto text = metrics.text({});
  CHECK(value(text, R"(orchestrator_build_info{version="1.2.3"})") == "1");
  CHECK(value(text, "orchestrator_discoveries_total") == "1");
  CHECK(value(text, "orchestrator_discovery_errors_total") == "0");
  CHECK(value(text, R"(orchestrator_discovery_duration_seconds_bucket{le="0.0025"})") == "1");
  CHECK(value(text, R"(orchestrator_discovery_duration_seconds_bucket{le="0.001"})") == "0");
  CHECK(value(text, R"(orchestrator_findings{code="DeadMaster"})") == "1");
  CHECK(value(text, R"(orchestrator_recoveries_total{result="recovered",type="master"})") == "1");
  CHECK(value(text, R"(orchestrator_recoveries_total{result="failed",type="master"})") == "0");
  CHECK(value(text, "orchestrator_recoveries_in_progress") == "0");
  CHECK(value(text, R"(orchestrator_recovery_phase_duration_seconds_bucket{phase="promote",le="0.05"})") == "1");
  CHECK(value(text, R"(orchestrator_hooks_total{list="PreFailoverProcesses",result="failure"})") == "1");
  CHECK(value(text, R"(orchestrator_kv_writes_total{store="consul a:8500"})") == "1");
  CHECK(value(text, R"(orchestrator_kv_errors_total{store="consul a:8500"})") == "0");
  CHECK(value(text, R"(orchestrator_backend_errors_total{call="read"})") == "1");
  CHECK(value(text, R"(orchestrator_http_requests_total{class="unknown",code="4xx"})") == "1");
}

TEST_CASE("a probe that the server refuses is an error of its own") {
  Metrics metrics("");
  topology::CheckStatus check;
  check.error_number = 1045;
  metrics.probe_ended(check);
  check.error_number = 2003;
  metrics.probe_ended(check);
  const auto text = metrics.text({});
  CHECK(value(text, "orchestrator_discovery_errors_total") == "2");
  CHECK(value(text, "orchestrator_discovery_access_denied_total") == "1");
}

TEST_CASE("findings that are over, or another leader's, are gone") {
  Metrics metrics("");
  const std::string series = R"(orchestrator_findings{code="DeadMaster"})";
  metrics.fleet_analysed({dead_master(), dead_master()}, 1ms);
  CHECK(value(metrics.text({}), series) == "2");
  auto downtimed = dead_master();
  downtimed.downtime.emplace();
  metrics.fleet_analysed({dead_master(), downtimed}, 1ms);
  CHECK(value(metrics.text({}), series) == "1");
  metrics.fleet_analysed({}, 1ms);
  CHECK(value(metrics.text({}), series) == "0");
  metrics.fleet_analysed({dead_master()}, 1ms);
  metrics.forget_findings();
  CHECK(value(metrics.text({}), series) == "0");
}

TEST_CASE("requests are counted by class of route and status, however many paths and statuses there are") {
  Metrics metrics("");
  for (const auto& [pattern, name] :
       std::vector<std::pair<std::string, std::string>>{{"/orc/api/clusters", "read"},
                                                        {"/metrics", "metrics"},
                                                        {"/api/discovery-metrics-raw/:seconds", "metrics"},
                                                        {"/health/live", "health"},
                                                        {"/api/leader-check/:errorStatusCode", "health"},
                                                        {"/api/lb-check", "health"}}) {
    CAPTURE(pattern);
    Metrics fresh("");
    const auto asked = route(pattern);
    fresh.request_answered(&asked, 200, 1ms);
    CHECK(value(fresh.text({}), R"(orchestrator_http_requests_total{class=")" + name + R"(",code="2xx"})") == "1");
  }
  const auto change = route("/api/forget/:host/:port", http::Effect::writes);
  for (unsigned status = 500; status < 600; ++status) metrics.request_answered(&change, status, 1ms);
  CHECK(value(metrics.text({}), R"(orchestrator_http_requests_total{class="change",code="5xx"})") == "100");
}

TEST_CASE("a node's figures are in the text, and those of instances only when there are some") {
  Metrics metrics("");
  NodeFigures node{.leads = true, .raft_role = "leader", .term = 7, .committed = 1234567, .reachable = 3};
  const auto text = metrics.text(node);
  CHECK(value(text, "orchestrator_leader") == "1");
  CHECK(value(text, R"(orchestrator_raft_role{role="leader"})") == "1");
  CHECK(value(text, R"(orchestrator_raft_role{role="follower"})") == "0");
  CHECK(value(text, "orchestrator_raft_commit_index") == "1234567");
  CHECK(value(text, R"(orchestrator_instances{state="reachable"})") == "3");
  CHECK_THAT(text, !Contains("orchestrator_instance_up"));
  CHECK_FALSE(value(text, "process_resident_memory_bytes").empty());
  CHECK_FALSE(value(text, "process_start_time_seconds").empty());
  CHECK(std::stod(value(text, "process_open_fds")) >= 3);

  node.instances = {{.server = "db1:3306", .cluster = "a\"b\\c\nd", .is_reachable = true, .lag_seconds = 4}};
  const auto more = metrics.text(node);
  CHECK_THAT(more, Contains(R"(orchestrator_instance_up{cluster="a\"b\\c\nd",server="db1:3306"} 1)"));
  CHECK_THAT(more, Contains(R"(server="db1:3306"} 4)"));
}
