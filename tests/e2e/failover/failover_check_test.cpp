// The checker of the chaos test finds what it is for, and nothing else.
#include "failover/failover_check.hpp"

#include "catch.hpp"

namespace {

using namespace std::chrono_literals;
using e2e::ClusterHistory;
using e2e::faults_of;
using e2e::Harm;

const e2e::Time start{1'000'000s};

// The master "a" is killed after 10 s and comes back after 30 s; "b" takes its place within 100 ms.
ClusterHistory failover() {
  ClusterHistory history;
  history.alias = "shop";
  history.disturbances = {{"a", Harm::killed, start + 10s, start + 30s}};
  history.publications = {{start, "a"}, {start + 10100ms, "b"}};
  history.recoveries = {{.uid = "r1", .failed = "a", .successor = "b", .started = start + 10s, .successful = true}};
  history.acknowledged = {{1, start + 9s, "a"}, {2, start + 9900ms, "a"}, {3, start + 11s, "b"}};
  history.present = {1, 2, 3};
  return history;
}

bool finds(const ClusterHistory& history, const std::string& part) {
  const auto faults = faults_of(history, start + 60s);
  CAPTURE(faults);
  return faults.size() == 1 && faults.front().find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("a failover of a dead master that loses nothing has no fault") {
  CHECK(faults_of(failover(), start + 60s).empty());
  CHECK(e2e::missing_rows(failover()).empty());
}

TEST_CASE("a master that was well may not be replaced") {
  auto history = failover();
  SECTION("nothing had happened to it") {
    history.disturbances = {{"b", Harm::killed, start + 2s, start + 3s}};
    history.recoveries.clear();
    CHECK(finds(history, "Consul went from a to b, though a was well"));
  }
  SECTION("only the group did not reach it") {
    history.disturbances.front().harm = Harm::unseen;
    history.recoveries.clear();
    CHECK(finds(history, "though a was well"));
  }
  SECTION("it was only slow, or silent for a moment") {
    history.disturbances = {{"a", Harm::slow_logins, start + 9s, start + 30s},
                            {"a", Harm::frozen, start + 9s, start + 9500ms}};
    history.recoveries.clear();
    CHECK(finds(history, "though a was well"));
  }
  SECTION("it had long been back") {
    history.disturbances = {{"a", Harm::frozen, start + 1s, start + 2s}};
    history.recoveries.clear();
    CHECK(finds(history, "though a was well"));
  }
  SECTION("nobody has published the successor") {
    history.disturbances.clear();
    history.publications.pop_back();
    CHECK(finds(history, "recovery r1 of 13:46:50.000 replaced a, which was well"));
  }
}

TEST_CASE("Consul may not name a master that is down for long") {
  auto history = failover();
  history.publications.back().at = start + 31s;
  CHECK(faults_of(history, start + 60s).empty());
  history.disturbances.front().until = start + 40s;
  CHECK(finds(history, "Consul named a for 21000 ms while it was down"));
  history.publications.pop_back();
  history.disturbances.front().until.reset();
  CHECK(finds(history, "Consul named a for 50000 ms while it was down"));
}

TEST_CASE("a replaced master may acknowledge only until it can be fenced") {
  auto history = failover();
  history.disturbances.front().harm = Harm::cut_off;
  const auto writes_at = [&](e2e::Time sent) { history.acknowledged.push_back({4, sent + 1ms, "a", sent}); };
  writes_at(start + 20s);
  writes_at(start + 31s);
  CHECK(faults_of(history, start + 60s).empty());
  writes_at(start + 33s);
  CHECK(finds(history, "two masters: a was in reach and still acknowledged at 13:47:13.000"));
  history.disturbances.push_back({"leader", Harm::killed, start + 29s, std::nullopt, e2e::Part::node});
  CHECK(faults_of(history, start + 60s).empty());
}

TEST_CASE("a verdict has to be true while it is shown") {
  auto history = failover();
  history.disturbances.front().harm = Harm::cut_off;
  history.acknowledged.push_back({4, start + 20s, "a", start + 20s});
  history.shown = {{history.recoveries.front(), start + 21s}};
  history.shown.front().recovery.verdict = "LOSSLESS";
  history.recoveries.front().verdict = "BOUNDED";
  CHECK(faults_of(history, start + 60s).empty());
  history.shown.front().until = start + 29s;
  CHECK(finds(history, "recovery r1 was corrected too late; it is certified LOSSLESS"));
}

TEST_CASE("acknowledged rows are missing") {
  auto history = failover();
  history.present = {1, 3};
  SECTION("as an asynchronous replica may lose them") {
    CHECK(faults_of(history, start + 60s).empty());
    CHECK(e2e::missing_rows(history) == std::map<std::string, std::size_t>{{"no certificate", 1}});
    history.recoveries.front().verdict = "BOUNDED";
    CHECK(faults_of(history, start + 60s).empty());
    history.recoveries.front().survived_before = start + 9800ms;
    CHECK(faults_of(history, start + 60s).empty());
    CHECK(e2e::missing_rows(history) == std::map<std::string, std::size_t>{{"BOUNDED", 1}});
  }
  SECTION("though the certificate says that all survived which was committed by then") {
    history.recoveries.front().verdict = "BOUNDED";
    history.recoveries.front().survived_before = start + 9950ms;
    CHECK(finds(history, "recovery r1 says that what was committed before 13:46:49.950 survived"));
  }
  SECTION("though the certificate says that none is") {
    history.recoveries.front().verdict = "LOSSLESS";
    CHECK(finds(history,
                "1 acknowledged rows are missing, the first, 2, acknowledged at 13:46:49.900 by a, and "
                "recovery r1 is certified LOSSLESS"));
  }
  SECTION("as those that the old master acknowledged before it was fenced, though it became the master again") {
    history.acknowledged.push_back({4, start + 12s, "a"});
    history.recoveries.push_back(
        {.uid = "r2", .failed = "b", .successor = "a", .started = start + 40s, .successful = true});
    history.recoveries.push_back({.uid = "r3",
                                  .failed = "a",
                                  .successor = "b",
                                  .started = start + 50s,
                                  .successful = true,
                                  .verdict = "LOSSLESS"});
    CHECK(e2e::missing_rows(history) == std::map<std::string, std::size_t>{{"no certificate", 2}});
    history.acknowledged.back().at = start + 45s;
    CHECK(e2e::missing_rows(history) == std::map<std::string, std::size_t>{{"LOSSLESS", 1}, {"no certificate", 1}});
  }
  SECTION("though nobody has replaced their server") {
    history.present = {1, 2};
    CHECK(finds(history, "acknowledged at 13:46:51.000 by b, and no recovery replaced that server"));
  }
}
