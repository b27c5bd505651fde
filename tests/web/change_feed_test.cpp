// What counts as a change, over a fleet made of values and a real state.
#include "api/change_feed.hpp"

#include <chrono>
#include <memory>
#include <string>

#include "api_fixture.hpp"
#include "catch.hpp"

using namespace orchestrator;

namespace {

using Clock = std::chrono::steady_clock;

// Looks once a second of a clock of its own.
class Watched {
 public:
  ApiFixture fixture;

  std::string changes() {
    const auto told = feed_.latest();
    look(std::chrono::seconds(1));
    return feed_.changed_since(told);
  }
  void look(std::chrono::milliseconds later) {
    now_ += later;
    boost::asio::io_context loop;
    auto looked = boost::asio::co_spawn(loop, feed_.look(now_), boost::asio::use_future);
    loop.run();
    looked.get();
  }
  api::ChangeFeed& feed() { return feed_; }

 private:
  std::shared_ptr<const api::ApiServices> services_ =
      std::make_shared<const api::ApiServices>(api::ApiServices{.fleet = fixture.fleet,
                                                                .masters = fixture.submission,
                                                                .control = fixture.control,
                                                                .operators = fixture.operators,
                                                                .queue = fixture.queue,
                                                                .node = {},
                                                                .now = [this] { return fixture.now; },
                                                                .group = [this] { return fixture.group; },
                                                                .recoveries = fixture.recoveries,
                                                                .readiness = fixture.readiness,
                                                                .operations = *fixture.operations});
  api::ChangeFeed feed_{services_};
  Clock::time_point now_ = Clock::now();
};

const auto now = std::chrono::time_point_cast<state::Time::duration>(sample::now);
const state::Recovery recovery{.uid = "one", .key = {"db1", 3306}, .cluster_id = "c", .started_at = now};

}  // namespace

TEST_CASE("everything is new at the first look, and nothing at the next") {
  Watched watched;
  CHECK(watched.changes() ==
        R"(["topology","findings","recoveries","annotations","group","stores","audit","progress","state"])");
  CHECK(watched.changes() == "[]");
}

TEST_CASE("each change is told by its topic, once") {
  Watched watched;
  watched.changes();
  watched.fixture.fleet.known = sample::two_clusters();
  CHECK(watched.changes() == R"(["topology"])");
  watched.fixture.recoveries.findings.push_back({.key = {"db1", 3306}, .code = topology::AnalysisCode::dead_master});
  CHECK(watched.changes() == R"(["findings"])");
  watched.fixture.group.leader = "node2:10008";
  CHECK(watched.changes() == R"(["group"])");
  watched.fixture.submission.stores.emplace_back();
  CHECK(watched.changes() == R"(["stores"])");
  CHECK(watched.changes() == "[]");
}

TEST_CASE("a probe that finds nothing new is a change for a page, but not for a tool") {
  Watched watched;
  const auto changes_for_a_tool = [&](const auto& change) {
    auto server = sample::instance("db1", 1);
    change(server);
    watched.fixture.fleet.known = sample::topology_of({sample::observed(std::move(server))});
    const auto told = watched.feed().latest();
    CHECK(watched.changes().find("topology") != std::string::npos);
    return watched.feed().changed_since(told, api::ChangeFeed::Probes::do_not_count);
  };
  changes_for_a_tool([](topology::Instance&) {});
  CHECK(changes_for_a_tool([](topology::Instance& server) { server.uptime = std::chrono::seconds(5); }) == "[]");
  CHECK(changes_for_a_tool([](topology::Instance& server) { server.read_only = true; }) == R"(["topology"])");
}

TEST_CASE("a recovery changes when it begins, with each step, and when it is acknowledged") {
  Watched watched;
  watched.changes();
  const auto recoveries_changed = [&](state::Command command) {
    watched.fixture.operators.propose({std::move(command)});
    return watched.changes().find("\"recoveries\"") != std::string::npos;
  };
  CHECK(recoveries_changed(state::ClaimRecovery{recovery, {}, true}));
  CHECK(recoveries_changed(state::RecordRecoveryStep{{.recovery_uid = "one", .at = now, .message = "frozen"}}));
  CHECK(recoveries_changed(state::AcknowledgeRecoveries{
      .scope = state::AckScope::uid, .uid = "one", .at = now, .by = "me", .comment = "seen"}));
  CHECK(watched.changes() == "[]");
}

TEST_CASE("a step that runs is told when it begins, every second, and when it ends") {
  Watched watched;
  watched.changes();
  watched.fixture.recoveries.live = {{.recovery_uid = "one", .at = now, .name = "apply", .phase = "running"}};
  CHECK(watched.changes() == R"(["progress"])");
  CHECK(watched.changes() == "[]");
  watched.fixture.now += std::chrono::seconds(1);
  CHECK(watched.changes() == R"(["progress"])");
  watched.fixture.recoveries.live.clear();
  CHECK(watched.changes() == R"(["progress"])");
}

TEST_CASE("what is recorded is told although no other topic covers it") {
  Watched watched;
  watched.changes();
  watched.fixture.operators.propose({state::RecordRecoveryStep{{.recovery_uid = "old", .at = now}}});
  CHECK_THAT(watched.changes(), Catch::Matchers::Contains("\"state\""));
}

TEST_CASE("a follower says twice a second that the leader may have seen something") {
  Watched watched;
  watched.fixture.group.role = api::GroupRole::follower;
  watched.changes();
  CHECK(watched.changes() == R"(["topology","findings","group","stores","progress"])");
  const auto told = watched.feed().latest();
  watched.look(std::chrono::milliseconds(300));
  CHECK(watched.feed().latest() == told);
}

TEST_CASE("many readers share a look") {
  Watched watched;
  watched.changes();
  watched.fixture.fleet.known = sample::two_clusters();
  const auto told = watched.feed().latest();
  watched.look(std::chrono::milliseconds(50));
  CHECK(watched.feed().latest() == told);
  watched.look(std::chrono::milliseconds(200));
  CHECK(watched.feed().changed_since(told) == R"(["topology"])");
}
